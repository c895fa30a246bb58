import { RegressionSearch } from '../../../failures/regression/regression-search.ts'
import { adaptNodes } from '../../../failures/replay/adapt-failure.ts'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { acceptsPlan } from '../../../failures/replay/original-plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { SavedFailure } from '../../corpus/corpus.ts'
import { formatPath } from '../../corpus/project.ts'
import {
  createInconclusiveOutcome,
  replaySaved,
  type SavedOutcome,
  toSavedOutcome,
} from '../../corpus/replay-saved.ts'
import { checkTentatively } from '../../corpus/tentative-replay.ts'
import { commandFilter } from '../../credentials/credential-filter.ts'
import { defineScenarioWorker, type ScenarioTask, type ThreadTask } from '../threads/worker-task.ts'

export interface CorpusEntry extends SavedFailure {
  /** Set if it names another scenario. Unless it fails in this one, its outcome is `unfit`. */
  readonly isTentative?: true
}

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
  const search = new RegressionSearch(scenario, { failureCount: saved.length })
  const replayTentatively = (entry: SavedFailure): SavedOutcome => {
    const checked = checkTentatively(scenario, entry.failure, search)
    if (checked === null)
      return createInconclusiveOutcome(entry, 'unfit', { message: 'It names another scenario.' })
    const scenarioFile = formatPath(file.path)
    return { ...toSavedOutcome(scenario, entry, checked), scenario: file.name, scenarioFile }
  }
  const replayOwn = (entry: SavedFailure): SavedOutcome => {
    const outcome = replaySaved(scenario, entry, {}, search)
    if (!checksAllProperties || outcome.outcome !== 'passes') return outcome
    const otherViolation = findAnyViolation(scenario, entry.failure)
    return otherViolation === undefined ? outcome : { ...outcome, otherViolation }
  }
  const outcomes: SavedOutcome[] = []
  for (const entry of saved) {
    const replay = entry.isTentative ? replayTentatively : replayOwn
    outcomes.push(commandFilter.collect(() => replay(entry)))
    port.postMessage(outcomes.at(-1))
  }
  return outcomes
}

/** Returns a property that either plan of a failure violates. */
function findAnyViolation(scenario: Scenario, failure: FailureRecord): string | undefined {
  const { plan, original } = adaptNodes(scenario, failure)
  const plans = original && acceptsPlan(scenario, original) ? [plan, original] : [plan]
  return plans.flatMap((each) => simulate(scenario, { plan: each }).violations)[0]?.property
}

export default defineScenarioWorker(replayEach)
