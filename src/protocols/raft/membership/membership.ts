// The leader's side of membership changes and leadership transfers (Ongaro & Ousterhout 2014;
// "dissertation" is Ongaro 2014). `leader.change` is the change that an administrator has
// requested, and a configuration's `outgoing` is C_old while it is joint.

import type { Ctx } from '../context.ts'
import { getCurrentConfiguration, lastIndex } from '../log.ts'
import { becomeFollower } from '../roles.ts'
import { appendAndSend } from '../sending.ts'
import { findProgress, type Leader, type PendingChange, type Server } from '../state.ts'
import {
  type Configuration,
  hasExactMembers,
  isCompleted,
  isVoter,
  markCompleted,
  nextConfiguration,
} from './configuration.ts'

/**
 * Takes the next step of a membership change once the previous one is committed, and returns
 * whether it appended an entry. A leader also completes a joint configuration that another began
 * (§6).
 */
export function advanceMembershipChange(server: Server, leader: Leader, ctx: Ctx): boolean {
  const { rules } = ctx.options
  if (server.configurationIndex > server.commitIndex) return false
  const current = getCurrentConfiguration(server)
  // A leader steps down once it has committed a configuration that excludes it (§6).
  if (!isVoter(current, ctx.self)) {
    becomeFollower(server, server.currentTerm, null, ctx)
    return false
  }
  // Fast path: no change is in progress.
  if (leader.change === null && current.outgoing === null) return false
  if (leader.change !== null && isDone(leader.change, current)) respondToAdministrator(leader, ctx)
  if (!rules.mayChangeMembership(server, leader)) return false
  const configuration = planConfiguration(server, leader, ctx)
  if (configuration === null) return false
  if (configuration.outgoing !== null) ctx.note('a joint configuration is used')
  appendAndSend(
    server,
    leader,
    { term: server.currentTerm, type: 'configuration', configuration },
    ctx,
  )
  return true
}

function isDone({ members, id }: PendingChange, committed: Configuration): boolean {
  return id === undefined ? hasExactMembers(committed, members) : isCompleted(committed, id)
}

/**
 * Returns the configuration to append next, or `null`. A numbered change (one with an `id`, for
 * deduplication) always ends with a configuration that records it, even if the members already
 * match, because a deposed leader could not commit that entry.
 */
function planConfiguration(server: Server, leader: Leader, ctx: Ctx): Configuration | null {
  const current = getCurrentConfiguration(server)
  const { change } = leader
  const isReached = change !== null && hasExactMembers(current, change.members)
  if (isReached && change.id !== undefined) return markCompleted(current, change.id)
  const next = nextConfiguration(
    current,
    change?.members ?? null,
    ctx.options.membershipChange,
    (learner) => hasCaughtUp(server, leader, learner),
  )
  const { completed } = current
  return next === null || completed === undefined ? next : { ...next, completed }
}

function respondToAdministrator(leader: Leader, ctx: Ctx): void {
  if (leader.change === null) return
  ctx.note('a membership change is complete')
  ctx.replyTo(leader.change.caller, { type: 'membershipChanged' })
  leader.change = null
}

/** The number of rounds of replication after which a learner is promoted (dissertation §4.2.1). */
const catchUpRounds = 10

/**
 * Returns whether a learner may become a voter without delaying commitment. Under steady load, a
 * learner on a slow link never has every committed entry. It qualifies once it has replicated,
 * since the latest configuration, at least `catchUpRounds` times as many entries as it lags behind,
 * which shows that it keeps up.
 */
function hasCaughtUp(
  { commitIndex, configurationIndex }: Server,
  leader: Leader,
  learner: string,
): boolean {
  const matchIndex = findProgress(leader, learner)?.matchIndex ?? 0
  return matchIndex - configurationIndex >= catchUpRounds * (commitIndex - matchIndex)
}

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
