// Decides what has become of a saved failure. Every front end does so with `checkSavedFailure`.

import { findDisallowedFault } from '../../failures/regression/disallowed-fault.ts'
import { RegressionSearch, recurrenceNote } from '../../failures/regression/regression-search.ts'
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
  type ReplayOutcome,
  replayUnchanged,
} from '../../failures/replay/replay.ts'
import { noteRun } from '../../failures/replay/run-credentials.ts'
import { equal } from '../../simulator/data/equal.ts'
import { escapeForTerminal } from '../../simulator/data/format.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { type Plan, restoreDrawnPlan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { isExpectedIn, selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run, SimulationOptions } from '../../simulator/simulation/simulation.ts'
import { type CheckedFailure, isStillFailing } from './checked-failure.ts'
import type { SavedFailure } from './corpus.ts'
import { appendHostDifferences } from './host.ts'
import { describeRegion, judgeRun, replayWhereFound } from './region/test-replay.ts'
import { checkAgainstAllProperties } from './renamed-property.ts'

/** The result of replaying a saved failure against the current code. */
export interface SavedOutcome {
  readonly path: string
  /** The scenario's name. */
  readonly scenario: string
  readonly property: string
  /** The property that the file names, if another one is violated in its place. */
  readonly savedProperty?: string
  /**
   * `reproduced`: it fails with the saved trace. `drifted`: it fails with a different trace.
   * `unfit`: its saved inputs no longer match the scenario. `undecided` also covers a
   * scenario that fails to load, a refused mistake in its code and a handler that never returns.
   */
  readonly outcome: ReplayOutcome | 'unfit'
  /** The violation message, or the reason why the replay was inconclusive. */
  readonly message: string | null
  /** If the replay throws, the error's type and source location. */
  readonly origin?: string
  /**
   * Names a fault that the scenario does not allow, or says which run fails, unless both plans do.
   * If none does, it names the step at which the failure ends.
   */
  readonly note?: string
  /** If it passes without reaching the saved situation, a clause that says what is missing. */
  readonly stale?: string
  /** If it passes without a fault that the scenario cannot have, a clause that says why not. */
  readonly skipped?: string
  /** Set if no handler throws, but the failure is that of an `assert` function. */
  readonly needsTest?: true
  /** If it passes, a property that its plan violates all the same. Only `corpus prune` looks. */
  readonly otherViolation?: string
  /** For a failure that names another scenario, the file of the one in which it fails. */
  readonly scenarioFile?: string
  /** True if the scenario expects this property to be violated. */
  readonly isExpected: boolean
}

export const assertionNote = 'failed an assert function of check(), which only its test evaluates'

type CheckedPlans = Omit<CheckedFailure, 'property'>

interface CheckOptions extends SimulationOptions {
  /**
   * Runs a plan of an inline test, with all properties. Any violation then counts as the failure,
   * because the test's assertions and its termination are one check.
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
  { executeTest, ...options }: CheckOptions,
  onSkip: (reason: string) => void,
): (record: FailureRecord) => Replay {
  const replayRecord = (record: FailureRecord, isOriginal: boolean): Replay => {
    const result = executeTest
      ? replayTest(scenario, record, executeTest)
      : replayProperty(scenario, record, isOriginal, options)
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
function replayProperty(
  scenario: Scenario,
  record: FailureRecord,
  isOriginal: boolean,
  options: SimulationOptions,
): Replay {
  const others = scenario.holds.filter(
    ({ name, type }) => name !== record.property && (type === 'always' || type === 'history'),
  )
  // Shared memory could hide the bug.
  const result = replayUnchanged(scenario, record, { ...options, messages: 'checked' })
  const { plan } = record
  if (result.outcome !== 'passes' || others.length === 0) return result
  const drawn = restoreDrawnPlan(scenario, plan)
  // A guided run chooses its own faults, but not its operations.
  const isUnshrunk = isUnshrunkGuided(record)
    ? equal(plan.operations, drawn.operations)
    : equal(plan, drawn)
  if (!isOriginal && !isUnshrunk) return result
  const run = simulate(scenario, {
    ...options,
    plan: extendFailure(scenario, record, scenario).plan,
  })
  const violations = run.violations.filter(({ property }) =>
    others.some(({ name }) => name === property),
  )
  return violations.length > 0
    ? { outcome: 'undecided', run: { ...run, violations }, drift: null }
    : result
}

function replayTest(
  scenario: Scenario,
  record: FailureRecord,
  execute: (plan: Plan) => Run,
): Replay {
  const run = execute(extendFailure(scenario, record, scenario).plan)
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

/** Checks a saved failure, and returns its outcome as plain data. */
export function replaySaved(
  scenario: Scenario,
  { path, failure }: SavedFailure,
  options: SimulationOptions = {},
  search = new RegressionSearch(scenario),
): SavedOutcome {
  try {
    const checked = checkSavedFailure(scenario, failure, search, options)
    return toSavedOutcome(scenario, { path, failure }, checked)
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    const outcome = hasFittingPlan(scenario, failure) ? 'undecided' : 'unfit'
    return createInconclusiveOutcome({ path, failure }, outcome, error)
  }
}

/** If so, an error in the replay is a mistake in the code. */
export function hasFittingPlan(scenario: Scenario, failure: FailureRecord): boolean {
  return acceptsPlan(scenario, dropIdleClients(scenario, failure).plan)
}

export const unfitAdvice =
  'If you have renamed a node, rename it in the file too. If the scenario can no longer have this run, delete the file.'

export function toSavedOutcome(
  scenario: Scenario,
  { path, failure }: SavedFailure,
  { result: { outcome, run }, property: checked, note, stale, skipped }: CheckedFailure,
): SavedOutcome {
  const violation = run.violations.find((it) => it.property === checked)
  const property = violation?.property ?? failure.property
  if (violation) noteRun(scenario, run)
  const origin = violation?.origin
  return {
    path,
    scenario: failure.scenario,
    property,
    ...(property !== failure.property && { savedProperty: failure.property }),
    outcome,
    message: outcome === 'undecided' ? describeUndecidedReplay(run) : (violation?.message ?? null),
    ...(origin !== undefined && { origin }),
    ...(note !== null && { note }),
    ...(stale !== undefined && { stale }),
    ...(skipped !== undefined && { skipped }),
    ...(failure.failsAssertion && outcome === 'passes' && { needsTest: true }),
    isExpected: isExpectedIn(scenario, failure.plan, property),
  }
}

/** Returns the outcome of a saved failure that could not be run. */
export function createInconclusiveOutcome(
  { path, failure: { scenario, property } }: SavedFailure,
  outcome: 'unfit' | 'undecided',
  { message }: Pick<UsageError, 'message'>,
): SavedOutcome {
  return { path, scenario, property, outcome, message, isExpected: false }
}

export function isInconclusive({ outcome }: SavedOutcome): boolean {
  return outcome === 'unfit' || outcome === 'undecided'
}

/** Returns true if a violation that the scenario does not expect still occurs. */
export function isUnexpectedFailure(saved: SavedOutcome): boolean {
  return isStillFailing(saved) && !saved.isExpected
}

/** Returns true if a fixed failure passes, or an expected violation still occurs. */
export function hasExpectedOutcome(saved: SavedOutcome): boolean {
  return !isInconclusive(saved) && (saved.outcome === 'passes') !== saved.isExpected
}
