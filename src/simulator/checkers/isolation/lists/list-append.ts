import { partitionPoint } from '../../../data/collections.ts'
import { assert } from '../../../kernel/errors.ts'
import * as is from '../../../options/checks.ts'
import type { History } from '../../history.ts'
import {
  checkCycles,
  createUncheckableResult,
  type IsolationOptions,
  isolationChecks,
  resolveSettings,
} from '../check.ts'
import { forbids, isAtLeast } from '../consistency-model.ts'
import { type EdgeExplainer, formatItem } from '../explanations.ts'
import type { IsolationResult } from '../findings.ts'
import { DependencyGraphBuilder, RW, WR, WW } from '../graph/dependency-graph.ts'
import { checkVersionOrders } from '../solver/version-search.ts'
import { parseTransactions, type Transactions, WRITE } from '../transaction.ts'
import { NO_TRANSACTION, registerWrites, type WriteRegistry } from '../write-registry.ts'
import { findListAnomalies } from './list-anomalies.ts'
import { inferListVersions, type ListVersions } from './list-versions.ts'

const checkOptions = is.options<IsolationOptions>(isolationChecks)

/**
 * Checks a history of list-append transactions (`Transaction<ListAppend>`) for the anomalies of
 * Adya and Elle. Each element may be appended to a key only once.
 * @throws UsageError if an operation is not such a transaction.
 */
export function checkListAppend(history: History, options: IsolationOptions = {}): IsolationResult {
  const settings = resolveSettings(checkOptions(options, 'checkListAppend()'))
  const transactions = parseTransactions(history, 'append')
  const registry = registerWrites(transactions)
  if (registry.duplicateWrite !== null)
    return createUncheckableResult(history, settings, registry.duplicateWrite)
  const versions = inferListVersions(transactions, registry)
  findListAnomalies(transactions, registry, versions, options.initial, settings.findings)
  const graph = buildListGraph(history.length, registry, versions)
  const explainEdge = createEdgeExplainer(transactions, registry, versions)
  const collectUnread = () =>
    versions.orders.map(({ unread }, key) => ({ key, writers: unread, readers: new Map() }))
  // No read orders the last appends to a list. Under serializability any order without a cycle
  // extends to them, but a level that allows some cycles and no concurrent writers may allow none.
  const { level } = settings
  const needsSearch =
    !forbids(level, 'G2-item') && (forbids(level, 'G-single') || isAtLeast(level, 'update-atomic'))
  return checkCycles(transactions, graph, explainEdge, settings, () =>
    needsSearch
      ? checkVersionOrders(transactions, collectUnread, graph, settings, () => explainEdge)
      : null,
  )
}

/** Builds the graph of ww, wr and rw dependencies. */
function buildListGraph(
  transactionCount: number,
  registry: WriteRegistry,
  { reads, orders }: ListVersions,
): DependencyGraphBuilder {
  const graph = new DependencyGraphBuilder(transactionCount)
  // `writerBefore[i]` is the last writer before element i; `unread` lists the writers whose appends
  // no read shows.
  for (const { elements, writerBefore, unread } of orders) {
    for (const [i, element] of elements.entries()) {
      const writer = registry.writer(element)
      const before = writerBefore[i]!
      if (writer !== NO_TRANSACTION && before !== NO_TRANSACTION && before !== writer)
        graph.add(before, writer, WW)
    }
    const last = writerBefore[elements.length]!
    if (last !== NO_TRANSACTION)
      for (const writer of unread) if (writer !== last) graph.add(last, writer, WW)
  }
  const readersOfLast: Set<number>[] = orders.map(() => new Set())
  for (const read of reads) {
    // `version` counts the elements up to the last one read; `null` if that is not in the order.
    const { transaction, key, version } = read
    const order = orders[key]!
    const writer = findLastWriter(registry, order.writerBefore, read)
    if (writer === transaction) continue
    if (writer !== NO_TRANSACTION) graph.add(writer, transaction, WR)
    if (version === null) continue
    const overwriter = order.writerAfter[version]!
    if (overwriter === NO_TRANSACTION) readersOfLast[key]!.add(transaction)
    else if (overwriter !== transaction) graph.add(transaction, overwriter, RW)
  }
  for (const [key, readers] of readersOfLast.entries()) {
    graph.addAllToOthers([...readers], orders[key]!.unread, RW)
  }
  return graph
}

/** Returns the transaction that appended the last element of a read. */
function findLastWriter(
  registry: WriteRegistry,
  writerBefore: readonly number[],
  { key, list, version }: ListVersions['reads'][number],
): number {
  if (version !== null) return writerBefore[version]!
  const element = registry.find(key, list.at(-1))
  return element === undefined ? NO_TRANSACTION : registry.writer(element)
}

function createEdgeExplainer(
  transactions: Transactions,
  registry: WriteRegistry,
  versions: ListVersions,
): EdgeExplainer {
  const { start, f, key, value, keys } = transactions
  const { orders, reads, indexOf } = versions
  const listReads = (transaction: number) => {
    const first = findFirstReadIndex(reads, transaction)
    let last = first
    while (reads[last]?.transaction === transaction) last++
    return reads.slice(first, last)
  }
  function* listAppends(transaction: number) {
    for (let row = start[transaction]!; row < start[transaction + 1]!; row++) {
      if (f[row] === WRITE)
        yield { key: key[row]!, element: registry.intern(key[row]!, value[row]) }
    }
  }
  return (from, to, kind, fromName, toName) => {
    if (kind === WR) {
      for (const read of listReads(to)) {
        if (findLastWriter(registry, orders[read.key]!.writerBefore, read) !== from) continue
        const seen = orders[read.key]!.elements.slice(0, read.version ?? 0).findLast(
          (element) => registry.writer(element) === from,
        )
        const appended = seen === undefined ? read.list.at(-1) : registry.values[seen]
        return `${toName} read ${formatItem(keys[read.key])} as ${formatItem(read.list)} and so saw ${fromName}'s append of ${formatItem(appended)}`
      }
    }
    for (const append of listAppends(to)) {
      const { elements, writerBefore, writerAfter } = orders[append.key]!
      const position = indexOf(append.element)
      const name = formatItem(keys[append.key])
      const appended = formatItem(registry.values[append.element])
      if (kind === WW) {
        if (writerBefore[position === -1 ? elements.length : position] !== from) continue
        const order = elements.slice(0, position === -1 ? elements.length : position)
        const before = formatItem(
          registry.values[order.findLast((element) => registry.writer(element) === from)!],
        )
        return position === -1
          ? `no read shows ${toName}'s append of ${appended} to ${name}, so it came after ${fromName}'s append of ${before}, which reads do show`
          : `${toName} appended ${appended} to ${name} after ${fromName} had appended ${before}`
      }
      for (const read of listReads(from)) {
        if (read.key !== append.key || read.version === null) continue
        const next = writerAfter[read.version]!
        // Skip unless `to` made the next append after this read or, if reads show none, an unread
        // one.
        if (next === to ? position < read.version : next !== NO_TRANSACTION || position !== -1)
          continue
        return `${fromName} read ${name} as ${formatItem(read.list)} and so missed ${toName}'s append of ${appended}`
      }
    }
    assert(kind === WW, `no data dependency leads from operation ${from} to operation ${to}`)
    return 'they appended to one list in an order that no read shows, and every order has a cycle'
  }
}

/** Returns the index of a transaction's first read. `reads` is sorted by transaction. */
function findFirstReadIndex(reads: ListVersions['reads'], transaction: number): number {
  return partitionPoint(reads, (read) => read.transaction < transaction)
}
