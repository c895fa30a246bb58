// A Raft leader's handling of client and administrator requests. Sections cite Ongaro & Ousterhout
// (2014), and "dissertation" Ongaro (2014).

import type { Caller, NodeId } from '../../simulator/node/context.ts'
import type { SameKindCheck } from '../../simulator/node/parts/part-context.ts'
import type { WriteRequest } from '../problems/replicated-log.ts'
import { advanceCommitIndex } from './commitment.ts'
import { type Ctx, type Handlers, readClock } from './context.ts'
import { getCurrentConfiguration, lastIndex } from './log.ts'
import { findRecordedResponse, isTransferRecorded, isVoter } from './membership/configuration.ts'
import { beginChange, checkPendingChange } from './membership/membership.ts'
import { type Entry, noVote } from './messages.ts'
import { hasLease } from './reads.ts'
import { appendAndSend, broadcastEntries } from './sending.ts'
import type { Leader, RaftServer } from './state.ts'

/**
 * Appends a client's command or session registration. The client gets a response when it is applied
 * (§5.3).
 */
export function handleCommand(server: RaftServer, message: WriteRequest, ctx: Ctx): void {
  const leader = getLeaderOrRedirect(server, ctx)
  if (leader === null) return
  leader.waiting.push({ index: lastIndex(server) + 1, caller: ctx.caller })
  appendAndSend(server, leader, toEntry(message, server.currentTerm), ctx)
  advanceCommitIndex(server, leader, ctx)
}

function toEntry(message: WriteRequest, term: number): Entry {
  if (message.type === 'register') return { term, type: 'register' }
  // Hot path: copying field by field is faster than a spread.
  const { type, session, sequence, command } = message
  return { term, type, session, sequence, command }
}

export const requestHandlers = {
  /** Queues a read, which bypasses the log (dissertation §6.4). */
  query(server, message, ctx) {
    const leader = getLeaderOrRedirect(server, ctx)
    if (leader === null) return
    // The commit index is not known to be current until the no-op commits (step 1). The next
    // broadcast confirms leadership (step 3).
    const readIndex = Math.max(server.commitIndex, leader.noOpIndex)
    leader.reads.push({
      caller: ctx.caller,
      command: message.command,
      readIndex,
      round: leader.round + 1,
    })
    if (ctx.options.reads !== 'lease' || !hasLease(server, leader, ctx, readClock(ctx)))
      broadcastEntries(server, leader, ctx)
    advanceCommitIndex(server, leader, ctx)
  },
  /** Starts a membership change. The administrator gets a response once it is committed. */
  changeMembership(server, message, ctx) {
    const leader = getLeaderOrRedirect(server, ctx)
    if (leader === null || isSuperseded(ctx.caller, leader)) return
    const { members, sequence } = message
    const id = sequence === undefined ? undefined : { administrator: ctx.from, sequence }
    const recorded = id && findRecordedResponse(getCurrentConfiguration(server), id)
    if (recorded !== undefined) {
      // Respond only once the configuration that records the change is committed. Until then, the
      // administrator retries.
      if (server.configurationIndex <= server.commitIndex) ctx.reply(recorded)
      return
    }
    if (ctx.options.quorums !== undefined) {
      ctx.reply({ type: 'refused', reason: 'the quorums name the members, and stay as they are' })
      return
    }
    if (members.length === 0 || !members.every((member) => isServer(member, ctx))) {
      ctx.reply({ type: 'refused', reason: 'members must be servers, one at least' })
      return
    }
    if (new Set(members).size < members.length) {
      ctx.reply({ type: 'refused', reason: 'members must be distinct' })
      return
    }
    beginChange(leader, [...members], id, ctx)
    advanceCommitIndex(server, leader, ctx)
  },
  /** Starts a leadership transfer (dissertation §3.10). */
  transferLeadership(server, { to, sequence }, ctx) {
    const leader = getLeaderOrRedirect(server, ctx)
    if (leader === null) return
    const { caller } = ctx
    const configuration = getCurrentConfiguration(server)
    const id =
      sequence === undefined ? null : { administrator: ctx.from, sequence, call: caller.call }
    if (id && isTransferRecorded(configuration, id)) {
      // The recorded attempt has its own response. A restarted administrator repeats older requests.
      if (isTransferRecorded(configuration, { ...id, call: Infinity }))
        ctx.reply({ type: 'refused', reason: 'a later request has run' })
    } else if (!id && to === ctx.self) {
      // Confirmed like a read, because this server may have been deposed without knowing it.
      const round = leader.round + 1
      leader.reads.push({ caller, command: null, isTransfer: true, readIndex: 0, round })
    } else if (!id && !isVoter(configuration, to)) ctx.reply(noVote)
    else {
      leader.transfer = { to, caller, isAsked: false, ...(id && { id }) }
      ctx.after(ctx.options.electionTimeout[1], 'transfer')
    }
    advanceCommitIndex(server, leader, ctx)
  },
} satisfies Handlers

/** Whether a node may become a member: a Raft server, which may have been added since startup. */
function isServer(node: NodeId, ctx: Ctx): boolean {
  return (ctx as Ctx & SameKindCheck).isDeclaredWithSameKind(node)
}

export function handleChangeTimeout(server: RaftServer, ctx: Ctx): void {
  const { role } = server
  if (role.type !== 'leader') return
  checkPendingChange(server, role, ctx)
  advanceCommitIndex(server, role, ctx)
}

/**
 * Whether a newer request of the same sender is pending, which this one must not displace. `call`
 * numbers a sender's RPCs.
 */
function isSuperseded({ node, call }: Caller, { change }: Leader): boolean {
  return change !== null && change.caller.node === node && change.caller.call > call
}

/**
 * Returns the leader state. If the server is not the leader or is transferring leadership, replies
 * `notLeader` and returns `null`.
 */
function getLeaderOrRedirect({ role }: RaftServer, ctx: Ctx): Leader | null {
  if (role.type === 'leader' && role.transfer === null) return role
  ctx.reply({ type: 'notLeader', leader: role.type === 'follower' ? role.leader : null })
  return null
}
