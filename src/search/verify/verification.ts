import { faultLabel } from '../../simulator/faults/label.ts'
import {
  applyLevels,
  type Diagnostic,
  type DiagnosticSet,
  isErrorLevel,
  type ReportedDiagnostic,
  withExtent,
} from '../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import { listProperties } from '../../simulator/simulation/scenario/parameters.ts'
import { hasEmptyWorkload, planOf } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { listCopyWarnings } from '../../simulator/simulation/scenario/validate-scenario.ts'
import type { Gap } from './audit/calls.ts'
import type { Counterexample, Witness } from './counterexample.ts'
import { describeDrawnWorkload } from './drawn-workload.ts'
import { describeAssumption } from './liveness/assumptions.ts'
import type { BlockingBound } from './liveness/fair-components.ts'
import type { LivenessLimits } from './liveness/liveness-counterexamples.ts'
import type { VerifyProgress } from './progress.ts'
import { deadlock } from './states/checked-model.ts'
import { observesBacklogs } from './states/nodes/model-connections.ts'
import type { Reductions } from './states/transition-system.ts'
import { type ExhaustedBound, hasUnexpectedViolation } from './termination.ts'
import { judgeVacuity } from './warnings.ts'

/**
 * The result of model checking a scenario, whose properties are listed in `holds` (must hold),
 * `violates` (expected to fail) and `reaches` (coverage goals).
 */
export interface Verification extends VerifyProgress {
  /**
   * - `verified`: all states within the bounds were explored, and no property is violated.
   * - `violated`: a property in `holds` is violated, or something in `violates` or `reaches` does
   *   not occur within the bounds.
   * - `shown`: every property in `violates` is violated as expected, and the other properties are
   *   verified.
   * - `undecided`: a search limit was reached first, or one of `diagnostics` is an error.
   */
  readonly verdict: 'verified' | 'violated' | 'shown' | 'undecided'
  /**
   * The verdict on each of `properties`, by name. A target in `reaches` is `shown` if it was
   * reached. An unexpected violation ends the search, and leaves other properties `undecided`.
   */
  readonly verdicts: Readonly<Record<string, Verification['verdict']>>
  /**
   * The properties that were checked. If there are none, `verified` only means that no handler
   * throws.
   */
  readonly properties: readonly string[]
  /**
   * The limit that made the search incomplete, if any: either one that ended it early
   * (`ExhaustedBound`), or one that blocked a step that a liveness check needed (`BlockingBound`).
   */
  readonly exhausted: ExhaustedBound | BlockingBound | null
  /** The liveness properties left undecided, each with the limit that caused it. */
  readonly unsettled: Readonly<Record<string, ExhaustedBound | BlockingBound>>
  readonly violations: readonly Counterexample[]
  /**
   * The depth at which each target in the scenario's `reaches` was first reached; `null` if it was
   * not.
   */
  readonly reached: Readonly<Record<string, number | null>>
  /** A trace to each reached entry of `reaches`. */
  readonly witnesses: readonly Witness[]
  /** The properties in `violates` for which no violation was found. */
  readonly notShown: readonly string[]
  /** The state-space reductions used. They lower the counts but do not change the verdict. */
  readonly reductions: readonly (keyof Reductions)[]
  /** The number of terminal states. */
  readonly ends: number
  /** The number of handler executions. All other steps used memoized results. */
  readonly handlerRuns: number
  /** An upper bound on the probability of a fingerprint collision: n²/2⁶⁵ for n states. */
  readonly collision: number
  /** The seed that generated the clients' operations. */
  readonly seed: string
  /**
   * Why a first search was discarded and repeated with fewer reductions; absent if it was not. The
   * counts are those of the last search.
   */
  readonly repeated?: string
  /**
   * Why a pass may mean less than it seems, such as a property that no state exercised; absent if
   * there is no such reason.
   */
  readonly diagnostics?: readonly ReportedDiagnostic[]
  /** The messages of `diagnostics` other than notes, if the search has passed. */
  readonly warnings?: readonly string[]
  /**
   * What the verified liveness properties need besides weak fairness:
   * names such as `'redelivery'` and `'strong fairness'`. Absent if they need nothing. For each,
   * a note in `diagnostics` gives its meaning and the properties.
   */
  readonly assumptions?: readonly string[]
}

