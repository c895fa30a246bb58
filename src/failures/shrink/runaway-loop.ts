import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'

/** A shorter loop is explained as it is. */
const runawayIterationsMin = 20_000
/** The fixed code may have short loops of its own. */
const spareIterations = 2_000

/**
 * If a run fails during a long loop of `setImmediate`, returns the run in which that loop slows down
 * early, provided that it fails in the same way. Otherwise returns the given run.
 */
export function shortenRunawayLoop(scenario: Scenario, run: Run): Run {
  const { events, pollingIterations = 0 } = run
  if (pollingIterations < runawayIterationsMin) return run
  // Every other loop has fewer iterations than this, and so keeps its speed.
  const throttleLoopsAfter = Math.max(0, events - pollingIterations) + spareIterations
  const shorter = simulate(scenario, { plan: { ...run.plan, throttleLoopsAfter } })
  const [violation] = shorter.violations
  const failsAlike = violation && identifyFailure(violation) === identifyFailure(run.violations[0]!)
  return failsAlike && shorter.events < run.events ? shorter : run
}
