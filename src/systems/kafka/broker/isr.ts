import type { Micros } from '../../../kernel/time.ts'
import type { NodeId } from '../../../node/context.ts'
import { setHighWatermark } from '../log/partition-log.ts'
import type { Messages } from '../messages.ts'
import { isEligible, type PartitionState } from '../metadata.ts'
import { released } from '../purgatory.ts'
import { wakeReaders } from './reading.ts'
import { type Ctx, isUnderMinIsr, type Led } from './state.ts'

/** Commits what all of the maximal ISR have. */
export function advanceWatermark(at: Led, ctx: Ctx): void {
  const { log, role, replica } = at
  if (log.highWatermark === log.endOffset || (isUnderMinIsr(at) && ctx.options.rules.hasEligibleLeaders))
    return
  let reached = log.endOffset
  for (const follower of replica.metadata.replicas)
    if (follower !== ctx.self && (role.maximalIsr.includes(follower) || isAboutToJoin(at, follower, ctx)))
      reached = Math.min(reached, role.followers[follower]?.endOffset ?? 0)
  if (reached <= log.highWatermark) return
  setHighWatermark(log, reached)
  for (const { to, message } of released(role.purgatory, reached)) {
    const isTooFew = message.type === 'produced' && isUnderMinIsr(at)
    ctx.replyTo(
      to,
      isTooFew ? { type: 'refused', error: 'notEnoughReplicasAfterAppend', header: message.header } : message,
    )
  }
  wakeReaders(at, ctx)
}

/** Under steady writes a follower would never reach a watermark that did not wait for it. */
function isAboutToJoin({ broker, role }: Led, follower: NodeId, ctx: Ctx): boolean {
  const progress = role.followers[follower]
  if (progress === undefined || progress.caughtUpAt === null) return false
  return isRecent(progress.caughtUpAt, ctx) && isEligible(broker.image, follower, progress.id.brokerEpoch)
}

const isRecent = (time: Micros, ctx: Ctx) => ctx.steadyNow - time <= ctx.options.replicaLagTime

/** A follower joins once it has all that may be committed. */
export function expandIsr(at: Led, follower: NodeId, ctx: Ctx): void {
  const { broker, log, role } = at
  const { isr } = at.replica.metadata
  if (role.pending !== null || isr.includes(follower)) return
  const { endOffset, id } = role.followers[follower]!
  const needed = Math.max(
    log.highWatermark,
    ctx.options.rules.joinsFromEpochStart ? role.epochStartOffset : 0,
  )
  if (endOffset >= needed && isEligible(broker.image, follower, id.brokerEpoch))
    propose(at, [...isr, follower], { broker: follower, brokerEpoch: id.brokerEpoch }, ctx)
}

export function shrinkIsr(at: Led, ctx: Ctx): void {
  const { log, role } = at
  const { isr } = at.replica.metadata
  const inSync = isr.filter((follower) => {
    const progress = role.followers[follower]
    return (
      follower === ctx.self ||
      progress?.endOffset === log.endOffset ||
      isRecent(progress?.caughtUpAt ?? role.since, ctx)
    )
  })
  if (role.pending === null && inSync.length < isr.length) propose(at, inSync, null, ctx)
  advanceWatermark(at, ctx)
}

function propose(
  at: Led,
  isr: readonly NodeId[],
  joining: Messages['alterPartition']['joining'],
  ctx: Ctx,
): void {
  const { partition, role, replica } = at
  role.pending = {
    type: 'alterPartition',
    partition,
    partitionEpoch: replica.metadata.partitionEpoch,
    isr,
    joining,
  }
  role.maximalIsr = ctx.options.rules.maximalIsr(replica.metadata.isr, isr)
  sendProposal(at, ctx)
}

export function sendProposal({ broker, partition, role }: Led, ctx: Ctx): void {
  if (role.pending === null) return
  ctx.send(broker.controller, role.pending)
  ctx.after(ctx.options.heartbeatInterval, 'alterPartition', partition)
}

/** Any later partition epoch settles what was proposed: it is granted, or never will be. */
export function adopt(at: Led, metadata: PartitionState, ctx: Ctx): void {
  const { replica, role } = at
  if (
    metadata.leaderEpoch !== replica.metadata.leaderEpoch ||
    metadata.partitionEpoch <= replica.metadata.partitionEpoch
  )
    return
  replica.metadata = metadata
  role.pending = null
  role.maximalIsr = metadata.isr
  advanceWatermark(at, ctx)
}
