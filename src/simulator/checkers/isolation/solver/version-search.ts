import type { History } from '../../history.ts'
import type { SearchBudget } from '../graph/cycle-search.ts'
import type { DependencyGraphBuilder } from '../graph/dependency-graph.ts'
import type { KeyVersions, VersionOrders } from '../registers/key-versions.ts'
import type { Requirement } from '../requirement.ts'
import { ChoiceSolver, type Refinement } from './choice-solver.ts'
import { createSingleAntiDependencyCheck } from './single-anti-dependency.ts'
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

/**
 * Creates the solver's check for stale reads (of a version overwritten before the reader began) and
 * for overlapping writers of one key. For each, it adds a choice between the two versions' orders.
 */
function createStaleReadCheck(
  keys: readonly KeyVersions[],
  points: TransactionPoints,
  comparisons: VersionComparisons,
) {
  // The position of each transaction's begin and commit point in the solver's current topological
  // order.
  const { position } = points.order
  return (orders: VersionOrders): Refinement | null => {
    let isValid = true
    const addOrderChoice = (first: number, second: number) => {
      isValid = false
      // Requesting the literal creates the solver variable for this pair.
      comparisons.getPrecedenceLiteral(first, second)
    }
    for (const [key, { readers }] of keys.entries()) {
      const order = orders[key]!
      for (const [index, writer] of order.entries()) {
        const next = order[index + 1]
        if (next === undefined) break
        // `overwritePoint` is the begin of `next` or, if writers may overlap, its commit.
        if (position[points.commit(writer)]! > position[points.overwritePoint(next)]!)
          addOrderChoice(writer, next)
        for (const reader of readers.get(writer) ?? []) {
          const readerStart = position[points.begin(reader)]!
          for (let later = index + 1; later < order.length; later++) {
            const overwriter = order[later]!
            if (position[points.commit(overwriter)]! > readerStart) break
            if (overwriter !== reader) addOrderChoice(writer, overwriter)
          }
        }
      }
    }
    // This check only adds choices; it rules out no combination of their values (`forbidden`).
    return isValid ? null : { choices: comparisons.takeNewChoices(), forbidden: [] }
  }
}
