import type { NodeId } from '../../../node/context.ts'
import { divergence, read } from '../log/log.ts'
import { isAborted } from '../log/producers.ts'
import type { Messages } from '../messages.ts'
import { type Ctx, type Hosted, hosted, isLed, type KafkaBroker, type Led } from './state.ts'

/** Consumers read what is committed, from the leader or from a follower in sync (KIP-392). */
export function fetch(broker: KafkaBroker, request: Messages['fetch'], ctx: Ctx): void {
  const { header, position } = request
  const at = hosted(broker, header.partition)
  if (
    at?.replica.metadata.leaderEpoch !== header.leaderEpoch ||
    !at.replica.metadata.isr.includes(ctx.self)
  ) {
    ctx.reply({ type: 'refused', error: 'notLeader', header })
    return
  }
  const diverging = isLed(at) ? divergence(at.log, position) : null
  if (diverging !== null)
    ctx.reply({ type: 'truncated', offset: Math.min(diverging.offset, position.offset), header })
  else if (position.offset < at.log.start.offset || (isLed(at) && position.offset > at.log.endOffset))
    ctx.reply({ type: 'refused', error: isLed(at) ? 'offsetOutOfRange' : 'notLeader', header })
  else {
    at.replica.readers[ctx.from] = { to: ctx.caller, request }
    if (position.offset < readableEnd(at, request, ctx)) answerReader(at, ctx.from, ctx)
    else ctx.after(ctx.options.fetchWait, 'fetchWait', `${at.partition} ${ctx.from}`)
  }
}

function readableEnd(
  { log }: Hosted,
  { readsCommitted }: Messages['fetch' | 'listOffsets'],
  ctx: Ctx,
): number {
  return readsCommitted
    ? ctx.options.rules.lastStableOffset(log.producers, log.highWatermark)
    : log.highWatermark
}

/** The watermark has moved. */
export function wakeReaders(at: Hosted, ctx: Ctx): void {
  for (const consumer in at.replica.readers) {
    const request = at.replica.readers[consumer]?.request
    if (request !== undefined && request.position.offset < readableEnd(at, request, ctx))
      answerReader(at, consumer, ctx)
  }
}

export function answerReader(at: Hosted, consumer: NodeId, ctx: Ctx): void {
  const { log, replica } = at
  const reader = replica.readers[consumer]
  if (!reader) return
  replica.readers[consumer] = null
  const { header, position, readsCommitted, most } = reader.request
  const entries =
    position.offset < log.start.offset
      ? []
      : read(log, position.offset, readableEnd(at, reader.request, ctx), most)
  const last = entries.at(-1)
  const records = entries
    .filter((entry) => entry.kind === 'data' && !(readsCommitted && isAborted(log.producers, entry)))
    .map(({ offset, key, value, timestamp }) => ({ offset, key, value, timestamp }))
  ctx.replyTo(reader.to, {
    type: 'fetched',
    records,
    next: last === undefined ? position : { epoch: last.epoch, offset: last.offset + 1 },
    changed: replica.metadata.leaderEpoch === header.leaderEpoch ? null : replica.metadata,
    header,
  })
}

/** A new leader does not tell its watermark while that may be behind the old leader's. */
export function listOffsets(at: Led, request: Messages['listOffsets'], ctx: Ctx): void {
  const { log, role } = at
  const { header } = request
  if (log.highWatermark < role.epochStartOffset)
    ctx.reply({ type: 'refused', error: 'offsetNotAvailable', header })
  else
    ctx.reply({
      type: 'offsetRange',
      earliest: log.start.offset,
      latest: readableEnd(at, request, ctx),
      header,
    })
}
