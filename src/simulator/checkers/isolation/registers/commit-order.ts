/**
 * Decides read atomic, causal and prefix consistency for registers, as Biswas and Enea define them:
 * a history is consistent if some total commit order extends the session order and the write-read
 * relation, and satisfies the level's axiom.
 *
 * For read atomic and causal, the axiom forces pairs of the order, and an
 * order exists exactly if they form no cycle. Prefix consistency is NP-complete. It is snapshot
 * isolation without the rule against concurrent writers of a key, and uses the same search.
 */

import { appendTo, partitionPoint, sortBy } from '../../../data/collections.ts'
import { type ConsistencyModel, isAtLeast, type VisibilityAnomaly } from '../consistency-model.ts'
import {
  describeCycle,
  describeFinding,
  type EdgeExplainer,
  formatItem,
  listTransactions,
} from '../explanations.ts'
import type { Finding, Findings } from '../findings.ts'
import { findCycles } from '../graph/cycle-detection.ts'
import type { SearchBudget } from '../graph/cycle-search.ts'
import {
  CONTINUATION,
  type DependencyGraph,
  DependencyGraphBuilder,
  PROCESS,
  RW,
  WR,
  WW,
} from '../graph/dependency-graph.ts'
import { createPrecedenceTest } from '../graph/session-order.ts'
import { findStronglyConnectedComponents } from '../graph/strongly-connected-components.ts'
import { searchVersions } from '../solver/version-search.ts'
import type { Transactions } from '../transaction.ts'
import { NO_TRANSACTION } from '../write-registry.ts'
import type { ExternalRead, KeyVersions, Observations } from './observations.ts'

/** A register history that has passed read atomic's other checks, such as for aborted reads. */
interface CommitOrderInput {
  readonly transactions: Transactions
  readonly observations: Observations
  readonly keys: readonly KeyVersions[]
  /** The dependencies that hold under every version order, including the session order. */
  readonly certain: DependencyGraphBuilder
  /** Explains one edge of `certain`. */
  readonly reason: EdgeExplainer
}

/** The maximum number of transactions listed in the explanation of a prefix violation. */
const listedTransactionsMax = 12

/**
 * Checks the axioms that `level` implies, weakest first, and adds the first violation to
 * `findings`. Returns whether the level is decided.
 */
export function checkCommitOrder(
  input: CommitOrderInput,
  level: ConsistencyModel,
  budget: SearchBudget,
  findings: Findings,
): boolean {
  const { transactions, observations, keys, certain } = input
  const report = (name: VisibilityAnomaly, finding: Finding | null): boolean => {
    if (finding !== null) findings.add(name, () => finding)
    return finding !== null
  }
  const dependencies = certain.build()

  if (
    report(
      'fractured-read',
      findConflict(input, dependencies, listReadAtomicOrders(observations), 'fractured-read'),
    )
  )
    return true
  if (!isAtLeast(level, 'causal')) return level === 'read-atomic'

  // `PROCESS` edges are the session order, and `CONTINUATION` edges leave auxiliary vertices.
  const components = findStronglyConnectedComponents(dependencies, WR | PROCESS | CONTINUATION)
  const order = sortBy(transactions.operations.keys(), (transaction) => -components[transaction]!)
  const forcedOrders = listCausalOrders(observations, order, { ...budget })
  if (
    forcedOrders !== null &&
    report(
      'causality-violation',
      findConflict(input, dependencies, forcedOrders, 'causality-violation'),
    )
  )
    return true
  if (level !== 'prefix') return level === 'causal' && forcedOrders !== null

  // Snapshot isolation's class of forbidden cycles (`base`), with session order added.
  const requirement = {
    base: 'G-nonadjacent',
    order: PROCESS,
    allowsConcurrentWriters: true,
  } as const
  // The culprits are transactions whose versions alone have no valid order.
  const { status, culprits } = searchVersions(transactions.operations, keys, certain, requirement, {
    ...budget,
  })
  if (status === 'impossible')
    report('prefix-violation', explainPrefixViolation(transactions, culprits))
  return status !== 'unknown'
}

