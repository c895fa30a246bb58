// A Zab leader, in the three phases: discovery, synchronization and broadcast. For each learner
// (connected follower), `sent` is the leader's history length when it sent NEWLEADER, and
// `acknowledged` the length that the learner has logged.

import { addOnce, without } from '../../../../protocols/problems/node-lists.ts'
import type { LogRequest } from '../../../../protocols/problems/replicated-log.ts'
import { type Ctx, type Handlers, isQuorum } from './context.ts'
import { deliver } from './delivery.ts'
import {
  isAfter,
  isSameZxid,
  lastLoggedZxid,
  lengthUpTo,
  logLength,
  type Transaction,
  zxidAt,
} from './history.ts'
import { startElection } from './looking.ts'
import type { Messages, Vote, ZabMessage } from './messages.ts'
import type { FollowerInfo, Leading, Learner, ZabServer } from './state.ts'

/**
 * Starts leading. A majority must synchronize within `initLimit` ticks, or the `'limit'` timer
 * makes this server step down. `earlyFollowers` connected while the election was still running.
 */
export function lead(
  server: ZabServer,
  vote: Vote,
  earlyFollowers: readonly FollowerInfo[],
  ctx: Ctx,
): void {
  const { tick, initLimit } = ctx.options
  const role: Leading = {
    type: 'leading',
    vote,
    phase: 'discovery',
    learners: [],
    // The servers that have promised the new epoch to this leader.
    promises: [],
    initialLength: 0,
    // Clients that await a response.
    waiting: [],
  }
  server.role = role
  ctx.after(tick * initLimit, 'limit')
  for (const followerInfo of earlyFollowers) addLearner(server, role, followerInfo, ctx)
  chooseEpoch(server, role, ctx)
}

/**
 * Wraps a handler so that it runs only on a leader, for messages from one of its learners
 * (connected followers).
 */
function asLeader<Message>(
  handler: (server: ZabServer, role: Leading, learner: Learner, message: Message, ctx: Ctx) => void,
) {
  return (server: ZabServer, message: Message, ctx: Ctx) => {
    const { role } = server
    if (role.type !== 'leading') return
    const learner = role.learners.find(({ connection }) => connection === ctx.connection)
    if (learner !== undefined) handler(server, role, learner, message, ctx)
  }
}

export function stepDown(server: ZabServer, { learners, waiting }: Leading, ctx: Ctx): void {
  ctx.note('a leader steps down')
  for (const { connection } of learners) ctx.close(connection)
  for (const { caller } of waiting) ctx.replyTo(caller, { type: 'notLeader', leader: null })
  startElection(server, ctx)
}

export const leaderHandlers = {
  /**
   * Handles a request to follow this server. If its election is still running, the request is queued
   * in `early`.
   */
  cEpoch(server, { acceptedEpoch }, ctx) {
    const { role } = server
    const followerInfo = { connection: ctx.connection, node: ctx.from, acceptedEpoch }
    if (role.type === 'following') ctx.close(ctx.connection)
    else if (role.type === 'looking') role.early.push(followerInfo)
    else if (role.phase === 'broadcast' && acceptedEpoch > server.acceptedEpoch) {
      // The sender has promised a later epoch, so it can never follow this one. Adopting its promise
      // makes the next epoch that this server helps to choose later than both.
      ctx.note('a leader learns of a later epoch')
      server.acceptedEpoch = acceptedEpoch
      ctx.close(ctx.connection)
      stepDown(server, role, ctx)
    } else {
      addLearner(server, role, followerInfo, ctx)
      chooseEpoch(server, role, ctx)
    }
  },
  ackEpoch: asLeader((server, role, learner, { currentEpoch, lastZxid }, ctx) => {
    if (currentEpoch !== null && role.phase === 'discovery') {
      const ownSummary = {
        currentEpoch: server.currentEpoch,
        lastZxid: ctx.options.rules.lastZxid(server),
      }
      // Drop a follower with a more recent history: it may have committed transactions that this
      // leader lacks.
      if (ctx.options.rules.isMoreRecent({ currentEpoch, lastZxid }, ownSummary)) {
        role.learners = without(role.learners, learner)
        ctx.close(learner.connection)
        return
      }
      addOnce(role.promises, learner.node)
    }
    learner.lastZxid = lastZxid
    if (role.phase === 'discovery') beginEpoch(server, role, ctx)
    else synchronize(server, learner, ctx)
  }),
  /** Handles ACK-LD, a follower's acknowledgement of NEWLEADER. */
  ackLd: asLeader((server, role, learner, _message, ctx) => {
    learner.acknowledged = learner.sent
    if (role.phase !== 'broadcast') {
      beginBroadcast(server, role, ctx)
      return
    }
    ctx.reply({ type: 'commitLd', zxid: zxidAt(server, server.lastCommitted) })
    commitAcknowledged(server, role, ctx)
  }),
  ack: asLeader((server, role, learner, { zxid: [, counter] }, ctx) => {
    learner.acknowledged = role.initialLength + counter
    commitAcknowledged(server, role, ctx)
  }),
} satisfies Handlers

function addLearner(server: ZabServer, role: Leading, followerInfo: FollowerInfo, ctx: Ctx): void {
  role.learners = role.learners.filter(({ node }) => node !== followerInfo.node)
  role.learners.push({ ...followerInfo, lastZxid: null, sent: null, acknowledged: null })
  if (hasEpoch(role, ctx))
    ctx.send(followerInfo.connection, { type: 'newEpoch', epoch: server.acceptedEpoch })
}

