import { resumeGroups } from '../coordinators/groups.ts'
import { loaded } from '../coordinators/state.ts'
import { resumeTransactions } from '../coordinators/transactions.ts'
import { beginEpoch, truncate } from '../log/log.ts'
import { type PartitionLog, partitionLog } from '../log/partition-log.ts'
import type { Messages } from '../messages.ts'
import { applyEntry, type PartitionState } from '../metadata.ts'
import { isInternal } from '../partitions.ts'
import { follow } from './following.ts'
import { adopt, advanceWatermark } from './isr.ts'
import { answerReader } from './reading.ts'
import { type Ctx, type Follower, hosted, isLed, type KafkaBroker, type Leader, type Led } from './state.ts'

/** Registers, until the metadata shows that it has. */
export function heartbeat({ image, incarnation, controller }: KafkaBroker, ctx: Ctx): void {
  const own = image.brokers[ctx.self]
  ctx.send(
    controller,
    own?.incarnation === incarnation
      ? { type: 'brokerHeartbeat', brokerEpoch: own.brokerEpoch }
      : { type: 'registerBroker', incarnation },
  )
  ctx.after(ctx.options.heartbeatInterval, 'heartbeat')
}

export function fetchMetadata({ controller, metadataOffset }: KafkaBroker, ctx: Ctx): void {
  ctx.send(controller, { type: 'metadataFetch', offset: metadataOffset })
  ctx.after(ctx.options.fetchWait + ctx.options.heartbeatInterval, 'metadata')
}

export function tryNextController(broker: KafkaBroker, ctx: Ctx): void {
  const { controllers } = ctx.options
  broker.controller = controllers[(controllers.indexOf(broker.controller) + 1) % controllers.length]!
  fetchMetadata(broker, ctx)
}

export function notController(broker: KafkaBroker, { leader }: Messages['notController'], ctx: Ctx): void {
  if (ctx.from !== broker.controller) return
  if (leader === null) ctx.after(ctx.options.fetchWait, 'metadata')
  else {
    broker.controller = leader
    fetchMetadata(broker, ctx)
  }
}

/** A broker acts on what a fetch comes to, and so may never see the epochs in between. */
export function metadataFetched(
  broker: KafkaBroker,
  { offset, entries }: Messages['metadataFetched'],
  ctx: Ctx,
): void {
  if (offset !== broker.metadataOffset || ctx.from !== broker.controller) return
  broker.metadataOffset += entries.length
  fetchMetadata(broker, ctx)
  if (entries.length === 0) return
  const { image } = broker
  const before = image.brokers[ctx.self]
  let changed = entries.flatMap((entry) => Object.keys(applyEntry(image, entry).partitions))
  const own = image.brokers[ctx.self]
  if (own === undefined ? offset === 0 : own !== before && own.isFenced) heartbeat(broker, ctx)
  if (own?.incarnation === broker.incarnation && own.brokerEpoch !== broker.brokerEpoch) {
    broker.brokerEpoch = own.brokerEpoch
    changed = Object.keys(image.partitions)
  }
  // What stands before its registration was meant for the broker that crashed.
  if (broker.brokerEpoch !== null) for (const partition of new Set(changed)) takeRole(broker, partition, ctx)
}

function takeRole(broker: KafkaBroker, partition: string, ctx: Ctx): void {
  const metadata = broker.image.partitions[partition]!
  const before = hosted(broker, partition)
  if (before?.replica.metadata.leaderEpoch === metadata.leaderEpoch) {
    if (isLed(before)) adopt(before, metadata, ctx)
    else before.replica.metadata = metadata
    return
  }
  if (isLed(before)) resign(before, ctx)
  if (!metadata.replicas.includes(ctx.self)) {
    for (const consumer in before?.replica.readers) answerReader(before, consumer, ctx)
    delete broker.replicas[partition]
    delete broker.logs[partition]
    return
  }
  const log = (broker.logs[partition] ??= partitionLog())
  const role: Leader | Follower =
    metadata.leader === ctx.self
      ? leaderOf(partition, log, metadata, ctx)
      : { type: 'follower', isTruncating: false, serial: 0 }
  const replica = { metadata, role, readers: before?.replica.readers ?? {} }
  broker.replicas[partition] = replica
  if (role.type === 'leader') lead({ broker, partition, log, replica, role }, ctx)
  else
    follow(
      { broker, partition, log, replica, role },
      before?.replica.metadata.leader === metadata.leader,
      ctx,
    )
}

function leaderOf(partition: string, log: PartitionLog, { isr }: PartitionState, ctx: Ctx): Leader {
  const coordinator = isInternal(partition) ? loaded(log.entries) : null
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

function lead(at: Led, ctx: Ctx): void {
  beginEpoch(at.log, at.replica.metadata.leaderEpoch)
  advanceWatermark(at, ctx)
  if (at.role.coordinator === null) return
  if (at.log.endOffset > 0) ctx.note('another coordinator takes over')
  resumeGroups(at, ctx)
  resumeTransactions(at, ctx)
}

function resign({ log, role }: Led, ctx: Ctx): void {
  // An epoch in which nothing was written leaves no trace.
  truncate(log, log.endOffset)
  for (const { to, message } of role.purgatory)
    if ('header' in message)
      ctx.replyTo(to, { type: 'refused', error: 'notLeaderAfterAppend', header: message.header })
  for (const { rebalance } of Object.values(role.coordinator?.groups ?? {}))
    for (const { to, header } of Object.values(rebalance?.parked ?? {}))
      ctx.replyTo(to, { type: 'refused', error: 'notLeader', header })
}
