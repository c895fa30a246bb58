import type { NodeId } from '../../../node/context.ts'
import { configurationOf, reachedByMajority } from '../../../protocols/raft/configuration.ts'
import { append, commonEnd, divergence, endOf, entriesOf, type Position, read, truncate } from '../log/log.ts'
import type { Message, Messages } from '../messages.ts'
import { applyEntry, type Image } from '../metadata.ts'
import { released } from '../purgatory.ts'
import type { Active, Ctx, KafkaController } from './state.ts'

/** Appends changes of the metadata that take effect together. */
export function record(state: KafkaController, active: Active, delta: Image, ctx: Ctx): void {
  const entry = entriesOf(state.log, state.epoch, [{ key: null, value: delta, timestamp: ctx.now }])[0]!
  append(state.log, entry)
  applyEntry(active.image, entry)
  for (const voter in active.voters) answerFetch(state, active, voter, ctx)
  commit(state, active, ctx)
}

export function replyOnceCommitted(
  { log, highWatermark }: KafkaController,
  { purgatory }: Active,
  message: Message,
  ctx: Ctx,
): void {
  if (highWatermark >= log.endOffset) ctx.reply(message)
  else purgatory.push({ offset: log.endOffset, to: ctx.caller, message })
}

/** As in Raft: what a majority has, once that includes an entry of the leader's epoch. */
function commit(state: KafkaController, active: Active, ctx: Ctx): void {
  if (state.highWatermark === state.log.endOffset) return
  const reached = reachedByMajority(
    configurationOf(ctx.options.controllers),
    (voter) => (active.voters[voter] ?? state.log).endOffset,
  )
  if (reached <= Math.max(active.epochStartOffset, state.highWatermark)) return
  state.highWatermark = reached
  for (const { to, message } of released(active.purgatory, reached)) ctx.replyTo(to, message)
  for (const broker in active.observers) answerFetch(state, active, broker, ctx)
}

export function serveVoter(
  state: KafkaController,
  active: Active,
  { serial, end }: Messages['quorumFetch'],
  ctx: Ctx,
): void {
  const voter = active.voters[ctx.from]!
  const diverging = divergence(state.log, end)
  if (diverging === null && end.offset < voter.endOffset) return
  voter.fetchedAt = ctx.steadyNow
  voter.waiting = serial
  if (diverging === null) {
    voter.endOffset = end.offset
    commit(state, active, ctx)
  }
  if (diverging !== null || end.offset < state.log.endOffset)
    answerFetch(state, active, ctx.from, ctx, diverging)
  else ctx.after(ctx.options.fetchWait, 'fetchWait', ctx.from)
}

export function serveObserver(
  state: KafkaController,
  active: Active,
  { offset }: Messages['metadataFetch'],
  ctx: Ctx,
): void {
  active.observers[ctx.from] = offset
  if (offset < state.highWatermark) answerFetch(state, active, ctx.from, ctx)
  else ctx.after(ctx.options.fetchWait, 'fetchWait', ctx.from)
}

/** Answers the fetch of a voter or a broker, if one waits. */
export function answerFetch(
  { log, epoch, highWatermark }: KafkaController,
  { voters, observers }: Active,
  node: NodeId,
  ctx: Ctx,
  diverging: Position | null = null,
): void {
  const voter = voters[node]
  const offset = observers[node] ?? null
  if (offset !== null) {
    observers[node] = null
    ctx.send(node, { type: 'metadataFetched', offset, entries: read(log, offset, highWatermark) })
  } else if (voter !== undefined && voter.waiting !== null) {
    const entries = diverging === null ? read(log, voter.endOffset, log.endOffset) : []
    ctx.send(node, { type: 'quorumFetched', epoch, serial: voter.waiting, diverging, entries, highWatermark })
    voter.waiting = null
  }
}

export function fetch({ role, epoch, log }: KafkaController, ctx: Ctx): void {
  if (role.type !== 'follower') return
  ctx.send(role.leader, { type: 'quorumFetch', epoch, serial: ++role.serial, end: endOf(log) })
  ctx.after(ctx.options.fetchWait + Math.ceil(ctx.options.electionTimeout / 2), 'fetch')
}

export function fetched(
  state: KafkaController,
  { epoch, serial, diverging, entries, highWatermark }: Messages['quorumFetched'],
  ctx: Ctx,
): void {
  const { role, log } = state
  if (role.type !== 'follower' || epoch !== state.epoch || serial !== role.serial) return
  for (const entry of entries) append(log, entry)
  if (diverging !== null) truncate(log, commonEnd(log, diverging))
  else state.highWatermark = Math.max(state.highWatermark, Math.min(highWatermark, log.endOffset))
  ctx.after(fetchTimeout(ctx), 'election')
  fetch(state, ctx)
}

/** After how long without an answer a follower stands for election. */
export const fetchTimeout = ({ options }: Ctx): number => 2 * options.electionTimeout