/** Whether the epoch is chosen. The leader adds its own promise first. */
function hasEpoch({ promises }: Leading, { self }: Ctx): boolean {
  return promises.includes(self)
}

/** Phase 1: chooses an epoch later than any that a majority has promised. */
function chooseEpoch(server: ZabServer, role: Leading, ctx: Ctx): void {
  if (hasEpoch(role, ctx) || !isQuorum(role.learners.length + 1, ctx)) return
  const accepted = role.learners.map(({ acceptedEpoch }) => acceptedEpoch)
  server.acceptedEpoch = Math.max(server.acceptedEpoch, ...accepted) + 1
  role.promises.push(ctx.self)
  sendToLearners(role.learners, { type: 'newEpoch', epoch: server.acceptedEpoch }, ctx)
  beginEpoch(server, role, ctx)
}

/**
 * Phase 2 starts once a majority has promised, so that the epoch is unique and the leader has every
 * committed transaction.
 */
function beginEpoch(server: ZabServer, role: Leading, ctx: Ctx): void {
  if (!isQuorum(role.promises.length, ctx)) return
  server.currentEpoch = server.acceptedEpoch
  role.phase = 'synchronization'
  role.initialLength = logLength(server)
  for (const learner of role.learners)
    if (learner.lastZxid !== null) synchronize(server, learner, ctx)
  beginBroadcast(server, role, ctx)
}

/** Brings the history of a follower into line with the leader's. */
function synchronize(server: ZabServer, learner: Learner, ctx: Ctx): void {
  const { history, purged, currentEpoch } = server
  const { connection } = learner
  const lastZxid = learner.lastZxid!
  const snapshot = isAfter(purged.zxid, lastZxid) ? server.snapshot : null
  const common = snapshot?.zxid ?? ctx.options.rules.commonZxid(server, lastZxid)
  if (snapshot !== null) ctx.send(connection, { type: 'snap', snapshot })
  else if (!isSameZxid(common, lastZxid)) ctx.send(connection, { type: 'trunc', zxid: common })
  const transactions = history.slice(lengthUpTo(server, common) - purged.length)
  if (transactions.length > 0) ctx.send(connection, { type: 'diff', transactions })
  ctx.send(connection, { type: 'newLeader', epoch: currentEpoch })
  learner.sent = logLength(server)
}

/** The learners that have acknowledged NEWLEADER. */
function getSyncedFollowers({ learners }: Leading): Learner[] {
  return learners.filter(({ acknowledged }) => acknowledged !== null)
}

/** Phase 3 starts once a majority is synchronized, which commits the leader's initial history. */
function beginBroadcast(server: ZabServer, role: Leading, ctx: Ctx): void {
  const followers = getSyncedFollowers(role)
  if (!isQuorum(followers.length + 1, ctx)) return
  ctx.note('a leader is established')
  role.phase = 'broadcast'
  const zxid = lastLoggedZxid(server)
  deliver(server, zxid, ctx)
  sendToLearners(followers, { type: 'commitLd', zxid }, ctx)
  ctx.cancel('limit')
  ctx.after(ctx.options.tick, 'ping')
}

/** Assigns the next zxid to a client's request and proposes it. */
export function handleRequest(
  server: ZabServer,
  message: LogRequest | Messages['broadcast'],
  ctx: Ctx,
): void {
  const { role, history, currentEpoch } = server
  if (role.type !== 'leading' || role.phase !== 'broadcast') {
    ctx.reply({ type: 'notLeader', leader: role.type === 'following' ? role.vote.leader : null })
    return
  }
  const transaction: Transaction = {
    zxid: [currentEpoch, logLength(server) - role.initialLength + 1],
    value: message,
  }
  history.push(transaction)
  // Reply to the caller once `place` transactions, ending with this one, are delivered.
  role.waiting.push({ place: logLength(server), caller: ctx.caller })
  const { hearsProposals: receivesProposals } = ctx.options.rules
  sendToLearners(role.learners.filter(receivesProposals), { type: 'propose', transaction }, ctx)
  commitAcknowledged(server, role, ctx)
}

/** Commits the transactions that a majority has logged. */
function commitAcknowledged(server: ZabServer, role: Leading, ctx: Ctx): void {
  const followers = getSyncedFollowers(role)
  let length = server.lastCommitted
  const isAcknowledged = (count: number) =>
    isQuorum(followers.filter(({ acknowledged }) => acknowledged! >= count).length + 1, ctx)
  while (length < logLength(server) && isAcknowledged(length + 1)) {
    const zxid = zxidAt(server, ++length)
    deliver(server, zxid, ctx)
    sendToLearners(followers, { type: 'commit', zxid }, ctx)
  }
}

export function sendPings({ role }: ZabServer, ctx: Ctx): void {
  if (role.type !== 'leading') return
  sendToLearners(getSyncedFollowers(role), { type: 'ping' }, ctx)
  ctx.after(ctx.options.tick, 'ping')
}

/** A leader that loses its majority cannot commit, so it steps down. */
export const handleLearnerDisconnect = asLeader((server, role, learner, _message, ctx) => {
  role.learners = without(role.learners, learner)
  if (role.phase === 'broadcast' && !isQuorum(getSyncedFollowers(role).length + 1, ctx))
    stepDown(server, role, ctx)
})

function sendToLearners(learners: readonly Learner[], message: ZabMessage, ctx: Ctx): void {
  ctx.broadcast(
    message,
    learners.map(({ connection }) => connection),
  )
}
