import { GuidedRunScheduler } from '../../src/explore/guided/guided-run-budget.ts'
import type { StrategyName } from '../../src/explore/guided/strategy-names.ts'
import type { Violation } from '../../src/simulator/simulation/properties/violation.ts'
import type { Plan } from '../../src/simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../src/simulator/simulation/simulate.ts'

/** The result of a search for a violation. */
export interface SearchResult {
  /** Number of seeds run, including the failing one. */
  readonly seeds: number
  /** Number of events in all runs, including guided runs. */
  readonly events: number
  /** The first violation and its plan, or `null` if there was none. */
  readonly found: { readonly plan: Plan; readonly violation: Violation } | null
}

/**
 * Runs up to `seeds` seeds from `first`, interleaved with guided runs, until a property is
 * violated.
 */
export function searchForViolation(
  scenario: Scenario,
  strategy: StrategyName,
  options: { readonly first: number; readonly seeds: number; readonly stop: () => boolean },
): SearchResult {
  const { first, seeds, stop } = options
  const guidedRuns = new GuidedRunScheduler(scenario)
  let events = 0
  let count = 0
  while (count < seeds && !stop()) {
    const run = simulate(scenario, { seed: first + count })
    events += run.events
    count++
    guidedRuns.recordRun(run)
    const failing =
      run.violations.length > 0
        ? run
        : strategy === 'adversary'
          ? guidedRuns.runWithinBudget(first)
          : null
    if (failing !== null)
      return {
        seeds: count,
        events: events + guidedRuns.events,
        found: { plan: failing.plan, violation: failing.violations[0]! },
      }
  }
  return { seeds: count, events: events + guidedRuns.events, found: null }
}
