import { appendTo } from '../../../data/collections.ts'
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
import { type EdgeExplainer, formatItem } from '../explanations.ts'
import type { IsolationResult } from '../findings.ts'
import type { Order } from '../graph/cycle-search.ts'
import {
  DependencyGraphBuilder,
  PROCESS,
  REALTIME,
  RW,
  TargetTree,
  WR,
  WW,
} from '../graph/dependency-graph.ts'
import { createPrecedenceTest } from '../graph/session-order.ts'
import { checkVersionOrders } from '../solver/version-search.ts'
import { parseTransactions, type Transactions } from '../transaction.ts'
import { NO_TRANSACTION, registerWrites, type WriteRegistry } from '../write-registry.ts'
import { checkCommitOrder } from './commit-order.ts'
import { collectKeyVersions, Observations, type VersionOrders } from './observations.ts'
import {
  findAmbiguousWrite,
  findRegisterAnomalies,
  inferInitialVersions,
} from './register-anomalies.ts'
import {
  type Assumption,
  groupAccessesByKey,
  type KeyAccess,
  type RealTimeVersions,
  type VersionStep,
} from './register-versions.ts'
import { describeEvidence, orderVersions, type VersionOrder } from './version-order.ts'

/**
 * Assumptions about each individual register. A register read does not reveal earlier versions, so
 * the checker must otherwise search for a version order.
 */
export interface RegisterOptions extends IsolationOptions {
  /**
   * A transaction that reads a key and then writes it installs a later version.
   * @defaultValue false
   */
  readonly writesFollowReads?: boolean
  /**
   * Each key is sequentially consistent. Implies `writesFollowReads`.
   * @defaultValue false
   */
  readonly sequentialKeys?: boolean
  /**
   * Each key is linearizable. Implies `writesFollowReads`.
   * @defaultValue false
   */
  readonly linearizableKeys?: boolean
}

/** Validators for `RegisterOptions`. */
export const registerChecks = {
  ...isolationChecks,
  writesFollowReads: is.boolean(),
  sequentialKeys: is.boolean(),
  linearizableKeys: is.boolean(),
}

const checkOptions = is.options<RegisterOptions>(registerChecks)

/**
 * Checks a history of register transactions (`Transaction<ReadWrite>`) for the anomalies of Adya
 * and Elle. Each value may be written to a key only once, and `null` or its initial value never.
 * @throws UsageError if an operation is not such a transaction.
 */
export function checkReadWriteRegister(
  history: History,
  options: RegisterOptions = {},
): IsolationResult {
  const settings = resolveSettings(checkOptions(options, 'checkReadWriteRegister()'))
  // Writes are micro-operations named 'w', where list histories have 'append'.
  const transactions = parseTransactions(history, 'w')
  const registry = registerWrites(transactions)
  const uncheckableReason =
    registry.duplicateWrite ?? findAmbiguousWrite(transactions, options.initial)
  if (uncheckableReason !== null)
    return createUncheckableResult(history, settings, uncheckableReason)
  const { writesFollowReads, sequentialKeys, linearizableKeys } = options
  const assumptions: Assumption[] = []
  if (writesFollowReads || sequentialKeys || linearizableKeys)
    assumptions.push('writes-follow-reads')
  if (sequentialKeys) assumptions.push('sequential-keys')
  if (linearizableKeys) assumptions.push('linearizable-keys')

  const initialVersions = inferInitialVersions(
    transactions,
    registry,
    options.initial,
    settings.findings,
  )
  const accessesByKey = groupAccessesByKey(transactions, registry)
  findRegisterAnomalies(transactions, registry, initialVersions, settings.findings)
  const { budget, findings } = settings
  const order = orderVersions(
    transactions,
    registry,
    accessesByKey,
    initialVersions,
    assumptions,
    budget,
    findings,
  )
  const versionAccesses = indexVersionAccesses(accessesByKey, registry)
  const graph = buildRegisterGraph(
    history.length,
    accessesByKey,
    initialVersions,
    order,
    versionAccesses,
  )
  const createExplainer = (versionOrder: VersionOrder) =>
    createEdgeExplainer(transactions, registry, accessesByKey, versionOrder)
  const collectVersions = () => collectKeyVersions(history, accessesByKey, versionAccesses.writer)
  const search = () =>
    checkVersionOrders(transactions, collectVersions, graph, settings, (versions, levelOrder) =>
      createExplainer(
        order.withSteps(toVersionSteps(versions, accessesByKey, history, levelOrder)),
      ),
    )
  const checkAxioms = (): boolean => {
    const keys = collectVersions()
    const observations = new Observations(history, accessesByKey, keys, versionAccesses.writer)
    const input = {
      transactions,
      observations,
      keys,
      // The dependencies that hold under every version order, and the explainer of their edges.
      certain: graph,
      reason: createExplainer(order),
    }
    return checkCommitOrder(input, settings.level, budget, findings)
  }
  return checkCycles(transactions, graph, createExplainer(order), settings, search, checkAxioms)
}

/** Converts the solver's version orders to steps: records of why one version precedes the next. */
function toVersionSteps(
  orders: VersionOrders,
  accessesByKey: readonly (readonly KeyAccess[])[],
  history: History,
  order: Order,
): readonly VersionStep[] {
  const precedes = createPrecedenceTest(history)
  return orders.flatMap((writers, key) => {
    const versions = new Map(
      accessesByKey[key]!.map(({ transaction, written }) => [transaction, written!]),
    )
    return writers.slice(1).map((second, i): VersionStep => {
      const first = writers[i]!
      const source =
        order !== 0 && precedes(PROCESS, first, second)
          ? 'session'
          : order === REALTIME && precedes(REALTIME, first, second)
            ? 'real-time'
            : 'search'
      return {
        key,
        before: versions.get(first)!,
        after: versions.get(second)!,
        source,
        // The transactions that are the evidence for this step.
        shownBy: [first, second],
      }
    })
  })
}