/** Explains why no commit order contains all forced pairs; `null` if one does. */
function findConflict(
  input: CommitOrderInput,
  { vertices, start, target, kind }: DependencyGraph,
  forcedOrders: readonly ForcedOrder[],
  name: VisibilityAnomaly,
): Finding | null {
  const { transactions } = input
  const history = transactions.operations
  const initialValueRead = forcedOrders.find(({ read }) => read.source === NO_TRANSACTION)
  if (initialValueRead !== undefined) return explainInitialRead(input, initialValueRead, name)

  // An anti-dependency says nothing about the commit order at these levels.
  const graph = new DependencyGraphBuilder(history.length)
  // Recreate the waypoints (auxiliary vertices), so that vertex numbers match.
  for (let vertex = history.length; vertex < vertices; vertex++) graph.addWaypoint()
  for (let from = 0; from < vertices; from++)
    for (let edge = start[from]!; edge < start[from + 1]!; edge++)
      if (kind[edge] !== RW) graph.add(from, target[edge]!, kind[edge]!)
  for (const { writer, read } of forcedOrders) graph.add(writer, read.source, WW)

  const { cycles } = findCycles(graph.build(), [0, PROCESS], createPrecedenceTest(history), {
    left: 1_000_000,
  })
  const [shortest] = sortBy(cycles, ({ cycle }) => cycle.length)
  if (shortest === undefined) return null
  return describeCycle(
    transactions,
    name,
    shortest.cycle,
    (from, to, edgeKind, fromName, toName) => {
      const pair =
        edgeKind === WW &&
        forcedOrders.find(({ writer, read }) => writer === from && read.source === to)
      if (!pair) return input.reason(from, to, edgeKind, fromName, toName)
      const key = formatItem(transactions.keys[pair.read.key])
      const reader = `operation ${pair.read.reader}`
      return `both wrote ${key}, and ${reader} read ${toName}'s value although it had seen ${fromName} (${describeChain(input, pair)})`
    },
  )
}

function explainInitialRead(
  input: CommitOrderInput,
  pair: ForcedOrder,
  name: VisibilityAnomaly,
): Finding {
  const { transactions } = input
  const key = formatItem(transactions.keys[pair.read.key])
  return describeFinding(
    transactions,
    [pair.writer, pair.read.reader],
    `${name}: a transaction missed a write of a transaction that it had seen.`,
    `T2 read the initial value of ${key} although it had seen T1 (${describeChain(input, pair)}), which wrote ${key}.`,
  )
}

/** Describes how the writer became visible to the reader. Consecutive session steps are merged. */
function describeChain(
  { observations, transactions }: CommitOrderInput,
  { writer, read }: ForcedOrder,
): string {
  const chain = observations.findChain(writer, read.reader)
  const isSessionStep = (index: number) =>
    observations.previous[chain[index + 1] ?? NO_TRANSACTION] === chain[index]
  const steps: string[] = []
  for (let index = 0; index + 1 < chain.length; index++) {
    const from = chain[index]!
    const isInSession = isSessionStep(index)
    while (isInSession && isSessionStep(index + 1)) index++
    const to = chain[index + 1]!
    const { process } = transactions.operations[to]!
    steps.push(
      isInSession
        ? `process ${process} ran operation ${from} before ${to}`
        : `operation ${to} read from ${from}`,
    )
  }
  return steps.join('; ')
}

function explainPrefixViolation(
  transactions: Transactions,
  culprits: ReadonlySet<number>,
): Finding {
  const members = [...culprits].sort((a, b) => a - b)
  const lines = [
    'prefix-violation: in no commit order does every transaction read from a prefix of that order.',
    ...listTransactions(transactions, members.slice(0, listedTransactionsMax)),
    ...(members.length > listedTransactionsMax
      ? [`… and ${members.length - listedTransactionsMax} more.`]
      : []),
  ]
  return { transactions: members, explanation: lines.join('\n') }
}

