// The leader's side of a leadership transfer (Ongaro's dissertation, 2014, §3.10).

import type { Ctx } from '../context.ts'
import { lastIndex } from '../log.ts'
import { findProgress, type Leader, type Server } from '../state.ts'

/**
 * Sends TimeoutNow once the transfer target has the whole log, and records that in `isAsked`. No
 * new commands are accepted meanwhile.
 */
export function advanceLeadershipTransfer(server: Server, leader: Leader, ctx: Ctx): void {
  if (leader.transfer === null || leader.transfer.isAsked) return
  const { to } = leader.transfer
  if ((findProgress(leader, to)?.matchIndex ?? 0) < lastIndex(server)) return
  leader.transfer.isAsked = true
  leader.mayUseLease = false
  ctx.send(to, { type: 'timeoutNow', term: server.currentTerm })
}

/** The target did not take over in time, so the transfer is aborted. */
export function handleTransferTimeout({ role }: Server, ctx: Ctx): void {
  if (role.type !== 'leader' || role.transfer === null) return
  ctx.replyTo(role.transfer.caller, {
    type: 'refused',
    reason: 'the target did not take over in time',
  })
  role.transfer = null
}
