import { UsageError } from '../simulator/kernel/errors.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import type { Counterexample } from './counterexample.ts'
import type { BlockingBound } from './liveness/fair-components.ts'
import type { VerifyProgress } from './progress.ts'
import { deadlock } from './states/checked-model.ts'
import type { Reductions } from './states/transition-system.ts'
import type { ExhaustedBound } from './termination.ts'
import type { Witness } from './witness.ts'

/**
 * The result of model checking a scenario, whose properties are listed in `holds` (must hold),
 * `violates` (expected to fail) and `reaches` (coverage goals).
 */
export interface Verification extends VerifyProgress {
  /**
   * - `verified`: all states within the bounds were explored, and no property is violated.
   * - `violated`: a property in `holds` is violated, or something in `violates` or `reaches` does
   *   not occur within the bounds.
   * - `shown`: every property in `violates` is violated as expected, and no other violation was
   *   found.
   * - `undecided`: a search limit was reached first.
   */
  readonly verdict: 'verified' | 'violated' | 'shown' | 'undecided'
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
   * Descriptions of the unchecked assumptions behind a `verified` verdict; absent if there are
   * none.
   */
  readonly assumptions?: readonly string[]
}

/** The counts and findings of a finished search. */
interface SearchOutcome {
  readonly progress: VerifyProgress
  readonly exhausted: ExhaustedBound | null
  readonly reached: readonly { readonly property: string; readonly depth: number }[]
  readonly ends: number
  readonly handlerRuns: number
}

/** Computes the verdict and assembles the result. */
export function createVerification(
  scenario: Scenario,
  outcome: SearchOutcome,
  reductions: Verification['reductions'],
  violations: readonly Counterexample[],
  witnesses: readonly Witness[],
  seed: string,
  unsettled: Verification['unsettled'] = {},
): Verification {
  const { progress, ends, handlerRuns } = outcome
  const exhausted = outcome.exhausted ?? Object.values(unsettled)[0] ?? null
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
  const hasUnexpectedViolation = [...violated].some((name) => !expectedViolations.includes(name))
  const areAllExpectedFound = expectedViolations.length > 0 && notShown.length === 0
  const hasUnmetExpectation = notShown.length > 0 || Object.values(reached).includes(null)
  return {
    ...progress,
    verdict: hasUnexpectedViolation
      ? 'violated'
      : areAllExpectedFound
        ? 'shown'
        : exhausted !== null
          ? 'undecided'
          : hasUnmetExpectation
            ? 'violated'
            : 'verified',
    properties: [...scenario.holds, ...scenario.violates, ...scenario.reaches]
      .map(({ name }) => name)
      .concat(scenario.verify?.mayEnd === undefined ? [] : deadlock),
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
  }
}
