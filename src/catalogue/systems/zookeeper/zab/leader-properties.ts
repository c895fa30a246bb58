// Zab's properties about leaders' histories, named as in its TLA+ specification.

import type { NodeId } from '../../../../simulator/node/context.ts'
import { alwaysWithMemory } from '../../../../simulator/properties/always-with-memory.ts'
import type { Property } from '../../../../simulator/properties/property.ts'
import { createDeliveryProperty, formatZxid, isEstablished } from './delivery-observer.ts'
import { isSameZxid, logLength, type Zxid, zxidAt } from './history.ts'
import type { ZabServer } from './state.ts'
import { zab } from './zab.ts'

/** A leader's zxids, starting at the first index that it had not purged when it began to lead. */
interface LeaderHistory {
  readonly id: NodeId
  /** The position of `zxids[0]` in the history. */
  readonly from: number
  readonly zxids: Zxid[]
}

function createLeaderHistory(id: NodeId, { purged }: ZabServer): LeaderHistory {
  return { id, from: purged.length, zxids: [] }
}

function extendHistory({ from, zxids }: LeaderHistory, server: ZabServer, length: number): void {
  while (from + zxids.length < length) zxids.push(zxidAt(server, from + zxids.length + 1))
}

/**
 * Purged entries count as matching: they were delivered, and the delivery properties check them.
 */
function hasZxidAt({ from, zxids }: LeaderHistory, position: number, zxid: Zxid): boolean {
  return (
    position < from || (position - from < zxids.length && isSameZxid(zxids[position - from]!, zxid))
  )
}

interface DeliveryRecord {
  /** By position: the first delivered zxid, and the epoch of the server that delivered it. */
  readonly delivered: { readonly zxid: Zxid; readonly epoch: number }[]
  /** By epoch: the leader's history when it reached the checked phase. */
  readonly leaders: (LeaderHistory | null)[]
}

/**
 * Builds a property: a leader that reaches `phase` has every transaction delivered in an earlier
 * epoch.
 */
function createLeaderCompletenessProperty(
  name: string,
  phase: 'synchronization' | 'broadcast',
  /** Returns the epoch that a delivery belongs to. */
  getDeliveryEpoch: (delivered: DeliveryRecord['delivered'][number]) => number,
  /** Returns the length of the leader's history that is checked. */
  getRelevantLength: (server: ZabServer) => number,
): Property {
  const checkContains = (leader: LeaderHistory, epoch: number, position: number, zxid: Zxid) =>
    hasZxidAt(leader, position, zxid)
      ? null
      : `${leader.id} leads epoch ${epoch} without ${formatZxid(zxid)}, which was delivered`
  return createDeliveryProperty<DeliveryRecord>(
    name,
    () => ({ delivered: [], leaders: [] }),
    ({ delivered, leaders }, { transaction: { zxid }, place: position }, { currentEpoch }) => {
      if (delivered[position] !== undefined) return true
      const delivery = { zxid, epoch: currentEpoch }
      delivered[position] = delivery
      for (let epoch = leaders.length - 1; epoch > getDeliveryEpoch(delivery); epoch--) {
        const leader = leaders[epoch]
        const violation = leader ? checkContains(leader, epoch, position, zxid) : null
        if (violation !== null) return violation
      }
      return true
    },
    ({ delivered, leaders }, server, { id }) => {
      const { currentEpoch } = server
      if (!isEstablished(server, phase) || leaders[currentEpoch]) return true
      const leader = createLeaderHistory(id, server)
      extendHistory(leader, server, getRelevantLength(server))
      while (leaders.length < currentEpoch) leaders.push(null)
      leaders[currentEpoch] = leader
      for (let position = leader.from; position < delivered.length; position++) {
        const delivery = delivered[position]!
        const violation =
          getDeliveryEpoch(delivery) < currentEpoch
            ? checkContains(leader, currentEpoch, position, delivery.zxid)
            : null
        if (violation !== null) return violation
      }
      return true
    },
  )
}

/**
 * Primary integrity: before a primary broadcasts, it has delivered every transaction of earlier
 * epochs that any server ever delivers.
 */
export const primaryIntegrity = createLeaderCompletenessProperty(
  'primary integrity',
  'broadcast',
  ({ zxid }) => zxid[0],
  ({ lastCommitted }) => lastCommitted,
)

/**
 * Leader log completeness: a transaction delivered in one epoch is in the history of every later
 * leader.
 */
export const leaderLogCompleteness = createLeaderCompletenessProperty(
  'leader log completeness',
  'synchronization',
  ({ epoch }) => epoch,
  logLength,
)

/**
 * Process consistency: the history of a follower that has received NEWLEADER is a prefix of its
 * leader's.
 */
export const processConsistency = alwaysWithMemory(
  'process consistency',
  zab,
  // `compared` is the history length already checked, by node index.
  () => ({ leaders: {} as Record<number, LeaderHistory>, compared: {} as Record<number, number> }),
  ({ leaders, compared }, server, { id, index }) => {
    const { role, currentEpoch, acceptedEpoch, purged } = server
    const length = logLength(server)
    if (isEstablished(server, 'synchronization')) {
      leaders[currentEpoch] ??= createLeaderHistory(id, server)
      extendHistory(leaders[currentEpoch], server, length)
    }
    const leader =
      role.type === 'following' && currentEpoch === acceptedEpoch
        ? leaders[currentEpoch]
        : undefined
    const from = Math.max(compared[index] ?? 0, purged.length)
    compared[index] = leader === undefined ? 0 : length
    if (leader === undefined) return true
    for (let position = from; position < length; position++) {
      const zxid = zxidAt(server, position + 1)
      if (!hasZxidAt(leader, position, zxid))
        return `${id} has ${formatZxid(zxid)} in place ${position + 1}, and its leader ${leader.id} has not`
    }
    return true
  },
)

/**
 * Monotonic read: the latest leader's committed history only grows, including across leader
 * changes.
 */
export const monotonicRead = alwaysWithMemory(
  'monotonic read',
  zab,
  // `shown` is the committed history of the latest leader.
  () => ({ epoch: 0, shown: { id: '', from: 0, zxids: [] } as LeaderHistory }),
  (memory, server, { id }) => {
    const { currentEpoch, lastCommitted } = server
    if (!isEstablished(server, 'broadcast') || currentEpoch < memory.epoch) return true
    const { id: previousLeader, from, zxids } = memory.shown
    if (lastCommitted < from + zxids.length)
      return `${id} shows ${lastCommitted} of the ${from + zxids.length} transactions that ${previousLeader} has shown`
    const isNew = currentEpoch > memory.epoch
    if (isNew)
      Object.assign(memory, { epoch: currentEpoch, shown: createLeaderHistory(id, server) })
    extendHistory(memory.shown, server, lastCommitted)
    const missingZxid = isNew
      ? zxids.find((zxid, index) => !hasZxidAt(memory.shown, from + index, zxid))
      : undefined
    return (
      missingZxid === undefined ||
      `${id} does not show ${formatZxid(missingZxid)}, which ${previousLeader} has shown`
    )
  },
)