/** The counts and findings of a finished search. */
interface SearchOutcome {
  readonly progress: VerifyProgress
  readonly exhausted: ExhaustedBound | null
  /** Whether every state has been expanded. */
  readonly isComplete: boolean
  readonly reached: readonly { readonly property: string; readonly depth: number }[]
  readonly ends: number
  readonly handlerRuns: number
  readonly vacuityWarnings: readonly Diagnostic[]
  /** What handlers and properties emitted. */
  readonly diagnostics: DiagnosticSet
}

/** Computes the verdict and assembles the result. */
export function createVerification(
  scenario: Scenario,
  outcome: SearchOutcome,
  gaps: ReadonlySet<Gap>,
  reductions: Verification['reductions'],
  violations: readonly Counterexample[],
  witnesses: readonly Witness[],
  seed: string,
  { unsettled, assumed }: LivenessLimits = { unsettled: {}, assumed: new Map() },
): Verification {
  const { progress, ends, handlerRuns } = outcome
  const searchBound =
    outcome.exhausted ?? (outcome.isComplete && gaps.has('loopback') ? 'loopback' : null)
  const exhausted = searchBound ?? Object.values(unsettled)[0] ?? null
  const { states } = progress
  if (states === 0 && violations.length === 0)
    throw new UsageError(
      `Expected verify.within of '${scenario.title}' to be true in the initial state, but it is not, so there is no state to check; does it read a misspelt field?`,
      { code: 'invalid-value' },
    )
  const violated = new Set(violations.map(({ property }) => property))
  const expectedViolations = scenario.violates.map(({ name }) => name)
  const notShown = expectedViolations.filter((name) => !violated.has(name))
  const reached = Object.fromEntries(
    scenario.reaches.map(({ name }) => [
      name,
      outcome.reached.find(({ property }) => property === name)?.depth ?? null,
    ]),
  )
  const hasUnexpected = hasUnexpectedViolation(scenario, violations)
  // After an unexpected violation, no second search closes the gaps of the audit.
  const isComplete = outcome.isComplete && searchBound === null && !(hasUnexpected && gaps.size > 0)
  const properties = listProperties(scenario)
    .map(({ name }) => name)
    .concat(scenario.verify?.mayEnd === undefined ? [] : deadlock)
  const decide = (name: string): Verification['verdict'] => {
    const isWanted = expectedViolations.includes(name) || Object.hasOwn(reached, name)
    if (violated.has(name) || typeof reached[name] === 'number')
      return isWanted ? 'shown' : 'violated'
    if (!isComplete || Object.hasOwn(unsettled, name)) return 'undecided'
    return isWanted ? 'violated' : 'verified'
  }
  const verdicts = properties.map(decide)
  const decideAll = (): Verification['verdict'] => {
    if (hasUnexpected || verdicts.includes('violated')) return 'violated'
    if (verdicts.includes('undecided')) return 'undecided'
    if (expectedViolations.length > 0) return 'shown'
    return isComplete ? 'verified' : 'undecided'
  }
  const verdict = decideAll()
  const hasPassed = verdict === 'verified' || verdict === 'shown'
  const emitted = outcome.diagnostics.list()
  const found = [...listCopyWarnings(scenario), ...emitted]
  if (hasPassed)
    found.push(
      ...judgeVacuity(scenario, outcome.vacuityWarnings, emitted, {
        isComplete,
        depth: progress.depth,
        hasOtherCheck: violations.length > 0 || scenario.verify?.mayEnd !== undefined,
      }),
      ...listIdleInputs(scenario, seed),
      ...listUnexplored(scenario, isComplete || violated.has(noCrash.name)),
    )
  if (!hasUnexpected && verdict !== 'undecided')
    found.push(...describeDrawnWorkload(scenario, seed))
  const assumptionNotes = [...assumed].flatMap(([assumption, names]) => {
    const decided = [...names].filter((name) => !violated.has(name) && decide(name) !== 'undecided')
    return decided.length > 0 ? describeAssumption(assumption, decided) : []
  })
  const assumptions = assumptionNotes.map(({ subject }) => subject).sort()
  // A search ends once it has shown the expected violations.
  const all = withExtent([...found, ...assumptionNotes], isComplete ? 'whole' : 'sample')
  const diagnostics = applyLevels(all, scenario.diagnostics)
  const warnings = diagnostics.filter(({ level }) => level !== 'note').map(({ message }) => message)
  const errors = diagnostics.filter(isErrorLevel)
  // The subject is a property's name, which a detail may follow.
  const isInDoubt = (name: string) =>
    errors.some(({ subject }) => `${subject}/`.startsWith(`${name}/`))
  return {
    ...progress,
    verdict: hasPassed && errors.length > 0 ? 'undecided' : verdict,
    verdicts: Object.fromEntries(
      properties.map((name, index) => [
        name,
        verdicts[index] === 'verified' && isInDoubt(name) ? 'undecided' : verdicts[index]!,
      ]),
    ),
    properties,
    exhausted,
    unsettled,
    violations,
    reached,
    witnesses,
    notShown,
    reductions,
    ends,
    handlerRuns,
    collision: (states * states) / 2 / 4_294_967_296 / 4_294_967_296,
    seed,
    ...(assumptions.length > 0 && { assumptions }),
    ...(diagnostics.length > 0 && { diagnostics }),
    ...(warnings.length > 0 && hasPassed && { warnings }),
  }
}

