// Replays saved failures in tests. Each has a plan (the run's inputs), and they are kept in a
// folder called the corpus.

import { formatPath } from '../corpus/project.ts'
import { withRegion } from '../corpus/region/region.ts'
import { describeRegionDoubt, type ReplayRegion } from '../corpus/region/test-replay.ts'
import { checkSavedFailure } from '../corpus/replay-saved.ts'
import { formatCommand, toOperand } from '../corpus/shell-command.ts'
import { describeSkippedFault } from '../corpus/skipped-fault.ts'
import { describeStaleFailure } from '../corpus/stale-failure.ts'
import { allowedFaults } from '../explore/batch.ts'
import { RegressionSearch } from '../explore/regression/regression-search.ts'
import type { FailureRecord } from '../explore/replay/failure-record.ts'
import { fitsScenario } from '../explore/replay/original-plan.ts'
import { restrictToFailure } from '../explore/replay/replay.ts'
import { faultLabel } from '../simulator/faults/label.ts'
import type { Diagnostic } from '../simulator/kernel/diagnostics.ts'
import { UsageError } from '../simulator/kernel/errors.ts'
import { SharingError } from '../simulator/simulation/isolation/object-contents.ts'
import { noCrash } from '../simulator/simulation/properties/property-checker.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import { contradictsFixedParameters, isExpectedIn } from '../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../simulator/simulation/simulation.ts'
import { type SelectedFailure, selectSavedFailures } from './corpus-selection.ts'
import type { SavedFile } from './failure-publisher.ts'
import { getPropertyOutcome, type PropertyOutcome } from './property-under-test.ts'
import { reportDiagnostics } from './report-diagnostics.ts'
import type { ScenarioLocation } from './scenario-file.ts'

/** The result of replaying a saved failure. */
export interface ReplayedPlan extends ReplayRegion {
  readonly run: Run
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
  const { result, ...rest } = checkSavedFailure(scenario, saved, search)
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
      replayed = isCertain
        ? replayOwn(scenario, selected, search)
        : replayTentatively(scenario, failure)
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      if (!isCertain && !(error instanceof SharingError)) continue
      const advice = fitsScenario(scenario, failure)
        ? ''
        : `\nTo remove saved failures that do not fit their scenario any more:\n  ${formatCommand('corpus', 'prune')}`
      return { message: `The saved failure ${path} cannot be replayed: ${error.message}${advice}` }
    }
    if (replayed?.stale) diagnostics.push(describeStaleFailure(path, replayed.stale))
    if (replayed?.skipped) diagnostics.push(describeSkippedFault(path, replayed.skipped))
    if (replayed?.doubt) diagnostics.push(describeRegionDoubt(path, replayed.doubt))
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
 * Replays a failure that is known to belong to this scenario; `null` if it does not concern this
 * test. `exported` is the scenario as its file exports it.
 * @throws UsageError if the plan does not fit, or if its property was renamed or removed.
 */
function replayOwn(
  scenario: Scenario,
  { failure, exported }: SelectedFailure,
  search: RegressionSearch,
): ReplayedPlan | null {
  if (isUnderTest(scenario, failure)) {
    const replayed = replaySavedFailure(scenario, failure, search)
    return exported !== undefined && lacksAddedNode(scenario, exported, replayed) ? null : replayed
  }
  // Throws if the property no longer exists.
  if (exported !== undefined) restrictToFailure(exported, failure)
  return null
}

/**
 * Whether a replay failed only because a handler named a node that `scenario` has in addition to
 * `exported`, as after `withParameters`. A shrunk plan lists its nodes, so it leaves that one out.
 */
function lacksAddedNode(scenario: Scenario, exported: Scenario, { run }: ReplayedPlan): boolean {
  return (
    run.violations.length > 0 &&
    run.violations.every(
      ({ unknownNode: name }) =>
        name !== undefined && name in scenario.nodes && !(name in exported.nodes),
    )
  )
}

/**
 * Replays a failure that may belong to another scenario. It counts only if it violates the same
 * property, and either this scenario allows its faults or the trace hash matches.
 */
function replayTentatively(scenario: Scenario, failure: FailureRecord): ReplayedPlan | null {
  if (!isUnderTest(scenario, failure)) return null
  const allowed = [...allowedFaults(scenario)]
  // Shrinking turns these faults into the loss or the delay of single messages.
  if (allowed.some((label) => /^(?:partition|degrade|clog)/.test(label)))
    allowed.push('loss', 'delay')
  const isPossible = failure.plan.faults.every(({ fault }) => allowed.includes(faultLabel(fault)))
  const replayed = replaySavedFailure(scenario, failure)
  const { violations, hash } = replayed.run
  const failsAgain = violations.some(({ property }) => property === failure.property)
  return failsAgain && (isPossible || hash === failure.hash) ? replayed : null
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
