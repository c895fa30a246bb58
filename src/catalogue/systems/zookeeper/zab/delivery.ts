import { type Applied, applyOnce, evaluateQuery } from '../../../../protocols/problems/sessions.ts'
import type { Ctx } from './context.ts'
import { isAfter, logLength, type Transaction, transactionAt, type Zxid } from './history.ts'
import { isSnapshotDue } from './snapshots.ts'
import type { ZabServer } from './state.ts'

/** Delivers the history up to a zxid. A leader also replies to the waiting clients. */
export function deliver(server: ZabServer, upTo: Zxid, ctx: Ctx): void {
  const { role } = server
  while (server.lastCommitted < logLength(server)) {
    const transaction = transactionAt(server, server.lastCommitted)!
    if (isAfter(transaction.zxid, upTo)) break
    const applied = apply(server, transaction, ctx)
    server.lastCommitted++
    // A waiting client gets its response once `place` transactions are delivered.
    if (role.type === 'leading' && role.waiting[0]?.place === server.lastCommitted)
      ctx.replyTo(role.waiting.shift()!.caller, applied)
  }
  // Snapshot in a separate event, so that properties see each transaction before it is purged.
  if (isSnapshotDue(server, ctx.options.snapCount)) ctx.after(0, 'snapshot')
}

/**
 * Applies a transaction to the state machine. A `broadcast` is left to the node that embeds Zab.
 */
function apply(
  { replica, lastCommitted, role }: ZabServer,
  { value }: Transaction,
  ctx: Ctx,
): Applied {
  const { machine } = ctx.options
  if (value.type === 'broadcast') return { type: 'result', output: null }
  if (value.type !== 'query') return applyOnce(replica, machine, lastCommitted + 1, value)
  // Only the leader's result reaches the client, so reports leave out those of the followers.
  const output =
    role.type === 'leading'
      ? evaluateQuery(replica, machine, value.command)
      : machine.read(replica.machine, value.command)
  return { type: 'result', output }
}