/** A search injects only the faults that its bounds allow, and has the operations of one seed. */
function* listIdleInputs(scenario: Scenario, seed: string): Generator<Diagnostic> {
  const idle = { code: 'not-exercised', case: 'idle-input' } as const
  if (scenario.verify!.crashes === undefined && hasFault(scenario, /crash|wipe|kill|deploy/)) {
    const message =
      "the scenario's faults crash nodes, but the search tried no crash. Add the bound crashes: 1 to verify, or crashes: 0 to leave crashes out."
    yield { ...idle, subject: 'crashes', message }
  }
  if (hasEmptyWorkload(planOf({ ...scenario, swarm: {} }, seed)))
    yield { ...idle, subject: 'operations', message: `seed ${seed} gives no client an operation.` }
}

function listUnexplored(scenario: Scenario, isNoCrashDecided: boolean): Diagnostic[] {
  const unexplored: Diagnostic[] = []
  if (!isNoCrashDecided)
    unexplored.push({
      code: 'not-checked',
      subject: noCrash.name,
      message: "undecided: 'no-crash' (the search ended early; add noCrash to holds to go on)",
    })
  if (omitsPauses(scenario))
    unexplored.push({
      code: 'not-checked',
      subject: 'pauses',
      message: 'not explored: late timers and long backlogs of paused or slow nodes (use run)',
    })
  return unexplored
}

/**
 * Whether the scenario's faults can delay a node in a way that the search does not cover: a timer
 * fires late, or several events are handled after a peer saw a connection break.
 */
function omitsPauses(scenario: Scenario): boolean {
  const { verify, holds, violates } = scenario
  if (!(verify!.clock || verify!.synchronous || observesBacklogs(verify!, [...holds, ...violates])))
    return false
  // A trigger or a script may choose any fault.
  return hasFault(scenario, /pause|slow|unknown/)
}

function hasFault({ faults }: Scenario, label: RegExp): boolean {
  const kinds = faults.map((source) =>
    'kinds' in source ? source.kinds : 'fault' in source ? faultLabel(source.fault) : 'unknown',
  )
  return label.test(kinds.join())
}

/** Whether a result claims that some kind of state does not exist. */
export function restsOnAllStates(
  { verdict, verdicts, violations }: Verification,
  scenario: Scenario,
): boolean {
  if (hasUnexpectedViolation(scenario, violations)) return false
  return [verdict, ...Object.values(verdicts)].some(
    (each) => each === 'verified' || each === 'violated',
  )
}
