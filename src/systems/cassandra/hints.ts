import type { NodeId } from '../../node/context.ts'
import type { Messages } from './messages.ts'
import { type CassandraNode, type Ctx, isUp, type WriteRequest } from './state.ts'

/**
 * Stores a write for a replica that missed it, unless the replica has been down longer than the
 * hint window. Returns whether the hint was stored.
 */
export function storeHint(
  state: CassandraNode,
  node: NodeId,
  { key, row, receivedAt }: WriteRequest,
  ctx: Ctx,
): boolean {
  const since = state.gossip.down[node]
  if (!ctx.options.hintedHandoff) return false
  if (since !== undefined && ctx.steadyNow - since > ctx.options.hintWindow) return false
  // A value must expire before any tombstone that followed it is purged, even if the replica took
  // a whole timeout to miss it.
  const hasValue = Object.values(row.cells).some(({ value }) => value !== null)
  const storedAt = hasValue ? receivedAt : ctx.now
  state.hints[`${node}/${++state.hintCount}`] = { node, key, row, storedAt }
  ctx.note('a write is kept as a hint')
  return true
}

/** Sends stored hints to the nodes that are up again. */
export function deliverHints(state: CassandraNode, ctx: Ctx): void {
  const { gcGrace, rules } = ctx.options
  for (const [name, { node, key, row, storedAt }] of Object.entries(state.hints)) {
    // A later tombstone may have been purged by now, so this hint could resurrect deleted data.
    if (ctx.now - storedAt >= gcGrace) delete state.hints[name]
    else if (isUp(state, node))
      ctx.send(node, { type: 'hint', hint: name, key, row: rules.hintFor(row, ctx.now) })
  }
}

export function handleHintAck(
  state: CassandraNode,
  { hint: name }: Messages['hinted'],
  ctx: Ctx,
): void {
  if (state.hints[name] === undefined) return
  delete state.hints[name]
  ctx.note('a hint is delivered')
}
