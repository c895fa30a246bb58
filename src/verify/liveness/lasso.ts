import type { FairComponents } from './fair-components.ts'
import { createFairCycleFinder } from './shortest-fair-cycles.ts'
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
 * returns `null`. If the cycle search runs out of budget (see `createFairCycleFinder`), returns the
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
  const findCycle = createFairCycleFinder(graph, components, heartbeat)
  let best = entry
  let cycle = buildFairCycle(graph, components, entry)
  for (const state of stems.states) {
    const lengthMax = stems.getDistance(best) + cycle.length - stems.getDistance(state)
    if (lengthMax < 0) break
    if (!fair.has(componentByState[state]!)) continue
    const shorter = findCycle(state, Math.min(lengthMax, cycle.length - 1))
    if (shorter === null) continue
    best = state
    cycle = shorter
  }
  return { initialState: stems.findInitialState(best), stem: stems.traceSteps(best), cycle }
}

/**
 * Greedily builds a weakly fair cycle through a strongly connected component, starting and ending
 * at the state `entry`. States, steps (edges) and actions (edge labels) are integer ids.
 */
function buildFairCycle(
  graph: StepGraph,
  components: FairComponents,
  entry: number,
): readonly number[] {
  const { targets, actions } = graph
  const cycle: number[] = []
  let current = entry
  // `stems`, the paths that lead to cycles, also defines which actions fairness applies to.
  const { stems } = components
  /** The fair actions that have been enabled in every state so far and not yet taken. */
  const starved = stems.listFairActions(entry)

  while (starved.size > 0) {
    const [action] = starved
    walkUntil(
      (step) =>
        actions.items[step] === action || !stems.listFairActions(targets.items[step]!).has(action!),
    )
  }
  // Close the cycle.
  if (current !== entry) walkUntil((step) => targets.items[step] === entry)
  return cycle

  /** Follows a shortest path within the component that ends with a step matching `isLast`. */
  function walkUntil(isLast: (step: number) => boolean): void {
    const component = components.componentByState[entry]!
    const parents = new Map<number, { readonly state: number; readonly step: number } | null>([
      [current, null],
    ])
    for (const state of parents.keys())
      for (let step = graph.getFirstStep(state); step < graph.getStepsEnd(state); step++) {
        if (!components.staysInside(step, component)) continue
        const target = targets.items[step]!
        if (isLast(step)) {
          const path = [step]
          for (let last = parents.get(state); last; last = parents.get(last.state))
            path.push(last.step)
          for (const pathStep of path.reverse()) take(pathStep)
          return
        }
        if (!parents.has(target)) parents.set(target, { state, step })
      }
    throw new Error('a strongly connected component has a path between any two of its states')
  }

  function take(step: number): void {
    cycle.push(step)
    current = targets.items[step]!
    starved.delete(actions.items[step]!)
    const enabled = stems.listFairActions(current)
    for (const action of starved) if (!enabled.has(action)) starved.delete(action)
  }
}
