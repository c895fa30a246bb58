// The leader's side of membership changes (Ongaro & Ousterhout 2014; "dissertation" is Ongaro 2014).
// A numbered change is answered only once a committed configuration records its outcome, so no
// later leader runs a late copy of it, whether it was done or refused.

import { equal } from '../../../simulator/data/equal.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { Ctx } from '../context.ts'
import { getCurrentConfiguration } from '../log.ts'
import { becomeFollower } from '../roles.ts'
import { appendAndSend } from '../sending.ts'
import { findProgress, type Leader, type RaftServer } from '../state.ts'
import {
  type ChangeId,
  type Configuration,
  createConfiguration,
  findRecordedResponse,
  hasExactMembers,
  isTransferRecorded,
  isVoter,
  majoritySatisfies,
  markCompleted,
  nextConfiguration,
} from './configuration.ts'

/** How many of the longest election timeouts a change waits for silent servers. */
const silentTimeoutsMax = 10

/** Starts a change in place of the pending one, unless it is a retry. */
export function beginChange(
  leader: Leader,
  members: readonly NodeId[],
  id: ChangeId | undefined,
  ctx: Ctx,
): void {
  const { change, refusals } = leader
  const { caller } = ctx
  const refusal = refusals?.find(
    ({ id: { administrator, sequence } }) =>
      administrator === id?.administrator && sequence === id.sequence,
  )
  if (refusal !== undefined) refusal.caller = caller
  else if (change?.caller.node === caller.node && equal([change.members, change.id], [members, id]))
    leader.change = { ...change, caller }
  else {
    refuseChange(leader, 'another change was asked for', ctx)
    leader.change = { members, caller, round: leader.round + 1, ...(id && { id }) }
    ctx.after(silentTimeoutsMax * ctx.options.electionTimeout[1], 'change')
  }
}

function refuseChange(leader: Leader, reason: string, ctx: Ctx): void {
  if (leader.change === null) return
  const { id, caller } = leader.change
  leader.change = null
  if (id === undefined) ctx.replyTo(caller, { type: 'refused', reason })
  else leader.refusals = [...(leader.refusals ?? []), { id: { ...id, refusal: reason }, caller }]
}

/** Refuses a change whose new servers, or half of its members, stay silent (dissertation §4.2.1). */
export function checkPendingChange(server: RaftServer, leader: Leader, ctx: Ctx): void {
  if (leader.change === null) return
  const { members } = leader.change
  const { voters, outgoing } = getCurrentConfiguration(server)
  const isUp = (id: NodeId) => hasResponded(leader, id, ctx)
  const canComplete =
    members.every((id) => voters.includes(id) || isUp(id)) &&
    majoritySatisfies(createConfiguration(members), isUp)
  // A joint configuration can only be completed.
  if (canComplete || outgoing !== null) {
    leader.change.round = leader.round + 1
    ctx.after(silentTimeoutsMax * ctx.options.electionTimeout[1], 'change')
  } else refuseChange(leader, 'its members do not respond', ctx)
}

/** Whether a server has shown that it is up since the latest step of the pending change. */
function hasResponded(leader: Leader, id: NodeId, ctx: Ctx): boolean {
  const round = findProgress(leader, id)?.round ?? 0
  return id === ctx.self || ctx.options.rules.isUp(round, leader.change?.round ?? 0)
}

/**
 * Takes the next step of a membership change once the previous one is committed, and returns
 * whether it appended an entry. A leader also completes a joint configuration that another began
 * (§6).
 */
export function advanceMembershipChange(server: RaftServer, leader: Leader, ctx: Ctx): boolean {
  const { rules } = ctx.options
  if (server.configurationIndex > server.commitIndex) return false
  const current = getCurrentConfiguration(server)
  // A leader steps down once it has committed a configuration that excludes it (§6).
  if (!isVoter(current, ctx.self)) {
    becomeFollower(server, server.currentTerm, null, ctx)
    return false
  }
  // Fast path: no change is in progress.
  const { change, refusals, transfer } = leader
  if (!change && !refusals && !transfer?.id && current.outgoing === null) return false
  respondToAdministrators(leader, current, ctx)
  if (!rules.mayChangeMembership(server, leader)) return false
  const configuration = planConfiguration(server, leader, ctx)
  if (configuration === null) return false
  if (configuration.outgoing !== null) ctx.note('a joint configuration is used')
  if (leader.change !== null) leader.change.round = leader.round + 1
  appendAndSend(
    server,
    leader,
    { term: server.currentTerm, type: 'configuration', configuration },
    ctx,
  )
  return true
}

/**
 * Returns the configuration to append next, or `null`. A numbered change (one with an `id`, for
 * deduplication) always ends with a configuration that records it, even if the members already
 * match, because a deposed leader could not commit that entry.
 */
function planConfiguration(server: RaftServer, leader: Leader, ctx: Ctx): Configuration | null {
  const current = getCurrentConfiguration(server)
  const { change, refusals, transfer } = leader
  if (refusals !== undefined) {
    // The learners of a refused change would get the log for ever.
    const learners = current.learners.filter((id) => change?.members.includes(id))
    return markCompleted({ ...current, learners }, refusals[0]!.id)
  }
  if (transfer?.id && !isTransferRecorded(current, transfer.id))
    return markCompleted(current, transfer.id)
  const isReached = change !== null && hasExactMembers(current, change.members)
  if (isReached && change.id !== undefined) return markCompleted(current, change.id)
  const next = nextConfiguration(
    current,
    change?.members ?? null,
    ctx.options.membershipChange,
    (learner) => hasCaughtUp(server, leader, learner),
    (id) => hasResponded(leader, id, ctx),
  )
  const { completed } = current
  return next === null || completed === undefined ? next : { ...next, completed }
}

function respondToAdministrators(leader: Leader, committed: Configuration, ctx: Ctx): void {
  const { change, refusals = [] } = leader
  const unrecorded = refusals.filter(({ id, caller }) => {
    const response = findRecordedResponse(committed, id)
    if (response !== undefined) ctx.replyTo(caller, response)
    return response === undefined
  })
  if (unrecorded.length > 0) leader.refusals = unrecorded
  else delete leader.refusals
  if (change === null) return
  const { id, members, caller } = change
  if (!(id ? findRecordedResponse(committed, id) : hasExactMembers(committed, members))) return
  ctx.note('a membership change is complete')
  ctx.replyTo(caller, { type: 'membershipChanged' })
  ctx.cancel('change')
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
  { commitIndex, configurationIndex }: RaftServer,
  leader: Leader,
  learner: string,
): boolean {
  const matchIndex = findProgress(leader, learner)?.matchIndex ?? 0
  return matchIndex - configurationIndex >= catchUpRounds * (commitIndex - matchIndex)
}
