// The leader's side of a leadership transfer (Ongaro's dissertation, 2014, §3.10). A numbered
// transfer runs, and is answered, only once a committed configuration records it, so that no leader
// runs a late copy of it or of an earlier request.

import type { Ctx } from '../context.ts'
import { getConfigurationAsOf, getCurrentConfiguration, lastIndex } from '../log.ts'
import { type AdministratorResponse, noTakeover, noVote } from '../messages.ts'
import { findProgress, type Leader, type RaftServer } from '../state.ts'
import { isTransferRecorded, isVoter } from './configuration.ts'

/**
 * Sends TimeoutNow once the transfer target has the whole log, and records that in `isAsked`. No
 * new commands are accepted meanwhile.
 */
export function advanceLeadershipTransfer(server: RaftServer, leader: Leader, ctx: Ctx): void {
  const { transfer } = leader
  if (transfer === null || transfer.isAsked || isAwaitingCommit(server, leader)) return
  const { to, id } = transfer
  const lastLogIndex = lastIndex(server)
  if (to === ctx.self) endTransfer(leader, { type: 'leadershipTransferred' }, ctx)
  else if (id && !isVoter(getCurrentConfiguration(server), to)) endTransfer(leader, noVote, ctx)
  else if ((findProgress(leader, to)?.matchIndex ?? 0) >= lastLogIndex) {
    transfer.isAsked = true
    leader.mayUseLease = false
    ctx.send(to, { type: 'timeoutNow', term: server.currentTerm, ...(id && { lastLogIndex }) })
  }
}

function isAwaitingCommit(server: RaftServer, { transfer }: Leader): boolean {
  const id = transfer?.id
  return (
    id !== undefined && !isTransferRecorded(getConfigurationAsOf(server, server.commitIndex), id)
  )
}

/** The target did not take over in time, so the transfer is aborted. */
export function handleTransferTimeout(server: RaftServer, ctx: Ctx): void {
  const { role } = server
  if (role.type !== 'leader' || role.transfer === null) return
  endTransfer(
    role,
    isAwaitingCommit(server, role) ? { type: 'notLeader', leader: null } : noTakeover,
    ctx,
  )
}

function endTransfer(leader: Leader, response: AdministratorResponse, ctx: Ctx): void {
  ctx.replyTo(leader.transfer!.caller, response)
  leader.transfer = null
}
