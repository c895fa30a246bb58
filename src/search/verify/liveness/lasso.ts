import { assert } from '../../../simulator/kernel/errors.ts'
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
 * Greedily builds a fair cycle through a strongly connected component, starting and ending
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
  const { fairness, componentByState } = components
  const component = componentByState[entry]!
  const members = [...componentByState.keys()].filter(
    (state) => componentByState[state] === component,
  )
  const freshSteps = new Set(fairness.omitStale(components.listInnerSteps(members)))
  const satisfied = new Set<number>()

  // The way back to `entry` may enable further strongly fair actions.
  for (;;) {
    const [action] = fairness.listNeglectedByCycle(entry, cycle)
    if (action !== undefined) satisfy(action)
    else if (current !== entry) walkUntil((step) => targets.items[step] === entry)
    else return cycle
  }

  /** Extends the cycle until it is fair to an action. */
  function satisfy(action: number): void {
    assert(!satisfied.has(action), 'a longer cycle stays fair to an action')
    satisfied.add(action)
    const takesOrDisables = (step: number) =>
      actions.items[step] === action ||
      (!fairness.isStrong(action) && !graph.isEnabled(targets.items[step]!, action))
    const postpones = (step: number) =>
      freshSteps.has(step) && fairness.listPostponed(step).includes(action)
    walkUntil((step) => takesOrDisables(step) || postpones(step))
    if (!takesOrDisables(cycle.at(-1)!)) addSenders()
  }

  /** Extends the cycle until its last step is not stale. */
  function addSenders(): void {
    const sent = new Set<number>()
    while (fairness.needsSender(cycle.at(-1)!)) {
      const delivery = actions.items[cycle.at(-1)!]!
      if (sent.has(delivery)) return
      sent.add(delivery)
      walkUntil((step) => freshSteps.has(step) && graph.listSent(step).includes(delivery))
    }
  }

  /** Follows a shortest path within the component that ends with a step matching `isLast`. */
  function walkUntil(isLast: (step: number) => boolean): void {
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
          for (const pathStep of path.reverse()) cycle.push(pathStep)
          current = target
          return
        }
        if (!parents.has(target)) parents.set(target, { state, step })
      }
    throw new Error('a strongly connected component has a path between any two of its states')
  }
}
