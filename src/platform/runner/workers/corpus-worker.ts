import { adaptNodes } from '../../../failures/replay/adapt-failure.ts'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { acceptsPlan } from '../../../failures/replay/original-plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { SavedFailure } from '../../corpus/corpus.ts'
import { formatPath } from '../../corpus/project.ts'
import type { FailureToReplay } from '../../corpus/replay-notes.ts'
import { isTentative, replaySavedFailures } from '../../corpus/replay-selected.ts'
import { type SavedOutcome, summarizeReplay } from '../../corpus/saved-outcome.ts'
import { commandFilter } from '../../credentials/credential-filter.ts'
import { defineScenarioWorker, type ScenarioTask, type ThreadTask } from '../threads/worker-task.ts'

export type CorpusEntry = SavedFailure & FailureToReplay

export interface CorpusTask extends ScenarioTask {
  readonly saved: readonly CorpusEntry[]
  /** Whether to look for an `otherViolation` in the failures that pass. */
  readonly checksAllProperties: boolean
}

/**
 * Replays a scenario's saved failures. Posts each outcome immediately, in case a later replay
 * hangs.
 */
function replayEach(
  scenario: Scenario,
  { file, saved, checksAllProperties, port }: CorpusTask & ThreadTask,
): SavedOutcome[] {
  const replays = replaySavedFailures(scenario, saved)
  const replayNext = (entry: CorpusEntry): SavedOutcome => {
    const outcome = summarizeReplay(scenario, replays.next().value!)
    if (isTentative(entry))
      return { ...outcome, scenario: file.name, scenarioFile: formatPath(file.path) }
    if (!checksAllProperties || outcome.outcome !== 'passes') return outcome
    const otherViolation = findAnyViolation(scenario, entry.failure)
    return otherViolation === undefined ? outcome : { ...outcome, otherViolation }
  }
  return saved.map((entry) => {
    const outcome = commandFilter.collect(() => replayNext(entry))
    port.postMessage(outcome)
    return outcome
  })
}

/** Returns a property that either plan of a failure violates. */
function findAnyViolation(scenario: Scenario, failure: FailureRecord): string | undefined {
  const { plan, original } = adaptNodes(scenario, failure)
  const plans = original && acceptsPlan(scenario, original) ? [plan, original] : [plan]
  return plans.flatMap((each) => simulate(scenario, { plan: each }).violations)[0]?.property
}

export default defineScenarioWorker(replayEach)
