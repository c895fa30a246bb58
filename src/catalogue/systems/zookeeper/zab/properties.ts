// The safety and liveness properties of Zab. A check returns `true` or a violation message. `by` is
// the server on which something was first observed.

import { isSameEntry } from '../../../../protocols/problems/replicated-log.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import { alwaysWithMemory } from '../../../../simulator/properties/always-with-memory.ts'
import { type EventuallyOptions, eventually } from '../../../../simulator/properties/eventually.ts'
import { isHealthy, listMissingFollowers } from '../../../../simulator/properties/healthy-nodes.ts'
import type { NodeView, Property } from '../../../../simulator/properties/property.ts'
import { shippedList } from '../../../../simulator/properties/shipped-list.ts'
import { createDeliveryProperty, formatZxid, isEstablished } from './delivery-observer.ts'
import { isSameZxid, logLength, type Transaction, type Zxid, zxidAt } from './history.ts'
import {
  leaderLogCompleteness,
  monotonicRead,
  primaryIntegrity,
  processConsistency,
} from './leader-properties.ts'
import type { ZabServer } from './state.ts'
import { zab } from './zab.ts'

/** Leadership: each epoch has at most one established leader. */
export const leadership = alwaysWithMemory(
  'leadership',
  zab,
  () => ({ leaders: {} as Record<number, NodeId> }),
  ({ leaders }, server, { id }) => {
    if (!isEstablished(server, 'synchronization')) return true
    const first = (leaders[server.currentEpoch] ??= id)
    return first === id || `${first} and ${id} both lead epoch ${server.currentEpoch}`
  },
)

/** Prefix consistency: of any two servers' delivered sequences, one is a prefix of the other. */
export const prefixConsistency = createDeliveryProperty(
  'prefix consistency',
  () => ({ first: [] as { transaction: Transaction; by: NodeId }[] }),
  ({ first }, { transaction, place: position }, _server, { id }) => {
    const known = (first[position] ??= { transaction, by: id })
    return (
      isSameEntry(known.transaction, transaction) ||
      `${id} delivers ${formatZxid(transaction.zxid)} in place ${position + 1}, where ${known.by} delivered ${formatZxid(known.transaction.zxid)}`
    )
  },
  ({ first }, { snapshot }, { id }) => {
    const known = snapshot && first[snapshot.length - 1]
    return (
      !known ||
      isSameZxid(known.transaction.zxid, snapshot.zxid) ||
      `${id} has a snapshot that ends with ${formatZxid(snapshot.zxid)}, where ${known.by} delivered ${formatZxid(known.transaction.zxid)}`
    )
  },
)

/** The records of broadcasts in which a zxid has been used for two transactions. */
const broadcastsWithReusedZxids = new WeakSet<object>()

/** Integrity: every delivered transaction was broadcast by some primary. */
export const integrity = createDeliveryProperty(
  'integrity',
  () => ({
    broadcast: {} as Record<string, Transaction>,
    // By node index: the epoch and history length up to which broadcasts are recorded.
    lengths: {} as Record<number, readonly [number, number]>,
  }),
  ({ broadcast }, { transaction }, server, { id }) => {
    // A leader without followers proposes and delivers in the same step.
    const known = isEstablished(server, 'broadcast')
      ? transaction
      : broadcast[formatZxid(transaction.zxid)]
    return (
      (known !== undefined && isSameEntry(known, transaction)) ||
      `${id} delivers ${formatZxid(transaction.zxid)}, which no leader has broadcast`
    )
  },
  ({ broadcast, lengths }, server, { index }) => {
    if (!isEstablished(server, 'synchronization')) return true
    const { history, purged, currentEpoch } = server
    const [epoch, length] = lengths[index] ?? [0, 0]
    for (const transaction of history.slice(
      epoch === currentEpoch ? Math.max(length - purged.length, 0) : 0,
    )) {
      const zxid = formatZxid(transaction.zxid)
      if (!isSameEntry(broadcast[zxid] ?? transaction, transaction))
        broadcastsWithReusedZxids.add(broadcast)
      broadcast[zxid] = transaction
    }
    lengths[index] = [currentEpoch, logLength(server)]
    return true
  },
  {
    wouldPass: ({ broadcast }, transaction) =>
      isSameEntry(broadcast[formatZxid(transaction.zxid)], transaction),
    isUnchanged: ({ broadcast }) => !broadcastsWithReusedZxids.has(broadcast),
  },
)

/** Agreement: of any two servers, one delivers every transaction that the other delivers. */
export const agreement = createDeliveryProperty(
  'agreement',
  () => ({
    /**
     * `by`: the servers that delivered each zxid. `counts`: deliveries per server. `common`:
     * deliveries shared by each pair.
     */
    by: {} as Record<string, number[]>,
    counts: [] as number[],
    common: {} as Record<string, number>,
  }),
  ({ by, counts, common }, { transaction }, _server, { id, index }) => {
    const others = (by[formatZxid(transaction.zxid)] ??= [])
    if (others.includes(index)) return true
    const getPairKey = (other: number) => `${Math.min(index, other)} ${Math.max(index, other)}`
    for (const other of others) common[getPairKey(other)] = (common[getPairKey(other)] ?? 0) + 1
    // Keep the arrays sorted and dense, so that the model checker recognizes equal states.
    others.push(index)
    others.sort((a, b) => a - b)
    while (counts.length <= index) counts.push(0)
    const count = counts[index]! + 1
    counts[index] = count
    const divergent = counts.findIndex(
      (otherCount, other) =>
        other !== index && (common[getPairKey(other)] ?? 0) < Math.min(otherCount, count),
    )
    return (
      divergent < 0 ||
      `${id} delivers ${formatZxid(transaction.zxid)}, and now it and another server have each delivered a transaction that the other has not`
    )
  },
)

