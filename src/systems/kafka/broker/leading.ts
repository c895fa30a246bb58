import type { Caller, NodeId } from '../../../node/context.ts'
import {
  divergence,
  type Entry,
  endOf,
  endOfEpoch,
  entriesOf,
  type KafkaRecord,
  read,
  type Stamp,
} from '../log/log.ts'
import { appendAll } from '../log/partition-log.ts'
import type { FetchId, Message, Messages } from '../messages.ts'
import { advanceWatermark, expandIsr } from './isr.ts'
import { type Ctx, hosted, isLed, isUnderMinIsr, type KafkaBroker, type Led } from './state.ts'

export function appendBatch(
  at: Led,
  records: readonly KafkaRecord[],
  stamp: Stamp | null,
  kind: Entry['kind'],
  ctx: Ctx,
): Entry[] {
  const entries = entriesOf(at.log, at.replica.metadata.leaderEpoch, records, stamp, kind)
  appendAll(at.log, entries, ctx.options.flushInterval === 0)
  advanceWatermark(at, ctx)
  for (const follower in at.role.followers) answerFollower(at, follower, ctx)
  return entries
}

/** Sends a message when all that the log holds now is committed. */
export function onceCommitted({ log, role }: Led, message: Message, ctx: Ctx, to: Caller = ctx.caller): void {
  if (log.highWatermark === log.endOffset) ctx.replyTo(to, message)
  else role.purgatory.push({ offset: log.endOffset, to, message })
}

export function produce(at: Led, { acks, records, stamp, header }: Messages['produce'], ctx: Ctx): void {
  const { log } = at
  if (acks === 'all' && isUnderMinIsr(at)) {
    ctx.note('a write finds too few replicas in sync')
    ctx.reply({ type: 'refused', error: 'notEnoughReplicas', header })
    return
  }
  const admission = stamp === null ? 'next' : ctx.options.rules.admission(log.producers, stamp)
  if (admission === 'invalidProducerEpoch' || admission === 'outOfOrderSequence') {
    ctx.reply({ type: 'refused', error: admission, header })
    return
  }
  const baseOffset = admission === 'next' ? log.endOffset : admission
  if (admission === 'next') appendBatch(at, records, stamp, 'data', ctx)
  else ctx.note('a batch comes again')
  if (acks === 0) return
  if (acks === 1 || baseOffset + records.length <= log.highWatermark)
    ctx.reply({ type: 'produced', baseOffset, header })
  else onceCommitted(at, { type: 'produced', baseOffset, header }, ctx)
}

/** The partition, if this broker leads it for the follower that asks, which else is refused. */
function ledFor(broker: KafkaBroker, id: FetchId, isFenced: boolean, ctx: Ctx): Led | null {
  const at = hosted(broker, id.partition)
  if (isLed(at)) {
    const { replicas, leaderEpoch } = at.replica.metadata
    if (replicas.includes(ctx.from) && (id.leaderEpoch === leaderEpoch || !isFenced)) return at
  }
  ctx.reply({ type: 'fetchRefused', id })
  return null
}

export function offsetForLeaderEpoch(
  broker: KafkaBroker,
  { id, epoch }: Messages['offsetForLeaderEpoch'],
  ctx: Ctx,
): void {
  const at = ledFor(broker, id, ctx.options.rules.fencesFollowers, ctx)
  if (at !== null) ctx.reply({ type: 'epochEnd', id, end: endOfEpoch(at.log, epoch) })
}

export function replicaFetch(broker: KafkaBroker, { id, end }: Messages['replicaFetch'], ctx: Ctx): void {
  const at = ledFor(broker, id, ctx.options.rules.fencesWatermark, ctx)
  if (at === null) return
  const { log, role } = at
  const { rules, fetchWait } = ctx.options
  const last = role.followers[ctx.from]?.id
  if (last !== undefined && (id.brokerEpoch - last.brokerEpoch || id.serial - last.serial) <= 0) return
  const diverging =
    rules.truncation === 'onFetch' ? divergence(log, end) : end.offset > log.endOffset ? endOf(log) : null
  if (diverging !== null) {
    if (rules.countsDivergingFetch) countFetch(at, id, end.offset, ctx)
    ctx.reply({ type: 'divergingEpoch', id, end: diverging, highWatermark: log.highWatermark })
  } else if (end.offset < log.start.offset)
    ctx.reply({ type: 'logStart', id, start: log.start, epochs: [...log.epochs] })
  else {
    countFetch(at, id, end.offset, ctx)
    role.followers[ctx.from]!.isWaiting = true
    if (end.offset < log.endOffset) answerFollower(at, ctx.from, ctx)
    else ctx.after(fetchWait, 'fetchWait', `${at.partition} ${ctx.from}`)
  }
}

/** A fetch acknowledges all before its offset. */
function countFetch(at: Led, id: FetchId, endOffset: number, ctx: Ctx): void {
  const { log, role } = at
  const { from, steadyNow } = ctx
  const before = role.followers[from]
  let caughtUpAt = before?.id.brokerEpoch === id.brokerEpoch ? before.caughtUpAt : null
  if (endOffset >= log.endOffset) caughtUpAt = steadyNow
  else if (before !== undefined && endOffset >= before.leaderEndOffset) caughtUpAt = before.fetchedAt
  role.followers[from] = {
    id,
    endOffset,
    fetchedAt: steadyNow,
    leaderEndOffset: log.endOffset,
    caughtUpAt,
    isWaiting: false,
  }
  expandIsr(at, from, ctx)
  advanceWatermark(at, ctx)
}

export function answerFollower({ log, role }: Led, follower: NodeId, ctx: Ctx): void {
  const progress = role.followers[follower]
  if (!progress?.isWaiting) return
  progress.isWaiting = false
  ctx.send(follower, {
    type: 'replicaFetched',
    id: progress.id,
    entries: read(log, progress.endOffset, log.endOffset),
    highWatermark: log.highWatermark,
  })
}
