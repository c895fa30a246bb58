import { ms } from '../../../kernel/time.ts'
import type { NodeId } from '../../../node/context.ts'
import { type Ctx, isQuorum } from './context.ts'
import type { Notification, Vote } from './messages.ts'
import type { Looking, ZabServer } from './state.ts'

const patienceMin = ms(200)
const patienceMax = ms(1_600)

/** Looks for a leader (phase 0), as ZooKeeper's fast leader election does: everybody comes to vote for the most recent history. */
export function look(server: ZabServer, ctx: Ctx): void {
  for (const timer of ['limit', 'ping'] as const) ctx.cancel(timer)
  if (ctx.options.rules.stopsWriting()) server.unwritten = []
  server.electionEpoch++
  const role: Looking = {
    type: 'looking',
    vote: ownVote(server, ctx),
    votes: {},
    settled: {},
    isDeciding: false,
    patience: patienceMin,
    early: [],
  }
  server.role = role
  tellAll(server, role, ctx)
}

export function ownVote(server: ZabServer, ctx: Ctx): Vote {
  return { leader: ctx.self, currentEpoch: server.currentEpoch, lastZxid: ctx.options.rules.lastZxid(server) }
}

export function notificationOf({ electionEpoch, role }: ZabServer): Notification {
  return { type: 'notification', vote: role.vote, electionEpoch, state: role.type }
}

export function tellAll(server: ZabServer, role: Looking, ctx: Ctx): void {
  role.votes[ctx.self] = role.vote
  role.isDeciding = false
  ctx.cancel('decide')
  ctx.broadcast(notificationOf(server))
  ctx.after(role.patience, 'tellAgain')
  count(role, ctx)
}

/** Notifications may be lost, and others may have come since. */
export function tellAgain(server: ZabServer, ctx: Ctx): void {
  const { role } = server
  if (role.type !== 'looking') return
  role.patience = Math.min(2 * role.patience, patienceMax)
  ctx.broadcast(notificationOf(server))
  ctx.after(role.patience, 'tellAgain')
}

export function count(role: Looking, ctx: Ctx): void {
  const { vote, votes } = role
  if (role.isDeciding || !isQuorum(votesFor(vote.leader, votes), ctx)) return
  role.isDeciding = true
  ctx.after(ctx.options.finalizeWait, 'decide')
}

export function votesFor(leader: NodeId, votes: Looking['votes']): number {
  return Object.values(votes).filter((vote) => vote.leader === leader).length
}
