// Decides what has become of a saved failure. `replay-selected.ts` does so for a list of them.

import { findDisallowedFault } from '../../failures/regression/disallowed-fault.ts'
import {
  type RegressionSearch,
  recurrenceNote,
} from '../../failures/regression/regression-search.ts'
import {
  hasExplicitPins,
  skipExcessOutages,
  skipLatePins,
} from '../../failures/regression/skipped-faults.ts'
import { adaptNodes, dropIdleClients, hasProperty } from '../../failures/replay/adapt-failure.ts'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { acceptsPlan, replayWithOriginal } from '../../failures/replay/original-plan.ts'
import {
  extendFailure,
  isUnshrunkGuided,
  type Replay,
  replayUnchanged,
} from '../../failures/replay/replay.ts'
import { equal } from '../../simulator/data/equal.ts'
import { escapeForTerminal } from '../../simulator/data/format.ts'
import { type Plan, restoreDrawnPlan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { type CheckedFailure, isStillFailing } from './checked-failure.ts'
import { appendHostDifferences } from './host.ts'
import { describeRegion, judgeRun, replayWhereFound } from './region/test-replay.ts'
import { checkAgainstAllProperties } from './renamed-property.ts'

export const assertionNote = 'failed an assert function of check(), which only its test evaluates'

type CheckedPlans = Omit<CheckedFailure, 'property'>

export interface CheckOptions {
  /**
   * Runs a plan with all of a test's checks. Any violation then counts as the failure, because the
   * test's assertions and its termination are one check.
   */
  readonly executeTest?: (plan: Plan) => Run
}

/**
 * Replays a saved failure and its original, in the region in which it was found. If they pass in
 * another run than the saved one, it searches near them.
 * @param search `null` to replay only.
 * @throws UsageError if the failure's plan no longer fits the scenario.
 */
export function checkSavedFailure(
  scenario: Scenario,
  failure: FailureRecord,
  search: RegressionSearch | null,
  options: CheckOptions = {},
): CheckedFailure {
  const checked = replayWhereFound(
    failure,
    () => checkInCurrentRegion(scenario, failure, search, options),
    ({ result }) => judgeRun(failure, result.run),
  )
  const { result, note, stale, region } = checked
  if (stale !== undefined) return { ...checked, stale: appendHostDifferences(stale, failure) }
  if (region === undefined || !isStillFailing(result)) return checked
  return { ...checked, note: [note, describeRegion(region)].filter(Boolean).join(' ') }
}

function checkInCurrentRegion(
  scenario: Scenario,
  saved: FailureRecord,
  search: RegressionSearch | null,
  options: CheckOptions,
): CheckedFailure {
  // An `assert` function may expect any fault or node of its plan, so the plan is not adapted.
  if (saved.failsAssertion && options.executeTest) {
    const result = toReplay(scenario, saved, options.executeTest(saved.plan))
    return { result, property: saved.property, note: null }
  }
  const failure = adaptNodes(scenario, saved)
  const check = (record: FailureRecord, maySearch: boolean) => ({
    ...checkPlans(scenario, record, maySearch ? search : null, options),
    property: record.property,
  })
  return options.executeTest || hasProperty(scenario, failure)
    ? check(failure, true)
    : checkAgainstAllProperties(scenario, failure, check)
}

function checkPlans(
  scenario: Scenario,
  failure: FailureRecord,
  search: RegressionSearch | null,
  options: CheckOptions,
): CheckedPlans {
  const withinBudgets = skipExcessOutages(scenario, failure)
  const record = withinBudgets?.failure ?? failure
  const reasons = withinBudgets ? [withinBudgets.reason] : []
  const replayRecord = createReplayer(scenario, record, options, (reason) => reasons.push(reason))
  const found = replayAndSearch(scenario, record, search, replayRecord, options)
  const checked = explainSkip(found, reasons[0])
  if (!isStillFailing(checked.result)) return checked
  const { original } = record
  // Without a note, the original fails too. If that is allowed, so is the failure.
  if (checked.note === null && original && isAllowed(scenario, original)) return checked
  const fault = findDisallowedFault(scenario, checked.result.run.plan)
  if (fault === undefined) return checked
  const note = `It has a fault that the options faults and network do not allow: ${fault}. If the code no longer has to survive that, delete the saved failure. A report may show the fault after further shrinking.`
  return { ...checked, note }
}

function isAllowed(scenario: Scenario, plan: Plan): boolean {
  return acceptsPlan(scenario, plan) && findDisallowedFault(scenario, plan) === undefined
}

/** A failure that lacks one of its faults is not also called stale, which would fail a strict test. */
function explainSkip(checked: CheckedPlans, reason: string | undefined): CheckedPlans {
  if (reason === undefined) return checked
  const { result, note } = checked
  if (result.outcome === 'passes')
    return { result, note: `a fault is skipped, because ${reason}`, skipped: reason }
  return { result, note: note && `${note} A fault is skipped, because ${reason}.` }
}

/**
 * Returns the function that replays either plan of a failure, without its late pins.
 * @param onSkip Called if a plan passes only without them.
 */
function createReplayer(
  scenario: Scenario,
  failure: FailureRecord,
  { executeTest }: CheckOptions,
  onSkip: (reason: string) => void,
): (record: FailureRecord) => Replay {
  const replayRecord = (record: FailureRecord, isOriginal: boolean): Replay => {
    const result = executeTest
      ? toReplay(scenario, record, executeTest(extendFailure(scenario, record, scenario).plan))
      : replayProperty(scenario, record, isOriginal)
    const skipped = result.run.verdict === 'violated' && skipLatePins(scenario, result.run)
    if (!skipped || hasExplicitPins(scenario, failure)) return result
    const repeated = replayRecord({ ...record, plan: skipped.plan }, isOriginal)
    if (repeated.outcome === 'passes') onSkip(skipped.reason)
    return result.outcome === 'reproduced' && isStillFailing(repeated) ? result : repeated
  }
  return (record) => replayRecord(record, record.plan === failure.original)
}

function replayAndSearch(
  scenario: Scenario,
  failure: FailureRecord,
  search: RegressionSearch | null,
  replayRecord: (record: FailureRecord) => Replay,
  { executeTest }: CheckOptions,
): CheckedPlans {
  const replayed = replayWithOriginal(
    scenario,
    failure,
    replayRecord,
    isStillFailing,
    ({ run }) => run.violations.length > 0,
  )
  const { outcome, run } = replayed.result
  if (failure.failsAssertion) return replayed
  if (search === null || outcome !== 'passes' || run.hash === failure.hash) return replayed
  const found = search.check(failure)
  if (found.status === 'recurs') {
    const failing = executeTest?.(found.run.plan) ?? found.run
    return { result: { outcome: 'drifted', run: failing, drift: null }, note: recurrenceNote }
  }
  if (found.status === 'stale') return { ...replayed, stale: found.reason }
  return { ...replayed, note: found.reason ?? null }
}

/**
 * A replay is undecided if it now violates another safety property instead. Only a plan that was
 * not shrunk is certain to respect what those assume.
 */
function replayProperty(scenario: Scenario, record: FailureRecord, isOriginal: boolean): Replay {
  const others = scenario.holds.filter(
    ({ name, type }) => name !== record.property && (type === 'always' || type === 'history'),
  )
  // Shared memory could hide the bug.
  const result = replayUnchanged(scenario, record, { messages: 'checked' })
  const { plan } = record
  if (result.outcome !== 'passes' || others.length === 0) return result
  const drawn = restoreDrawnPlan(scenario, plan)
  // A guided run chooses its own faults, but not its operations.
  const isUnshrunk = isUnshrunkGuided(record)
    ? equal(plan.operations, drawn.operations)
    : equal(plan, drawn)
  if (!isOriginal && !isUnshrunk) return result
  const run = simulate(scenario, { plan: extendFailure(scenario, record, scenario).plan })
  const violations = run.violations.filter(({ property }) =>
    others.some(({ name }) => name === property),
  )
  return violations.length > 0
    ? { outcome: 'undecided', run: { ...run, violations }, drift: null }
    : result
}

function toReplay(scenario: Scenario, record: FailureRecord, run: Run): Replay {
  if (run.verdict === 'violated')
    return { outcome: run.hash === record.hash ? 'reproduced' : 'drifted', run, drift: null }
  return { outcome: passesToEndOfPlan(scenario, run) ? 'passes' : 'undecided', run, drift: null }
}

/** A shrunk plan may end at the time of its failure, which leaves liveness undecided. */
export function passesToEndOfPlan(scenario: Scenario, { verdict, plan, endedAt }: Run): boolean {
  if (verdict !== 'undecided') return verdict === 'passed'
  return endedAt === plan.until && plan.until < selectVariant(scenario, plan).until
}

/** Returns a clause that says why the replay of a saved failure is undecided. */
export function describeUndecidedReplay({ violations: [other] }: Run): string {
  return other === undefined
    ? 'the run reached the limit on events, or a checker ran out of budget'
    : `the run ends in another violation, ${other.property}: ${escapeForTerminal(other.message)}`
}

/** If so, an error in the replay is a mistake in the code. */
export function hasFittingPlan(scenario: Scenario, failure: FailureRecord): boolean {
  return acceptsPlan(scenario, dropIdleClients(scenario, failure).plan)
}

export const unfitAdvice =
  'If you have renamed a node, rename it in the file too. If the scenario can no longer have this run, delete the file.'
