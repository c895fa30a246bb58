import type { NodeId } from '../../node/context.ts'
import { isMet, requiredAcks } from './consistency.ts'
import { storeHint } from './hints.ts'
import type { Messages, StatementResponse } from './messages.ts'
import { createUpdate, type Row } from './rows.ts'
import {
  type CassandraNode,
  type Ctx,
  endRequest,
  getLayout,
  isUp,
  nodeLocator,
  registerRequest,
  respond,
  type WriteRequest,
} from './state.ts'

/** Coordinates a write: sends it to all replicas and responds once the consistency level is met. */
export function coordinateWrite(
  state: CassandraNode,
  statement: Messages['update'] | Messages['delete'],
  ctx: Ctx,
): void {
  const { key, consistency, timestamp = nextTimestamp(state, ctx) } = statement
  const row: Row =
    statement.type === 'update'
      ? createUpdate(statement.set, timestamp, ctx.now)
      : { deletion: { timestamp, deletedAt: ctx.now }, cells: {} }
  const writing: WriteRequest = {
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
  const name = registerRequest(state, writing)
  ctx.after(ctx.options.timeout, 'timeout', name)
  sendWrite(state, name, writing, ctx)
}

function nextTimestamp(state: CassandraNode, ctx: Ctx): number {
  state.lastTimestamp = Math.max(ctx.now, state.lastTimestamp + 1)
  return state.lastTimestamp
}

/** Sends a write to its replicas under the coordinator's current ring. */
export function sendWrite(
  state: CassandraNode,
  name: string,
  writing: WriteRequest,
  ctx: Ctx,
): void {
  const { key, row, consistency } = writing
  const locate = nodeLocator(ctx)
  const layout = getLayout(state.ring!, ctx)
  const { natural, pending } = layout.replicasOf(key)
  const replicas = [...natural, ...pending]
  const up = replicas.filter((node) => isUp(state, node))
  const down = replicas.filter((node) => !isUp(state, node))
  writing.needs = requiredAcks(consistency, layout.factors, locate(ctx.self).site, pending, locate)
  writing.acknowledgedBy = []
  if (
    writing.caller !== null &&
    !isMet(writing.needs, ctx.options.rules.whoHas(up, down, consistency), locate)
  ) {
    respond(writing.caller, { type: 'unavailable' }, ctx)
    endRequest(state, name, ctx)
    return
  }
  for (const node of down) storeHintOnce(state, writing, node, ctx)
  writing.sentTo = up
  ctx.broadcast({ type: 'mutation', request: name, epoch: state.ring!.epoch, key, row }, up)
  checkWriteProgress(state, name, writing, ctx)
}

function storeHintOnce(state: CassandraNode, writing: WriteRequest, node: NodeId, ctx: Ctx): void {
  if (writing.hintedFor.includes(node)) return
  if (storeHint(state, node, writing.key, writing.row, ctx)) writing.hintedFor.push(node)
}

export function handleWriteAck(
  state: CassandraNode,
  name: string,
  writing: WriteRequest,
  ctx: Ctx,
): void {
  if (writing.acknowledgedBy.includes(ctx.from)) return
  writing.acknowledgedBy.push(ctx.from)
  checkWriteProgress(state, name, writing, ctx)
}

/** Responds when enough replicas have the write, and ends the request when all do. */
function checkWriteProgress(
  state: CassandraNode,
  name: string,
  writing: WriteRequest,
  ctx: Ctx,
): void {
  const { needs, consistency, acknowledgedBy, hintedFor, sentTo } = writing
  const acknowledged = ctx.options.rules.whoHas(acknowledgedBy, hintedFor, consistency)
  if (isMet(needs, acknowledged, nodeLocator(ctx))) respondOnce(writing, { type: 'written' }, ctx)
  if (writing.caller === null && acknowledgedBy.length >= sentTo.length)
    endRequest(state, name, ctx)
}

function respondOnce(writing: WriteRequest, message: StatementResponse, ctx: Ctx): void {
  if (writing.caller !== null) respond(writing.caller, message, ctx)
  writing.caller = null
}

/** Times a write out, storing hints for the replicas that have not acknowledged it. */
export function timeOutWrite(
  state: CassandraNode,
  name: string,
  writing: WriteRequest,
  ctx: Ctx,
): void {
  for (const node of writing.sentTo)
    if (!writing.acknowledgedBy.includes(node)) storeHintOnce(state, writing, node, ctx)
  checkWriteProgress(state, name, writing, ctx)
  respondOnce(writing, { type: 'timedOut' }, ctx)
  endRequest(state, name, ctx)
}
