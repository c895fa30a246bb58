import type { FairComponents } from './fair-components.ts'
import { FairCycleBuilder } from './fair-cycle.ts'
import { ShortestFairCycles } from './shortest-fair-cycles.ts'
import type { StemPaths } from './stem-paths.ts'
import type { StepGraph } from './step-graph.ts'

/** A fair infinite run that violates a liveness property, as step ids. */
export interface Lasso {
  /** The initial state. */
  readonly initialState: number
  /** The steps from the initial state to the cycle. */
  readonly stem: readonly number[]
  /** The steps that repeat forever. Empty if the run can simply stop. */
  readonly cycle: readonly number[]
}

/**
 * Finds the shortest fair lasso (stem plus cycle) in the graph, preferring shorter cycles, or
 * returns `null`. If the cycle search runs out of budget (see `ShortestFairCycles`), returns the
 * best so far, whose stem is still a shortest path to its cycle.
 * @param heartbeat called periodically, to tell the watchdog that the search is alive
 */
export function findShortestLasso(
  graph: StepGraph,
  stems: StemPaths,
  components: FairComponents,
  heartbeat: () => void,
): Lasso | null {
  const { fair, componentByState } = components
  const entry = stems.states.find((state) => fair.has(componentByState[state]!))
  if (entry === undefined) return null
  const cycles = new ShortestFairCycles(graph, components, heartbeat)
  let best = entry
  let cycle = new FairCycleBuilder(graph, components, entry).build()
  for (const state of stems.states) {
    const lengthMax = stems.getDistance(best) + cycle.length - stems.getDistance(state)
    if (lengthMax < 0) break
    if (!fair.has(componentByState[state]!)) continue
    const shorter = cycles.find(state, Math.min(lengthMax, cycle.length - 1))
    if (shorter === null) continue
    best = state
    cycle = shorter
  }
  return { initialState: stems.findInitialState(best), stem: stems.traceSteps(best), cycle }
}
