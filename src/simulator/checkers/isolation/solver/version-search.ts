import { appendTo, mapToIndexes } from '../../../data/collections.ts'
import type { History } from '../../history.ts'
import {
  findProvenLevel,
  findSufficientRequirement,
  ORDERS,
  type Requirement,
  type Settings,
} from '../check.ts'
import { type ConsistencyModel, forbids } from '../consistency-model.ts'
import { describeCycle, type EdgeExplainer } from '../explanations.ts'
import type { Cycle } from '../graph/cycle.ts'
import { findCycles, type NamedCycle } from '../graph/cycle-detection.ts'
import {
  type CycleClass,
  type Order,
  type SearchBudget,
  toAnomalyName,
} from '../graph/cycle-search.ts'
import { type DependencyGraphBuilder, REALTIME, RW, WW } from '../graph/dependency-graph.ts'
import { addRealTimeOrder, createPrecedenceTest } from '../graph/session-order.ts'
import { addVersionEdges, type KeyVersions, type VersionOrders } from '../registers/observations.ts'
import type { Transactions } from '../transaction.ts'
import { ChoiceSolver, type Literal, type Refinement } from './choice-solver.ts'
import { TransactionPoints } from './transaction-points.ts'
import { VersionComparisons } from './version-comparisons.ts'

interface VersionSearchResult {
  /** Whether a valid order exists; `unknown` if the budget ran out. */
  readonly status: 'possible' | 'impossible' | 'unknown'
  /** The order that was found, or else the last one tried. */
  readonly orders: VersionOrders
  /** If impossible: a set of transactions whose versions alone have no valid order. */
  readonly culprits: ReadonlySet<number>
}

/**
 * Searches for a version order that satisfies the level, and adds a cycle to the findings if there
 * is none. Returns why that is undecided, or `null`.
 */
export function checkVersionOrders(
  transactions: Transactions,
  collectVersions: () => readonly KeyVersions[],
  graph: DependencyGraphBuilder,
  settings: Settings,
  createExplainer: (versions: VersionOrders, order: Order) => EdgeExplainer,
): string | null {
  const history = transactions.operations
  const { level, budget, findings } = settings
  const requirement = findSufficientRequirement(level)
  // Any version order that is consistent with the dependencies avoids G0 and G1c.
  if (requirement.base === 'G0' || requirement.base === 'G1c') return null
  const keys = collectVersions()
  if (requirement.order !== REALTIME) {
    // Try real-time order first: most databases follow it anyway, and the search is faster.
    const realTimeGraph = graph.copy()
    addRealTimeOrder(realTimeGraph, history)
    const { status } = searchVersions(
      history,
      keys,
      realTimeGraph,
      { ...requirement, order: REALTIME },
      { left: budget.left / 2 },
    )
    if (status === 'possible') return null
  }
  const searchResult = searchVersions(history, keys, graph, requirement, budget)
  if (searchResult.status === 'possible') return null
  if (searchResult.status === 'unknown')
    return `The history satisfies ${findProvenLevel(settings)}, but whether some order of the versions satisfies ${level} was not decided; more effort, or an assumption about single keys, may decide it.`
  const { name, cycle, versions } = findUnavoidableCycle(
    history,
    keys,
    graph,
    requirement,
    searchResult,
  )
  findings.add(name, () =>
    describeCycle(transactions, name, cycle, createExplainer(versions, requirement.order)),
  )
  return null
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
function findUnavoidableCycle(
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

/**
 * Creates the solver's check for G-single cycles, which have exactly one anti-dependency. Plain
 * acyclicity cannot express this constraint, because cycles with two or more anti-dependencies are
 * allowed. The check returns new constraints, or `null` if the version orders are valid. A literal
 * is a solver variable with a value: "this writer precedes that one".
 */
function createSingleAntiDependencyCheck(
  history: History,
  keys: readonly KeyVersions[],
  knownGraph: DependencyGraphBuilder,
  { order }: Requirement,
  comparisons: VersionComparisons,
) {
  const readsByReader = new Map<number, { key: number; writer: number }[]>()
  for (const [key, { readers }] of keys.entries())
    for (const [writer, versionReaders] of readers)
      for (const reader of versionReaders) appendTo(readsByReader, reader, { key, writer })

  return (orders: VersionOrders, budget: SearchBudget): Refinement | null => {
    const graph = knownGraph.copy()
    addVersionEdges(graph, keys, orders)
    budget.left -= graph.size
    // The transaction orders (none, session, real-time) up to the one that the level requires.
    const relevantOrders = ORDERS.filter((candidate) => candidate <= order)
    const { cycles, complete } = findCycles(
      graph.build(),
      relevantOrders,
      createPrecedenceTest(history),
      budget,
    )
    const positions = orders.map((writers) => mapToIndexes(writers))
    const isBefore = (key: number, first: number, second: number) => {
      const firstPosition = positions[key]!.get(first)
      const secondPosition = positions[key]!.get(second)
      return (
        firstPosition !== undefined &&
        secondPosition !== undefined &&
        firstPosition < secondPosition
      )
    }
    const listCausingLiterals = (cycle: Cycle): Literal[] =>
      cycle.flatMap(({ from, to, kind }) => {
        if (kind === WW)
          return positions.some((_, key) => isBefore(key, from, to))
            ? comparisons.getPrecedenceLiteral(from, to)
            : []
        const overwrittenRead =
          kind === RW
            ? readsByReader.get(from)?.find(({ key, writer }) => isBefore(key, writer, to))
            : undefined
        return overwrittenRead === undefined
          ? []
          : comparisons.getPrecedenceLiteral(overwrittenRead.writer, to)
      })
    const forbidden = cycles
      .filter(({ name }) => name.startsWith('G-single'))
      .map(({ cycle }) => ({
        literals: listCausingLiterals(cycle),
        vertices: cycle.map(({ from }) => from),
      }))
    if (forbidden.length === 0 && complete) return null
    if (forbidden.length === 0) budget.left = 0
    return { choices: comparisons.takeNewChoices(), forbidden }
  }
}
