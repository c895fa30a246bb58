import type { Goal } from '../states/properties/state-properties.ts'
import { type BlockingBound, FairComponents } from './fair-components.ts'
import { findShortestLasso, type Lasso } from './lasso.ts'
import { StemPaths } from './stem-paths.ts'
import type { StepGraph } from './step-graph.ts'

/** The result of checking one liveness property on the state graph. */
export interface LivenessResult extends Goal {
  /** A counterexample, or `null` if the explored graph has none. */
  readonly lasso: Lasso | null
  /** A bound that cut off some run before it reached the goal. */
  readonly blockingBound: BlockingBound | null
}

/**
 * Checks liveness properties on every weakly fair execution: a message in flight is delivered, a
 * timer fires, an fsync completes and a crashed node restarts, unless that stops being possible. A
 * timer that is reset counts as continuously enabled, in a synchronous system even while it has to
 * wait. Losses, duplicates and crashes need not happen. A counterexample is a lasso: a path to a
 * fair cycle that avoids the goal.
 *
 * A search has no clock to place `healAt` (the time at which all faults end), so it could be any
 * moment after the last fault. A goal that must hold after every such moment must hold infinitely
 * often.
 */
export function checkLiveness(
  graph: StepGraph,
  hasHealAt: boolean,
  heartbeat: () => void,
): readonly LivenessResult[] {
  const requirements = {
    reach: hasHealAt ? 'recurring' : 'once',
    stay: 'stable',
    progress: 'progress',
  } as const
  // `holds` is the set of states that satisfy the goal; stems are the paths to candidate cycles.
  return graph.goals.map(({ property, type, holds }) => {
    const stems = new StemPaths(graph, holds, requirements[type])
    const components = new FairComponents(graph, stems, heartbeat)
    return {
      property,
      type,
      lasso: findShortestLasso(graph, stems, components, heartbeat),
      blockingBound: components.blockingBound,
    }
  })
}
