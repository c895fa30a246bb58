/**
 * Every message between Raft servers passes through this table, which compares its term with the
 * server's (§5.1). The handlers behind it never see a stale message.
 *
 * - A stale request is refused, so that its sender learns the current term.
 * - A response of a higher term makes the server a follower. A stale response is dropped.
 *
 * The refusal of a stale request carries the current term, which its receiver may lead by now. It
 * does not echo the request's `round` (the number of the leader's broadcast), so that it cannot be
 * mistaken for a response to one of that leader's heartbeats.
 */

import type { Ctx, Handlers } from './context.ts'
import {
  countPreVote,
  countVote,
  handlePreVote,
  handleRequestVote,
  handleTimeoutNow,
} from './election.ts'
import { handleInstallSnapshot, handleInstallSnapshotResponse } from './install-snapshot.ts'
import { noRound, type Round } from './messages.ts'
import { handleAppendEntries, handleAppendEntriesResponse } from './replication.ts'
import { observeTerm } from './roles.ts'
import type { Leader, RaftServer } from './state.ts'

export const serverMessageHandlers = {
  /** The term of a pre-vote is the one that its sender would start. */
  preVote(server, message, ctx) {
    const term = server.currentTerm
    if (message.term > term) handlePreVote(server, message, ctx)
    else {
      ctx.note('a pre-vote is refused')
      ctx.reply({ type: 'preVoteResponse', term, forTerm: message.term, voteGranted: false })
    }
  },

  preVoteResponse(server, message, ctx) {
    observeTerm(server, message.term, ctx)
    if (message.voteGranted && message.forTerm === server.currentTerm + 1)
      countPreVote(server, ctx.from, ctx)
  },

  requestVote(server, message, ctx) {
    if (message.term >= server.currentTerm) handleRequestVote(server, message, ctx)
    else ctx.reply({ type: 'requestVoteResponse', term: server.currentTerm, voteGranted: false })
  },

  requestVoteResponse(server, message, ctx) {
    observeTerm(server, message.term, ctx)
    if (
      message.voteGranted &&
      ctx.options.rules.isForThisElection(message.term, server.currentTerm)
    )
      countVote(server, ctx.from, ctx)
  },

  timeoutNow(server, message, ctx) {
    const { term, lastLogIndex = Infinity } = message
    if (term === server.currentTerm && server.configurationIndex <= lastLogIndex)
      handleTimeoutNow(server, ctx)
  },

  appendEntries(server, message, ctx) {
    if (message.term >= server.currentTerm) handleAppendEntries(server, message, ctx)
    else
      ctx.reply({
        type: 'appendEntriesResponse',
        term: server.currentTerm,
        success: false,
        prevLogIndex: message.prevLogIndex,
        conflictTerm: null,
        conflictIndex: message.prevLogIndex,
        round: ctx.options.rules.staleRound(message.round),
        sentAt: message.sentAt,
      })
  },

  appendEntriesResponse(server, message, ctx) {
    const leader = getLeaderForResponse(server, message, ctx)
    if (leader !== null) handleAppendEntriesResponse(server, leader, message, ctx)
  },

  installSnapshot(server, message, ctx) {
    if (message.term >= server.currentTerm) handleInstallSnapshot(server, message, ctx)
    else
      ctx.reply({
        type: 'installSnapshotResponse',
        term: server.currentTerm,
        lastIncludedIndex: message.lastIncludedIndex,
        received: 0,
        isInstalled: false,
        round: ctx.options.rules.staleRound(message.round),
        sentAt: message.sentAt,
      })
  },

  installSnapshotResponse(server, message, ctx) {
    const leader = getLeaderForResponse(server, message, ctx)
    if (leader !== null) handleInstallSnapshotResponse(server, leader, message, ctx)
  },
} satisfies Handlers

/**
 * Returns the server's leader state if the response answers a request of its current term, or else
 * `null`. `noRound` marks the refusal of a request from an older term.
 */
function getLeaderForResponse(
  server: RaftServer,
  response: Round & { readonly term: number },
  ctx: Ctx,
): Leader | null {
  observeTerm(server, response.term, ctx)
  const { role } = server
  const isCurrent = response.term === server.currentTerm && response.round !== noRound
  return role.type === 'leader' && isCurrent ? role : null
}
