// A broker's dealings with the controller: it registers, sends heartbeats, applies the metadata log
// to its copy of the cluster state (`image`), and takes the role that this gives it in each
// partition.

import { pickNextServer, resetRotation } from '../../../../protocols/problems/server-rotation.ts'
import { resumeGroups } from '../coordinators/groups.ts'
import { loadCoordinator } from '../coordinators/state.ts'
import { resumeTransactions } from '../coordinators/transactions.ts'
import { beginEpoch, truncate } from '../log/log.ts'
import { createPartitionLog, type PartitionLog } from '../log/partition-log.ts'
import { applyEntry, type PartitionState } from '../metadata.ts'
import { isInternal } from '../partitions.ts'
import { completeConsumerFetch } from './consumer-fetch.ts'
import { becomeFollower } from './follower.ts'
import { adoptPartitionState, advanceWatermark } from './isr.ts'
import {
  type Ctx,
  type Follower,
  getLocalPartition,
  type Handlers,
  isLeader,
  type KafkaBroker,
  type Leader,
  type LeaderPartition,
} from './state.ts'

/** Sends a heartbeat, or a registration until the metadata shows this incarnation. */
export function sendHeartbeat(
  { image, incarnation, controller, failingSince = Infinity }: KafkaBroker,
  ctx: Ctx,
): void {
  const registration = image.brokers[ctx.self]
  // A broker that can send but not receive would otherwise go on leading its partitions.
  const wantsFence = ctx.steadyNow - failingSince >= 2 * ctx.options.sessionTimeout
  ctx.send(
    controller,
    registration?.incarnation === incarnation
      ? {
          type: 'brokerHeartbeat',
          brokerEpoch: registration.brokerEpoch,
          ...(wantsFence && { wantsFence }),
        }
      : { type: 'registerBroker', incarnation },
  )
  ctx.after(ctx.options.heartbeatInterval, 'heartbeat')
}

export function fetchMetadata({ controller, metadataOffset }: KafkaBroker, ctx: Ctx): void {
  ctx.send(controller, { type: 'metadataFetch', offset: metadataOffset })
  ctx.after(ctx.options.fetchWait + ctx.options.heartbeatInterval, 'metadata')
}

export function tryNextController(broker: KafkaBroker, ctx: Ctx): void {
  broker.controller = pickNextServer(broker, ctx.options.controllers, broker.controller, ctx)
  fetchMetadata(broker, ctx)
}

export const metadataHandlers = {
  notController(broker, { leader }, ctx) {
    if (ctx.from !== broker.controller) return
    if (leader === null) ctx.after(ctx.options.fetchWait, 'metadata')
    else {
      broker.controller = leader
      fetchMetadata(broker, ctx)
    }
  },
  /**
   * Applies a batch of metadata. The broker acts only on the resulting state, so it may skip leader
   * epochs.
   */
  metadataFetched(broker, { offset, entries }, ctx) {
    if (offset !== broker.metadataOffset || ctx.from !== broker.controller) return
    broker.metadataOffset += entries.length
    resetRotation(broker)
    fetchMetadata(broker, ctx)
    if (entries.length === 0) return
    const { image } = broker
    const previous = image.brokers[ctx.self]
    let changed = entries.flatMap((entry) => Object.keys(applyEntry(image, entry).partitions))
    const registration = image.brokers[ctx.self]
    if (
      registration === undefined ? offset === 0 : registration !== previous && registration.isFenced
    )
      sendHeartbeat(broker, ctx)
    if (
      registration?.incarnation === broker.incarnation &&
      registration.brokerEpoch !== broker.brokerEpoch
    ) {
      broker.brokerEpoch = registration.brokerEpoch
      changed = Object.keys(image.partitions)
    }
    // Metadata from before this incarnation's registration was meant for the previous incarnation.
    if (broker.brokerEpoch !== null)
      for (const partition of new Set(changed)) applyPartitionMetadata(broker, partition, ctx)
  },
} satisfies Handlers

function applyPartitionMetadata(broker: KafkaBroker, partition: string, ctx: Ctx): void {
  const metadata = broker.image.partitions[partition]!
  const previous = getLocalPartition(broker, partition)
  if (previous?.replica.metadata.leaderEpoch === metadata.leaderEpoch) {
    if (isLeader(previous)) adoptPartitionState(previous, metadata, ctx)
    else previous.replica.metadata = metadata
    return
  }
  if (isLeader(previous)) resign(previous, ctx)
  if (!metadata.replicas.includes(ctx.self)) {
    for (const consumer in previous?.replica.readers) completeConsumerFetch(previous, consumer, ctx)
    delete broker.replicas[partition]
    delete broker.logs[partition]
    return
  }
  const log = (broker.logs[partition] ??= createPartitionLog())
  const role: Leader | Follower =
    metadata.leader === ctx.self
      ? createLeaderRole(partition, log, metadata, ctx)
      : // `serial` is the request number of the outstanding fetch; there is none yet.
        { type: 'follower', isTruncating: false, serial: 0 }
  const replica = { metadata, role, readers: previous?.replica.readers ?? {} }
  broker.replicas[partition] = replica
  if (role.type === 'leader') becomeLeader({ broker, partition, log, replica, role }, ctx)
  else
    becomeFollower(
      { broker, partition, log, replica, role },
      previous?.replica.metadata.leader === metadata.leader,
      ctx,
    )
}

function createLeaderRole(
  partition: string,
  log: PartitionLog,
  { isr }: PartitionState,
  ctx: Ctx,
): Leader {
  const coordinator = isInternal(partition) ? loadCoordinator(log.entries) : null
  return {
    type: 'leader',
    since: ctx.steadyNow,
    epochStartOffset: log.endOffset,
    followers: {},
    maximalIsr: isr,
    pending: null,
    purgatory: [],
    coordinator,
  }
}

function becomeLeader(local: LeaderPartition, ctx: Ctx): void {
  beginEpoch(local.log, local.replica.metadata.leaderEpoch)
  advanceWatermark(local, ctx)
  if (local.role.coordinator === null) return
  if (local.log.endOffset > 0) ctx.note('another coordinator takes over')
  resumeGroups(local, ctx)
  resumeTransactions(local, ctx)
}

/**
 * Gives up leadership and refuses all delayed responses (`purgatory`) and held group requests
 * (`parked`).
 */
function resign({ log, role }: LeaderPartition, ctx: Ctx): void {
  // Removes the epoch from the log's epoch cache if nothing was written in it.
  truncate(log, log.endOffset)
  for (const { to, message } of role.purgatory)
    if ('header' in message)
      ctx.replyTo(to, { type: 'refused', error: 'notLeaderAfterAppend', header: message.header })
  for (const { rebalance } of Object.values(role.coordinator?.groups ?? {}))
    for (const { to, header } of Object.values(rebalance?.parked ?? {}))
      ctx.replyTo(to, { type: 'refused', error: 'notLeader', header })
}