/**
 * The read atomic and causal axioms of Biswas and Enea, "On the Complexity of Checking
 * Transactional Consistency" (OOPSLA 2019). Both have one form: if a transaction reads a key from
 * `source`, then every other writer of that key that is visible to the reader commits before
 * `source`.
 *
 * Visibility does not depend on the commit order, so all forced pairs can be listed in one pass.
 * Of the visible writers in one session only the last is listed; session order implies the rest.
 */

/** `writer` must commit before the source of `read`. */
interface ForcedOrder {
  readonly writer: number
  readonly read: ExternalRead
}

/**
 * Lists the pairs forced by read atomic: a transaction sees the transactions that it reads from and
 * the earlier transactions of its session.
 */
function listReadAtomicOrders({
  sessions,
  readsByReader,
  writtenKeys,
}: Observations): ForcedOrder[] {
  const forced: ForcedOrder[] = []
  for (const session of sessions) {
    const lastWriters = new Map<number, number>()
    for (const reader of session) {
      const reads = new Map(readsByReader[reader]!.map((read) => [read.key, read]))
      const force = (writer: number | undefined, read: ExternalRead | undefined) => {
        if (writer !== undefined && read !== undefined && writer !== read.source)
          forced.push({ writer, read })
      }
      for (const source of new Set(readsByReader[reader]!.map((read) => read.source)))
        if (source !== NO_TRANSACTION)
          for (const key of writtenKeys[source]!) force(source, reads.get(key))
      for (const read of reads.values()) force(lastWriters.get(read.key), read)
      for (const key of writtenKeys[reader]!) lastWriters.set(key, reader)
    }
  }
  return forced
}

/**
 * Causal: visibility is the transitive closure of read atomic's. It is computed for one session at
 * a time, as one component of a vector clock, so memory stays linear in any number of sessions.
 * @param order the transactions in an order that is consistent with their observations
 * @returns `null` if the budget runs out
 */
function listCausalOrders(
  observations: Observations,
  order: readonly number[],
  budget: SearchBudget,
): ForcedOrder[] | null {
  const { size: transactionCount, sessions, readsByKey, writtenKeys } = observations
  const predecessors = Array.from({ length: transactionCount }, (_, transaction) =>
    observations.predecessors(transaction),
  )
  const forced: ForcedOrder[] = []
  for (const session of sessions) {
    const writersByKey = new Map<number, number[]>()
    for (const transaction of session)
      for (const key of writtenKeys[transaction]!) {
        appendTo(writersByKey, key, transaction)
      }
    if (writersByKey.size === 0) continue
    budget.left -= transactionCount
    if (budget.left < 0) return null

    // Within a session, transactions are numbered in ascending order.
    const members = new Set(session)
    const lastVisible = new Int32Array(transactionCount).fill(NO_TRANSACTION)
    for (const transaction of order)
      for (const other of predecessors[transaction]!) {
        const visible = members.has(other) ? other : lastVisible[other]!
        if (visible > lastVisible[transaction]!) lastVisible[transaction] = visible
      }

    for (const [key, writers] of writersByKey)
      for (const read of readsByKey[key]!) {
        const writer = findLastAtMost(writers, lastVisible[read.reader]!)
        if (writer === NO_TRANSACTION || writer === read.source) continue
        const isImplied = read.source !== NO_TRANSACTION && writer <= lastVisible[read.source]!
        if (!isImplied) forced.push({ writer, read })
      }
  }
  return forced
}

/** Returns the last of the ascending numbers that does not exceed `limit`, or `NO_TRANSACTION`. */
function findLastAtMost(numbers: readonly number[], limit: number): number {
  return numbers[partitionPoint(numbers, (number) => number <= limit) - 1] ?? NO_TRANSACTION
}
