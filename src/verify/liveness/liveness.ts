import type { Goal } from '../states/properties/state-properties.ts'
import { type BlockingBound, FairComponents } from './fair-components.ts'
import { type Obligation, splitByGroup } from './group-goals.ts'
import { findShortestLasso, type Lasso } from './lasso.ts'
import { StemPaths } from './stem-paths.ts'
import type { StepGraph } from './step-graph.ts'

/** The result of checking one liveness property, or one group's part of it, on the state graph. */
export interface LivenessResult extends Goal, Pick<Obligation, 'check'> {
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
  return graph.goals.flatMap(({ property, type, holds, beginGroups }) => {
    const obligations: Obligation[] =
      beginGroups === undefined
        ? [
            {
              requirement: requirements[type],
              holds,
              check: (vector) => property.check(vector, -1),
            },
          ]
        : splitByGroup(graph, property.name, beginGroups, requirements[type], heartbeat)
    return obligations.map(({ requirement, holds: goalStates, starts, check }) => {
      const stems = new StemPaths(graph, goalStates, requirement, starts)
      const components = new FairComponents(graph, stems, heartbeat)
      const lasso = findShortestLasso(graph, stems, components, heartbeat)
      return { property, type, check, lasso, blockingBound: components.blockingBound }
    })
  })
}
