import type { NodeId } from '../../node/context.ts'
import { isMet, needsOf } from './consistency.ts'
import { hint } from './hints.ts'
import type { Answer, Messages } from './messages.ts'
import { type Row, updateOf } from './rows.ts'
import {
  answer,
  type CassandraNode,
  type Ctx,
  endRequest,
  isUp,
  layoutOf,
  newRequest,
  placesOf,
  type Writing,
} from './state.ts'

/** Any node coordinates any write: it goes to all replicas, and returns when as many have it as its consistency level says. */
export function coordinateWrite(
  state: CassandraNode,
  statement: Messages['update'] | Messages['delete'],
  ctx: Ctx,
): void {
  const { key, consistency, timestamp = nextTimestamp(state, ctx) } = statement
  const row: Row =
    statement.type === 'update'
      ? updateOf(statement.set, timestamp, ctx.now)
      : { deletion: { timestamp, deletedAt: ctx.now }, cells: {} }
  const writing: Writing = {
    type: 'write',
    key,
    row,
    consistency,
    caller: ctx.caller,
    needs: [],
    sentTo: [],
    acknowledgedBy: [],
    hintedFor: [],
  }
  const name = newRequest(state, writing)
  ctx.after(ctx.options.timeout, 'timeout', name)
  sendWrite(state, name, writing, ctx)
}

function nextTimestamp(state: CassandraNode, ctx: Ctx): number {
  state.lastTimestamp = Math.max(ctx.now, state.lastTimestamp + 1)
  return state.lastTimestamp
}

/** Sends a write to its replicas, by the ring that the coordinator knows now. */
export function sendWrite(state: CassandraNode, name: string, writing: Writing, ctx: Ctx): void {
  const { key, row, consistency } = writing
  const placeOf = placesOf(ctx)
  const layout = layoutOf(state.ring!, ctx)
  const { natural, pending } = layout.replicasOf(key)
  const replicas = [...natural, ...pending]
  const up = replicas.filter((node) => isUp(state, node))
  const down = replicas.filter((node) => !isUp(state, node))
  writing.needs = needsOf(consistency, layout.factors, placeOf(ctx.self).site, pending, placeOf)
  writing.acknowledgedBy = []
  if (
    writing.caller !== null &&
    !isMet(writing.needs, ctx.options.rules.whoHas(up, down, consistency), placeOf)
  ) {
    answer(writing.caller, { type: 'unavailable' }, ctx)
    endRequest(state, name, ctx)
    return
  }
  for (const node of down) keepHint(state, writing, node, ctx)
  writing.sentTo = up
  ctx.broadcast({ type: 'mutation', request: name, epoch: state.ring!.epoch, key, row }, up)
  settle(state, name, writing, ctx)
}

function keepHint(state: CassandraNode, writing: Writing, node: NodeId, ctx: Ctx): void {
  if (writing.hintedFor.includes(node)) return
  if (hint(state, node, writing.key, writing.row, ctx)) writing.hintedFor.push(node)
}

export function writeAcknowledged(state: CassandraNode, name: string, writing: Writing, ctx: Ctx): void {
  if (writing.acknowledgedBy.includes(ctx.from)) return
  writing.acknowledgedBy.push(ctx.from)
  settle(state, name, writing, ctx)
}

/** Answers when enough replicas have the write, and forgets it when all of them do. */
function settle(state: CassandraNode, name: string, writing: Writing, ctx: Ctx): void {
  const { needs, consistency, acknowledgedBy, hintedFor, sentTo } = writing
  const having = ctx.options.rules.whoHas(acknowledgedBy, hintedFor, consistency)
  if (isMet(needs, having, placesOf(ctx))) answerWrite(writing, { type: 'written' }, ctx)
  if (writing.caller === null && acknowledgedBy.length >= sentTo.length) endRequest(state, name, ctx)
}

function answerWrite(writing: Writing, message: Answer, ctx: Ctx): void {
  if (writing.caller !== null) answer(writing.caller, message, ctx)
  writing.caller = null
}

/** Who has not answered in time gets a hint. */
export function giveUpWrite(state: CassandraNode, name: string, writing: Writing, ctx: Ctx): void {
  for (const node of writing.sentTo)
    if (!writing.acknowledgedBy.includes(node)) keepHint(state, writing, node, ctx)
  settle(state, name, writing, ctx)
  answerWrite(writing, { type: 'timedOut' }, ctx)
  endRequest(state, name, ctx)
}
