import { type CycleAnomaly, impliedAnomalies, modelsRuledOutBy } from '../consistency-model.ts'
import { type Cycle, classifyCycle, rotateToEarliest, splitIntoCycles } from './cycle.ts'
import {
  CYCLE_CLASSES,
  CycleSearch,
  type Order,
  type Precedes,
  type SearchBudget,
  toAnomalyName,
} from './cycle-search.ts'
import { CONTINUATION, type DependencyGraph, RW, subgraph, WR, WW } from './dependency-graph.ts'
import {
  findStronglyConnectedComponents,
  listCyclicComponents,
} from './strongly-connected-components.ts'

export interface NamedCycle {
  readonly name: CycleAnomaly
  readonly cycle: Cycle
}

/** The cycles of a graph, one of each name per strongly connected component. */
export interface Cycles {
  readonly cycles: readonly NamedCycle[]
  /**
   * Whether the budget sufficed, so that every cycle is the smallest of its name in its component.
   */
  readonly complete: boolean
}

/** One search may spend about 1/16 of the remaining budget, so that it cannot starve the others. */
const BUDGET_DIVISOR = 16

/**
 * Finds, in each strongly connected component, the smallest cycle of each anomaly that is not
 * implied by a more severe one (as Elle does). A violation is always detected: if the budget runs
 * out, a linear-time search finds some cycle instead of the smallest. In a component with G0 or
 * G1c, a cycle with several anti-dependencies may go unreported, because it rules out no further
 * model.
 */
export function findCycles(
  graph: DependencyGraph,
  orders: readonly Order[],
  precedes: Precedes,
  budget: SearchBudget,
): Cycles {
  // Edge kinds are bit flags, and so are the orders (session, real-time). `CONTINUATION` edges lead
  // out of the graph's auxiliary vertices.
  const kinds = orders.reduce((mask: number, order) => mask | order, WW | WR | RW | CONTINUATION)
  const cycles: NamedCycle[] = []
  let complete = true
  for (const members of listCyclicComponents(findStronglyConnectedComponents(graph, kinds))) {
    const component = subgraph(graph, members)
    const search = new CycleSearch(component, (order, from, to) =>
      precedes(order, members[from]!, members[to]!),
    )
    const found = new Map<CycleAnomaly, Cycle>()
    let implied: ReadonlySet<string> = new Set()
    /**
     * Records the simple cycles of a closed walk (a cycle that may repeat vertices); with `wanted`,
     * only those that are or imply that anomaly. There may be none if the walk repeats a
     * transaction, but then it contains an already recorded cycle that rules out the same models.
     */
    const recordCycles = (walk: Cycle, wanted?: CycleAnomaly): void => {
      for (const cycle of splitIntoCycles(walk)) {
        const name = classifyCycle(cycle)
        const known = found.get(name)
        if (wanted !== undefined && !impliedAnomalies([name]).has(wanted)) continue
        if (known === undefined || cycle.length < known.length) found.set(name, cycle)
      }
      implied = impliedAnomalies(found.keys())
    }
    const isRuledOut = (name: CycleAnomaly): boolean => {
      const ruledOut = modelsRuledOutBy(found.keys())
      return modelsRuledOutBy([name]).every((model) => ruledOut.includes(model))
    }
    for (const order of orders) {
      let isBudgetExhausted = false
      for (const cycleClass of CYCLE_CLASSES) {
        const name = toAnomalyName(cycleClass, order)
        if (implied.has(name)) continue
        const granted = Math.min(budget.left, Math.trunc(budget.left / BUDGET_DIVISOR) + 1000)
        const budgetShare = { left: granted }
        const result = search.findSmallest(cycleClass, order, budgetShare)
        budget.left -= granted - budgetShare.left
        if (result.walk !== null) recordCycles(result.walk, name)
        if (!result.complete) isBudgetExhausted = true
      }
      if (!isBudgetExhausted) continue
      complete = false
      for (const cycleClass of CYCLE_CLASSES) {
        // No linear-time test isolates G-single; the search for G-nonadjacent covers it.
        if (cycleClass === 'G-single' || isRuledOut(toAnomalyName(cycleClass, order))) continue
        const walk = search.findAnyCycle(cycleClass, order)
        if (walk !== null) recordCycles(walk)
      }
    }
    for (const [name, cycle] of found) {
      const globalCycle = cycle.map(({ from, to, kind }) => ({
        from: members[from]!,
        to: members[to]!,
        kind,
      }))
      cycles.push({ name, cycle: rotateToEarliest(globalCycle) })
    }
  }
  return { cycles, complete }
}
