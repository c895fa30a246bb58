import {
  type Configuration,
  isCompleted,
  isMadeOf,
  isVoter,
  markCompleted,
  nextConfiguration,
} from './configuration.ts'
import type { Ctx } from './context.ts'
import { currentConfiguration, lastIndex } from './log.ts'
import { becomeFollower } from './roles.ts'
import { appendAndSend } from './sending.ts'
import { type Leader, type PendingChange, progressOf, type Server } from './state.ts'

/**
 * Takes the next step of a membership change once the last one is committed, and says whether it appended an entry.
 * A leader also completes a joint configuration that another began (§6).
 */
export function membershipMoves(server: Server, leader: Leader, ctx: Ctx): boolean {
  const { rules } = ctx.options
  if (server.configurationIndex > server.commitIndex) return false
  const current = currentConfiguration(server)
  // A leader that is no member of the configuration that it has committed leaves (§6).
  if (!isVoter(current, ctx.self)) {
    becomeFollower(server, server.currentTerm, null, ctx)
    return false
  }
  // Nearly always nobody wants a change.
  if (leader.change === null && current.outgoing === null) return false
  if (leader.change !== null && isDone(leader.change, current)) answerAdministrator(leader, ctx)
  if (!rules.mayChangeMembership(server, leader)) return false
  const configuration = planConfiguration(server, leader, ctx)
  if (configuration === null) return false
  if (configuration.outgoing !== null) ctx.note('a joint configuration is used')
  appendAndSend(server, leader, { term: server.currentTerm, type: 'configuration', configuration }, ctx)
  return true
}

function isDone({ members, id }: PendingChange, committed: Configuration): boolean {
  return id === undefined ? isMadeOf(committed, members) : isCompleted(committed, id)
}

/**
 * The configuration to append next, or `null`. A numbered change ends with one that records it,
 * even if the members are right already: a deposed leader cannot commit that.
 */
function planConfiguration(server: Server, leader: Leader, ctx: Ctx): Configuration | null {
  const current = currentConfiguration(server)
  const { change } = leader
  const isReached = change !== null && isMadeOf(current, change.members)
  if (isReached && change.id !== undefined) return markCompleted(current, change.id)
  const next = nextConfiguration(current, change?.members ?? null, ctx.options.membershipChange, (learner) =>
    hasCaughtUp(server, leader, learner),
  )
  const { completed } = current
  return next === null || completed === undefined ? next : { ...next, completed }
}

function answerAdministrator(leader: Leader, ctx: Ctx): void {
  if (leader.change === null) return
  ctx.note('a membership change is complete')
  ctx.replyTo(leader.change.caller, { type: 'membershipChanged' })
  leader.change = null
}

/** The number of rounds of replication after which a learner is promoted (dissertation §4.2.1). */
const catchUpRounds = 10

/**
 * Whether a learner may become a voter without holding up commitment. Under steady load, one on a
 * slow link never has every committed entry. It qualifies once it has replicated `catchUpRounds`
 * times its lag since the latest configuration, which shows that it keeps pace.
 */
function hasCaughtUp({ commitIndex, configurationIndex }: Server, leader: Leader, learner: string): boolean {
  const matchIndex = progressOf(leader, learner)?.matchIndex ?? 0
  return matchIndex - configurationIndex >= catchUpRounds * (commitIndex - matchIndex)
}

/** Once the target has the whole log, it is told to start an election; no new commands are accepted meanwhile. */
export function leadershipMayMove(server: Server, leader: Leader, ctx: Ctx): void {
  if (leader.transfer === null || leader.transfer.isAsked) return
  const { to } = leader.transfer
  if ((progressOf(leader, to)?.matchIndex ?? 0) < lastIndex(server)) return
  leader.transfer.isAsked = true
  leader.mayUseLease = false
  ctx.send(to, { type: 'timeoutNow', term: server.currentTerm })
}

/** The target did not take over in time: the leader goes on. */
export function transferTimeout({ role }: Server, ctx: Ctx): void {
  if (role.type !== 'leader' || role.transfer === null) return
  ctx.replyTo(role.transfer.caller, { type: 'refused', reason: 'the target did not take over in time' })
  role.transfer = null
}
