// Replays saved failures in tests. Each has a plan (the run's inputs), and they are kept in a
// folder called the corpus.

import { RegressionSearch } from '../../failures/regression/regression-search.ts'
import { hasProperty } from '../../failures/replay/adapt-failure.ts'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import type { CheckedFailure } from '../../platform/corpus/checked-failure.ts'
import { formatPath } from '../../platform/corpus/project.ts'
import { withRegion } from '../../platform/corpus/region/region.ts'
import type { ReplayRegion } from '../../platform/corpus/region/test-replay.ts'
import {
  checkSavedFailure,
  hasFittingPlan,
  unfitAdvice,
} from '../../platform/corpus/replay-saved.ts'
import { describeSkippedFault } from '../../platform/corpus/skipped-fault.ts'
import { describeStaleFailure } from '../../platform/corpus/stale-failure.ts'
import { checkTentatively } from '../../platform/corpus/tentative-replay.ts'
import { toOperand } from '../../platform/shell-command.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import {
  contradictsFixedParameters,
  isExpectedIn,
} from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { type SelectedFailure, selectSavedFailures } from './corpus-selection.ts'
import type { SavedFile } from './failure-publisher.ts'
import { getPropertyOutcome, type PropertyOutcome } from './property-under-test.ts'
import { reportDiagnostics } from './report-diagnostics.ts'
import type { ScenarioLocation } from './scenario-file.ts'

/** The result of replaying a saved failure. */
export interface ReplayedPlan extends ReplayRegion {
  readonly run: Run
  /** The property that was checked. It is another one if the saved one has gone. */
  readonly property: string
  /** Whether the property held in the replay. */
  readonly finding: PropertyOutcome
  /** Says which run fails, unless both the shrunk plan and the original do. */
  readonly note: string | null
  /** If it passes without reaching the saved situation, a clause that says what is missing. */
  readonly stale?: string
  /** If it passes without a fault that the scenario cannot have, a clause that says why not. */
  readonly skipped?: string
}

/**
 * Replays a saved failure and, given a search, the runs near it.
 * @throws UsageError if its plan no longer fits the scenario.
 */
export function replaySavedFailure(
  scenario: Scenario,
  saved: FailureRecord,
  search: RegressionSearch | null = null,
): ReplayedPlan {
  return toReplayedPlan(checkSavedFailure(scenario, saved, search))
}

function toReplayedPlan({ result, ...rest }: CheckedFailure): ReplayedPlan {
  return { run: result.run, finding: getPropertyOutcome(result.run), ...rest }
}

/**
 * A saved failure that does not pass: either its run, with a sentence on where it came from
 * (`found`), or a message that says why it could not be run or decided.
 */
type FailingSavedFailure =
  | (ReplayedPlan & {
      readonly saved: SavedFile
      readonly found: string
      readonly selected: SelectedFailure
    })
  | { readonly message: string }

/**
 * Replays the saved failures of the properties that must hold (`scenario.holds`), and those of
 * handlers that threw. Returns the first that does not pass, or `null`. Reports the stale ones.
 * @param corpus the user's `corpus` option
 * @param failsTest whether a run that does not pass should fail the test
 */
export function findFailingSavedFailure(
  scenario: Scenario,
  location: ScenarioLocation,
  corpus: string | false | undefined,
  failsTest: (replayed: ReplayedPlan) => boolean = () => true,
): FailingSavedFailure | null {
  const { saved, unreadable } = selectSavedFailures(scenario, location, corpus)
  const search = new RegressionSearch(scenario, {
    failureCount: saved.filter(({ isCertain }) => isCertain).length,
  })
  const diagnostics: Diagnostic[] = []
  for (const selected of saved) {
    const { path, failure, isCertain } = selected
    if (contradictsFixedParameters(scenario, failure.plan)) continue
    let replayed: ReplayedPlan | null
    try {
      replayed = replaySelected(scenario, selected, search)
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      const advice = hasFittingPlan(scenario, failure) ? '' : `\n${unfitAdvice}`
      return { message: `The saved failure ${path} cannot be replayed: ${error.message}${advice}` }
    }
    if (replayed?.stale) diagnostics.push(describeStaleFailure(path, replayed.stale))
    if (replayed?.skipped) diagnostics.push(describeSkippedFault(path, replayed.skipped))
    if (replayed === null || replayed.finding === 'upheld') continue
    if (!withRegion(replayed.region, () => failsTest(replayed))) continue
    if (replayed.finding === 'undecided')
      return { message: formatUndecided(`The saved failure ${path}`) }
    const caveat =
      isCertain || selected.isRequested
        ? ''
        : ` It was saved for '${failure.scenario}'. If that is another scenario, pass { corpus: false } or another corpus.`
    const note = replayed.note === null ? '' : ` ${replayed.note}`
    const found = `It is a failure that was saved before, as ${path}.${caveat}${note}`
    return {
      ...replayed,
      found,
      selected,
      saved: { path, isNew: false, ...getScenarioFileHint(failure, location) },
    }
  }
  if (diagnostics.length > 0) reportDiagnostics(scenario, diagnostics)
  const [broken] = unreadable
  if (broken === undefined) return null
  return {
    message: `The saved failure ${broken.path} cannot be read: ${broken.reason}\nRestore it from version control, or delete it.`,
  }
}

/**
 * Returns `null` if the failure does not concern this test.
 * @throws UsageError if it belongs to this scenario, but its plan does not fit.
 */
function replaySelected(
  scenario: Scenario,
  { failure, isCertain, isOrphaned, declared }: SelectedFailure,
  search: RegressionSearch,
): ReplayedPlan | null {
  const hasLostProperty = (isCertain || isOrphaned) && !hasProperty(declared, failure)
  if (!isUnderTest(scenario, failure) && !hasLostProperty) return null
  const checked = isCertain
    ? checkSavedFailure(scenario, failure, search)
    : checkTentatively(scenario, failure, isOrphaned ? search : null)
  if (checked === null || isExpectedIn(scenario, failure.plan, checked.property)) return null
  return toReplayedPlan(checked)
}

function isUnderTest(scenario: Scenario, { plan, property }: FailureRecord): boolean {
  return (
    [...scenario.holds, noCrash].some(({ name }) => name === property) &&
    !isExpectedIn(scenario, plan, property)
  )
}

/** The replay command needs the scenario's file if the saved name does not resolve from here. */
function getScenarioFileHint(
  { scenario }: FailureRecord,
  { name, paths: [path] }: ScenarioLocation,
) {
  return scenario === name || path === undefined
    ? {}
    : { scenarioFile: toOperand(formatPath(path)) }
}

export function formatUndecided(subject: string): string {
  return `${subject} could not be decided: nothing was violated, but the run stopped early or a checker ran out of budget.`
}
