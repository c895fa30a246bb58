import type { History } from '../../history.ts'
import type { SearchBudget } from '../graph/cycle-search.ts'
import type { DependencyGraphBuilder } from '../graph/dependency-graph.ts'
import type { KeyVersions, VersionOrders } from '../registers/key-versions.ts'
import type { Requirement } from '../requirement.ts'
import { ChoiceSolver } from './choice-solver.ts'
import { createSingleAntiDependencyCheck } from './single-anti-dependency.ts'
import { createStaleReadCheck } from './stale-reads.ts'
import { TransactionPoints } from './transaction-points.ts'
import { VersionComparisons } from './version-comparisons.ts'

export interface VersionSearchResult {
  /** Whether a valid order exists; `unknown` if the budget ran out. */
  readonly status: 'possible' | 'impossible' | 'unknown'
  /** The order that was found, or else the last one tried. */
  readonly orders: VersionOrders
  /** If impossible: a set of transactions whose versions alone have no valid order. */
  readonly culprits: ReadonlySet<number>
}

/**
 * Searches for an order of transactions, and thus of their versions, that has no cycle forbidden by
 * the requirement. A pair of versions becomes a solver choice only when the current order fails on
 * it, so most pairs never do.
 * @param knownGraph the dependencies that hold under every version order, including session and
 *   real-time edges.
 */
export function searchVersions(
  history: History,
  keys: readonly KeyVersions[],
  knownGraph: DependencyGraphBuilder,
  requirement: Requirement,
  budget: SearchBudget,
): VersionSearchResult {
  // The graph of the begin and commit points of all transactions, in topological order.
  const points = new TransactionPoints(history, keys, knownGraph, requirement)
  const orders = keys.map(({ writers }) => [...writers])
  if (!points.order.sort())
    return {
      status: 'impossible',
      culprits: points.toTransactions(points.order.findCycle()),
      orders,
    }

  // G-single has one anti-dependency.
  const isGSingle = requirement.base === 'G-single'
  const comparisons = new VersionComparisons(
    history.length,
    isGSingle
      ? (first, second) => [points.commit(first), points.begin(second)]
      : createEdgeBuilder(history.length, keys, points),
  )
  const checkOrder = isGSingle
    ? createSingleAntiDependencyCheck(history, keys, knownGraph, requirement, comparisons)
    : createStaleReadCheck(keys, points, comparisons)
  const { position } = points.order
  const solver = new ChoiceSolver(points.order)
  const { status, vertices } = solver.solve(() => {
    budget.left -= knownGraph.size
    for (const order of orders)
      order.sort((a, b) => position[points.commit(a)]! - position[points.commit(b)]!)
    return checkOrder(orders, budget)
  }, budget)
  return { status, orders, culprits: addSourceWriters(points.toTransactions(vertices), keys) }
}

/**
 * Returns a function for the edges implied by `first` writing before `second`: a ww edge, and an rw
 * edge from each reader of `first`'s versions.
 */
function createEdgeBuilder(
  transactions: number,
  keys: readonly KeyVersions[],
  points: TransactionPoints,
) {
  const keysByWriter: KeyVersions[][] = Array.from({ length: transactions }, () => [])
  for (const key of keys) for (const writer of key.writers) keysByWriter[writer]!.push(key)
  return (first: number, second: number): readonly number[] => {
    const edges = [points.commit(first), points.overwritePoint(second)]
    for (const key of keysByWriter[first]!) {
      if (!keysByWriter[second]!.includes(key)) continue
      for (const reader of key.readers.get(first) ?? [])
        if (reader !== second) edges.push(points.begin(reader), points.commit(second))
    }
    return edges
  }
}

/** Returns the readers together with the transactions that they read from. */
function addSourceWriters(readers: Set<number>, keys: readonly KeyVersions[]): ReadonlySet<number> {
  const withWriters = new Set(readers)
  if (readers.size === 0) return withWriters
  for (const key of keys)
    for (const [writer, versionReaders] of key.readers)
      if (versionReaders.some((reader) => readers.has(reader))) withWriters.add(writer)
  return withWriters
}
