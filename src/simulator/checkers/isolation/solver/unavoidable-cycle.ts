import type { History } from '../../history.ts'
import { type ConsistencyModel, forbids } from '../consistency-model.ts'
import type { Cycle } from '../graph/cycle.ts'
import { findCycles, type NamedCycle } from '../graph/cycle-detection.ts'
import { type CycleClass, toAnomalyName } from '../graph/cycle-search.ts'
import type { DependencyGraphBuilder } from '../graph/dependency-graph.ts'
import { createPrecedenceTest } from '../graph/session-order.ts'
import { addVersionEdges, type KeyVersions, type VersionOrders } from '../registers/key-versions.ts'
import { ORDERS, type Requirement } from '../requirement.ts'
import { searchVersions, type VersionSearchResult } from './version-search.ts'

/** The cycle classes that depend on the version order, most severe first. */
const ANTI_DEPENDENCY_CLASSES: readonly CycleClass[] = ['G-single', 'G-nonadjacent', 'G2-item']

/** The budget of each additional search, in edges visited. */
const SEARCH_BUDGET = 10_000_000

/**
 * Explains why no version order satisfies the requirement. It finds the most severe anomaly class
 * such that every order has a cycle at least that severe, and takes the example from an order that
 * avoids anything worse. In a requirement, `base` is the least severe class of forbidden cycles,
 * and `order` the transaction order added to the graph: none (0), session or real-time.
 */
export function findUnavoidableCycle(
  history: History,
  keys: readonly KeyVersions[],
  knownGraph: DependencyGraphBuilder,
  { model, base, order }: Requirement & { readonly model: ConsistencyModel },
  { culprits, orders: lastOrders }: VersionSearchResult,
): NamedCycle & { readonly versions: VersionOrders } {
  // The culprits are transactions whose versions alone have no valid order.
  const filterCulprits = (writers: readonly number[]) =>
    writers.filter((writer) => culprits.has(writer))
  const culpritKeys = keys.map(({ key, writers, readers }) => {
    const culpritWriters = filterCulprits(writers)
    return {
      key,
      writers: culpritWriters,
      readers: new Map(culpritWriters.map((writer) => [writer, readers.get(writer) ?? []])),
    }
  })
  let orders: VersionOrders = lastOrders.map(filterCulprits)
  const isAvoidable = (requirement: Requirement): boolean => {
    const found = searchVersions(history, culpritKeys, knownGraph, requirement, {
      left: SEARCH_BUDGET,
    })
    if (found.status === 'possible') orders = found.orders
    return found.status !== 'impossible'
  }
  const weakerOrders = ORDERS.filter((candidate) => candidate < order)
  const neededOrder =
    weakerOrders.find((candidate) => !isAvoidable({ base, order: candidate })) ?? order
  const moreSevereClasses = ANTI_DEPENDENCY_CLASSES.slice(0, ANTI_DEPENDENCY_CLASSES.indexOf(base))
  // Start from the mildest class: an order that avoids it gives the clearest example.
  const avoidableIndex = moreSevereClasses.findLastIndex((candidate) =>
    isAvoidable({ base: candidate, order: neededOrder }),
  )
  const name = toAnomalyName(moreSevereClasses[avoidableIndex + 1] ?? base, neededOrder)

  const builder = knownGraph.copy()
  addVersionEdges(builder, culpritKeys, orders)
  const graph = builder.build()
  const findExample = (budget: number): Cycle | undefined => {
    const { cycles } = findCycles(graph, [...weakerOrders, order], createPrecedenceTest(history), {
      left: budget,
    })
    const forbidden = cycles
      .filter((candidate) => forbids(model, candidate.name))
      .sort((a, b) => a.cycle.length - b.cycle.length)
    return (forbidden.find((candidate) => candidate.name === name) ?? forbidden[0])?.cycle
  }
  // Only a G-single cycle can be missed by a search that runs out of budget.
  const cycle = findExample(SEARCH_BUDGET) ?? findExample(Number.MAX_SAFE_INTEGER)!
  return { name, cycle, versions: orders }
}