/** The writer and the external readers of each version. */
interface VersionAccesses {
  readonly writer: Int32Array
  readonly readers: ReadonlyMap<number, readonly number[]>
}

function indexVersionAccesses(
  accessesByKey: readonly (readonly KeyAccess[])[],
  registry: WriteRegistry,
): VersionAccesses {
  const writer = new Int32Array(registry.values.length).fill(NO_TRANSACTION)
  const readers = new Map<number, number[]>()
  for (const accesses of accessesByKey) {
    for (const { transaction, read, written } of accesses) {
      if (written !== null) writer[written] = transaction
      if (read === null) continue
      appendTo(readers, read, transaction)
    }
  }
  return { writer, readers }
}

function buildRegisterGraph(
  transactionCount: number,
  accessesByKey: readonly (readonly KeyAccess[])[],
  initialVersions: readonly number[],
  order: VersionOrder,
  { writer, readers }: VersionAccesses,
): DependencyGraphBuilder {
  const graph = new DependencyGraphBuilder(transactionCount)
  for (const [key, accesses] of accessesByKey.entries()) {
    const writers: number[] = []
    for (const { transaction, read, written } of accesses) {
      const sourceWriter = read === null ? NO_TRANSACTION : writer[read]!
      if (sourceWriter !== NO_TRANSACTION && sourceWriter !== transaction)
        graph.add(sourceWriter, transaction, WR)
      if (written !== null) writers.push(transaction)
    }
    graph.addAllToOthers(readers.get(initialVersions[key]!) ?? [], writers, RW)
    const versions = order.realTime[key]
    if (versions) addRealTimeVersions(graph, accesses, versions, writer)
  }
  for (const { before, after, source } of order.steps) {
    const next = writer[after]!
    if (next === NO_TRANSACTION || source === 'initial-state') continue
    const previous = writer[before]!
    if (previous !== NO_TRANSACTION && previous !== next) graph.add(previous, next, WW)
    for (const reader of readers.get(before) ?? []) if (reader !== next) graph.add(reader, next, RW)
  }
  return graph
}

/**
 * Makes a version's writer and readers precede the writers of all later versions, except
 * themselves.
 */
function addRealTimeVersions(
  graph: DependencyGraphBuilder,
  accesses: readonly KeyAccess[],
  versions: RealTimeVersions,
  writer: Int32Array,
): void {
  // `latestFirst` lists the versions by descending invocation time, and a version precedes the
  // first `countAfter(version)` of them. `writerCounts[n]` is how many of the first n have a
  // writer.
  const writerCounts = [0]
  const indexByVersion = new Map<number, number>()
  const writers: number[] = []
  for (const version of versions.latestFirst) {
    if (writer[version] !== NO_TRANSACTION) {
      indexByVersion.set(version, writers.length)
      writers.push(writer[version]!)
    }
    writerCounts.push(writers.length)
  }
  const targets = new TargetTree(graph, writers)
  for (const { transaction, read, written: ownVersion } of accesses) {
    const ownIndex = ownVersion === null ? undefined : indexByVersion.get(ownVersion)
    if (ownVersion !== null) {
      targets.addToPrefix(
        writerCounts[versions.countAfter(ownVersion)]!,
        transaction,
        WW,
        ownIndex === undefined ? [] : [ownIndex],
      )
    }
    if (read === null) continue
    const except = [indexByVersion.get(read), ownIndex]
      .filter((index) => index !== undefined)
      .sort((a, b) => a - b)
    targets.addToPrefix(writerCounts[versions.countAfter(read)]!, transaction, RW, except)
  }
}

function createEdgeExplainer(
  transactions: Transactions,
  registry: WriteRegistry,
  accessesByKey: readonly (readonly KeyAccess[])[],
  order: VersionOrder,
): EdgeExplainer {
  const byTransaction = new Map<number, KeyAccess[]>()
  const listAccesses = (transaction: number): readonly KeyAccess[] => {
    if (byTransaction.size === 0) {
      for (const access of accessesByKey.flat()) {
        appendTo(byTransaction, access.transaction, access)
      }
    }
    return byTransaction.get(transaction) ?? []
  }
  return (from, to, kind, fromName, toName) => {
    const formatName = (transaction: number) =>
      transaction === from ? fromName : transaction === to ? toName : `operation ${transaction}`
    for (const fromAccess of listAccesses(from)) {
      for (const toAccess of listAccesses(to)) {
        if (fromAccess.key !== toAccess.key) continue
        const name = formatItem(transactions.keys[fromAccess.key])
        const formatVersion = (version: number | null) =>
          formatItem(version === null ? null : registry.values[version])
        if (kind === WR) {
          if (fromAccess.written === null || fromAccess.written !== toAccess.read) continue
          return `${toName} read ${name} = ${formatVersion(toAccess.read)}, which ${fromName} wrote`
        }
        const before = kind === WW ? fromAccess.written : fromAccess.read
        if (before === null || toAccess.written === null) continue
        const step = order.step(fromAccess.key, before, toAccess.written)
        if (step === undefined) continue
        const verb = kind === WW ? 'wrote' : 'read'
        return `${fromName} ${verb} ${name} = ${formatVersion(before)} and ${toName} wrote ${formatVersion(toAccess.written)}, which came later: ${describeEvidence(step, transactions.operations, formatName)}`
      }
    }
    assert(false, `no data dependency leads from operation ${from} to operation ${to}`)
  }
}