/**
 * Total order: if any server delivers a before b, every server that delivers b delivers a first. By
 * induction, it suffices that b has the same predecessor everywhere.
 */
export const totalOrder = createDeliveryProperty(
  'total order',
  () => ({ before: {} as Record<string, { name: string; by: NodeId }> }),
  ({ before }, { transaction, previous }, _server, { id }) => {
    const name = previous === null ? 'nothing' : formatZxid(previous.zxid)
    const first = (before[formatZxid(transaction.zxid)] ??= { name, by: id })
    return (
      first.name === name ||
      `before ${formatZxid(transaction.zxid)}, ${id} delivers ${name}, and ${first.by} delivered ${first.name}`
    )
  },
)

/**
 * Local primary order: one primary's transactions are delivered in broadcast order, without gaps.
 */
export const localPrimaryOrder = createDeliveryProperty(
  'local primary order',
  () => ({}),
  (_memory, { transaction: { zxid }, previous }, _server, { id }) => {
    const [epoch, counter] = zxid
    return (
      counter === 1 ||
      (previous !== null && isSameZxid(previous.zxid, [epoch, counter - 1])) ||
      `${id} delivers ${formatZxid(zxid)} after ${previous === null ? 'nothing' : formatZxid(previous.zxid)}`
    )
  },
)

/**
 * Global primary order: transactions of an earlier epoch are delivered before those of a later one.
 */
export const globalPrimaryOrder = createDeliveryProperty(
  'global primary order',
  () => ({}),
  (_memory, { transaction, previous }, _server, { id }) =>
    previous === null ||
    previous.zxid[0] <= transaction.zxid[0] ||
    `${id} delivers ${formatZxid(transaction.zxid)} after ${formatZxid(previous.zxid)}`,
)

/**
 * Committed log durability: no server drops a transaction from its history once any server has
 * delivered it.
 */
export const committedLogDurability = createDeliveryProperty(
  'committed log durability',
  // `kept` is, by node index, the length of the committed prefix that its history has contained.
  () => ({ committed: [] as Zxid[], kept: {} as Record<number, number> }),
  ({ committed }, { transaction, place: position }) => {
    committed[position] ??= transaction.zxid
    return true
  },
  ({ committed, kept: retainedLengths }, server, { id, index }) => {
    const hasCommittedAt = (position: number) =>
      position < server.purged.length ||
      (position < logLength(server) &&
        isSameZxid(zxidAt(server, position + 1), committed[position]!))
    let length = retainedLengths[index] ?? 0
    if (length > 0 && !hasCommittedAt(length - 1))
      return `${id} has dropped ${formatZxid(committed[length - 1]!)}, which was delivered`
    while (length < committed.length && hasCommittedAt(length)) length++
    retainedLengths[index] = length
    return true
  },
)

/** The safety properties of Zab, all of which hold at all times. */
export const zabSafety: readonly Property[] = shippedList('zabSafety', [
  leadership,
  prefixConsistency,
  integrity,
  agreement,
  totalOrder,
  localPrimaryOrder,
  globalPrimaryOrder,
  primaryIntegrity,
  leaderLogCompleteness,
  committedLogDurability,
  processConsistency,
  monotonicRead,
])

/**
 * Liveness: once the ensemble has healed, a leader is established and every server catches up with
 * it. `within` is the time allowed for that, in µs. A server joins a leader only after hearing from
 * a majority that follows it. So if that majority needs a server that has lost links for good,
 * others may keep looking, as in ZooKeeper.
 */
export function everyServerIsSynchronized(options: EventuallyOptions = {}): Property {
  return eventually(
    'every server is synchronized',
    zab,
    (_servers, nodes) => {
      const leader = nodes.find(({ state }) => isEstablished(state, 'broadcast'))
      if (leader === undefined) return 'no leader is established'
      const mayKeepLooking = needsUnhealthyFollower(leader, nodes)
      const lagging = listMissingFollowers(
        leader,
        nodes,
        ({ state: { role, lastCommitted } }) =>
          role.type !== 'looking' &&
          role.phase === 'broadcast' &&
          lastCommitted >= leader.state.lastCommitted,
      ).filter(({ state }) => !(mayKeepLooking && state.role.type === 'looking'))
      return (
        lagging.length === 0 ||
        `${lagging.map(({ id }) => id).join(', ')} did not catch up with the leader`
      )
    },
    options,
  )
}

/** Whether a leader has a majority, but none of healthy servers alone. */
function needsUnhealthyFollower(
  leader: NodeView<ZabServer>,
  servers: readonly NodeView<ZabServer>[],
): boolean {
  const ensemble = servers.filter(
    ({ up, state: { role } }) =>
      up && role.type !== 'looking' && role.phase === 'broadcast' && role.vote.leader === leader.id,
  )
  const isMajority = ({ length }: readonly unknown[]) => 2 * length > servers.length
  return isMajority(ensemble) && !isMajority(ensemble.filter(isHealthy))
}
