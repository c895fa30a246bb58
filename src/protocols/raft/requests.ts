import { equal } from '../../data/equal.ts'
import type { Caller, NodeId } from '../../node/context.ts'
import type { LogRequest } from '../../problems/replicated-log.ts'
import { advanceCommitIndex } from './commitment.ts'
import { isCompleted, isVoter } from './configuration.ts'
import type { Ctx } from './context.ts'
import { currentConfiguration, lastIndex } from './log.ts'
import type { Entry, Messages } from './messages.ts'
import { hasLease } from './reads.ts'
import { appendAndSend, broadcast } from './sending.ts'
import type { Leader, Server } from './state.ts'

/** A client's command, or its wish for a session: the leader appends it and answers when it is applied (§5.3). */
export function command(
  server: Server,
  message: Extract<LogRequest, { type: 'register' | 'command' }>,
  ctx: Ctx,
): void {
  const leader = leading(server, ctx)
  if (leader === null) return
  leader.waiting.push({ index: lastIndex(server) + 1, caller: ctx.caller })
  appendAndSend(server, leader, entryFor(message, server.currentTerm), ctx)
  advanceCommitIndex(server, leader, ctx)
}

function entryFor(message: Extract<LogRequest, { type: 'register' | 'command' }>, term: number): Entry {
  if (message.type === 'register') return { term, type: 'register' }
  // Field by field, as `...` takes longer, and every command comes by here.
  const { type, session, sequence, command } = message
  return { term, type, session, sequence, command }
}

/** A client's read, which takes no place in the log (dissertation §6.4). */
export function query(server: Server, message: Messages['query'], ctx: Ctx): void {
  const leader = leading(server, ctx)
  if (leader === null) return
  // Until the no-op is committed, the leader does not know what is (step 1); the next broadcast confirms it (step 3).
  const readIndex = Math.max(server.commitIndex, leader.noOpIndex)
  leader.reads.push({ caller: ctx.caller, command: message.command, readIndex, round: leader.round + 1 })
  if (ctx.options.reads !== 'lease' || !hasLease(server, leader, ctx)) broadcast(server, leader, ctx)
  advanceCommitIndex(server, leader, ctx)
}

/** Whether a node may be a member: as any server that was there as this one started, or one that has come since. */
function isServer(node: NodeId, ctx: Ctx): boolean {
  if (node === ctx.self || ctx.peers.includes(node)) return true
  if (ctx.nodes.includes(node)) return false
  try {
    ctx.locate(node)
    return true
  } catch {
    // There is none of that name.
    return false
  }
}

/** An administrator's request for other members; answered once the change is committed. */
export function changeMembership(server: Server, message: Messages['changeMembership'], ctx: Ctx): void {
  const leader = leading(server, ctx)
  if (leader === null || isOvertaken(ctx.caller, leader)) return
  const { members, sequence } = message
  const id = sequence === undefined ? undefined : { administrator: ctx.from, sequence }
  if (id !== undefined && isCompleted(currentConfiguration(server), id)) {
    // Until the record is known to be committed, the administrator has to ask again.
    if (server.configurationIndex <= server.commitIndex) ctx.reply({ type: 'membershipChanged' })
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
  const change = { members: [...members], caller: ctx.caller, ...(id && { id }) }
  // A duplicate must not refuse the original, which has the same caller and goes ahead.
  if (leader.change !== null && !equal(leader.change, change))
    ctx.replyTo(leader.change.caller, { type: 'refused', reason: 'another change was asked for' })
  leader.change = change
  advanceCommitIndex(server, leader, ctx)
}

/** Whether a later call of the same sender is pending, which this one must not displace. */
function isOvertaken({ node, call }: Caller, { change }: Leader): boolean {
  return change !== null && change.caller.node === node && change.caller.call > call
}

/** An administrator's wish for another leader (dissertation §3.10). */
export function transferLeadership(server: Server, { to }: Messages['transferLeadership'], ctx: Ctx): void {
  const leader = leading(server, ctx)
  if (leader === null) return
  if (to === ctx.self) {
    ctx.reply({ type: 'leadershipTransferred' })
    return
  }
  if (!isVoter(currentConfiguration(server), to)) {
    ctx.reply({ type: 'refused', reason: 'the target has no vote' })
    return
  }
  leader.transfer = { to, caller: ctx.caller, isAsked: false }
  ctx.after(ctx.options.electionTimeout[1], 'transfer')
  advanceCommitIndex(server, leader, ctx)
}

/** The leader, unless it is about to hand its place over; `null` when the sender was told to ask another server. */
function leading({ role }: Server, ctx: Ctx): Leader | null {
  if (role.type === 'leader' && role.transfer === null) return role
  ctx.reply({ type: 'notLeader', leader: role.type === 'follower' ? role.leader : null })
  return null
}
