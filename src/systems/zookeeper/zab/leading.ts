import type { LogRequest } from '../../../problems/replicated-log.ts'
import { type Ctx, isQuorum } from './context.ts'
import { deliver } from './delivery.ts'
import { isAfter, isSameZxid, lastZxidOf, lengthOf, lengthUpTo, type Transaction, zxidAt } from './history.ts'
import { look } from './looking.ts'
import type { Messages, Vote } from './messages.ts'
import type { Hello, Leading, Learner, ZabServer } from './state.ts'

/** Leads, should a majority follow in time. */
export function lead(server: ZabServer, vote: Vote, early: readonly Hello[], ctx: Ctx): void {
  const { tick, initLimit } = ctx.options
  const role: Leading = {
    type: 'leading',
    vote,
    phase: 'discovery',
    learners: [],
    promises: [],
    initialLength: 0,
    waiting: [],
  }
  server.role = role
  ctx.after(tick * initLimit, 'limit')
  for (const hello of early) welcome(server, role, hello, ctx)
  chooseEpoch(server, role, ctx)
}

/** What a follower says to its leader. */
export function asLeader<Message>(
  act: (server: ZabServer, role: Leading, learner: Learner, message: Message, ctx: Ctx) => void,
): (server: ZabServer, message: Message, ctx: Ctx) => void {
  return (server, message, ctx) => {
    const { role } = server
    if (role.type !== 'leading') return
    const learner = role.learners.find(({ connection }) => connection === ctx.connection)
    if (learner !== undefined) act(server, role, learner, message, ctx)
  }
}

export function stepDown(server: ZabServer, { learners, waiting }: Leading, ctx: Ctx): void {
  ctx.note('a leader steps down')
  for (const { connection } of learners) ctx.close(connection)
  for (const { caller } of waiting) ctx.replyTo(caller, { type: 'notLeader', leader: null })
  look(server, ctx)
}

/** A server asks to follow this one, which may not know yet that it leads. */
export function cEpoch(server: ZabServer, { acceptedEpoch }: Messages['cEpoch'], ctx: Ctx): void {
  const { role } = server
  const hello = { connection: ctx.connection, node: ctx.from, acceptedEpoch }
  if (role.type === 'following') ctx.close(ctx.connection)
  else if (role.type === 'looking') role.early.push(hello)
  else if (role.phase === 'broadcast' && acceptedEpoch > server.acceptedEpoch) {
    // The sender has promised a later epoch, so it can never follow this one. Adopting its promise
    // makes the next epoch that this server helps to choose later than both.
    ctx.note('a leader learns of a later epoch')
    server.acceptedEpoch = acceptedEpoch
    ctx.close(ctx.connection)
    stepDown(server, role, ctx)
  } else {
    welcome(server, role, hello, ctx)
    chooseEpoch(server, role, ctx)
  }
}

function welcome(server: ZabServer, role: Leading, hello: Hello, ctx: Ctx): void {
  role.learners = role.learners.filter(({ node }) => node !== hello.node)
  role.learners.push({ ...hello, lastZxid: null, sent: null, acknowledged: null })
  if (hasEpoch(role, ctx)) ctx.send(hello.connection, { type: 'newEpoch', epoch: server.acceptedEpoch })
}

/** The leader is the first to promise its epoch to itself. */
function hasEpoch({ promises }: Leading, { self }: Ctx): boolean {
  return promises.includes(self)
}

/** Phase 1: an epoch later than any that a majority has promised. */
function chooseEpoch(server: ZabServer, role: Leading, ctx: Ctx): void {
  if (hasEpoch(role, ctx) || !isQuorum(role.learners.length + 1, ctx)) return
  const accepted = role.learners.map(({ acceptedEpoch }) => acceptedEpoch)
  server.acceptedEpoch = Math.max(server.acceptedEpoch, ...accepted) + 1
  role.promises.push(ctx.self)
  ctx.broadcast(
    { type: 'newEpoch', epoch: server.acceptedEpoch },
    role.learners.map(({ connection }) => connection),
  )
  beginEpoch(server, role, ctx)
}

export function ackEpoch(
  server: ZabServer,
  role: Leading,
  learner: Learner,
  { currentEpoch, lastZxid }: Messages['ackEpoch'],
  ctx: Ctx,
): void {
  if (currentEpoch !== null && role.phase === 'discovery') {
    const own = { currentEpoch: server.currentEpoch, lastZxid: ctx.options.rules.lastZxid(server) }
    // Such a follower has to lead itself: there may be committed transactions that this leader does not have.
    if (ctx.options.rules.isMoreRecent({ currentEpoch, lastZxid }, own)) {
      role.learners = role.learners.filter((other) => other !== learner)
      ctx.close(learner.connection)
      return
    }
    if (!role.promises.includes(learner.node)) role.promises.push(learner.node)
  }
  learner.lastZxid = lastZxid
  if (role.phase === 'discovery') beginEpoch(server, role, ctx)
  else synchronize(server, learner, ctx)
}

/** Phase 2: nobody else can have the epoch, and no committed transaction is missing from the leader's history. */
function beginEpoch(server: ZabServer, role: Leading, ctx: Ctx): void {
  if (!isQuorum(role.promises.length, ctx)) return
  server.currentEpoch = server.acceptedEpoch
  role.phase = 'synchronization'
  role.initialLength = lengthOf(server)
  for (const learner of role.learners) if (learner.lastZxid !== null) synchronize(server, learner, ctx)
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
  learner.sent = lengthOf(server)
}

export function ackLd(
  server: ZabServer,
  role: Leading,
  learner: Learner,
  _message: Messages['ackLd'],
  ctx: Ctx,
): void {
  learner.acknowledged = learner.sent
  if (role.phase !== 'broadcast') {
    beginBroadcast(server, role, ctx)
    return
  }
  ctx.reply({ type: 'commitLd', zxid: zxidAt(server, server.lastCommitted) })
  advance(server, role, ctx)
}

/** Who has been synchronized. */
function followersOf({ learners }: Leading): Learner[] {
  return learners.filter(({ acknowledged }) => acknowledged !== null)
}

/** Phase 3: all that was in the leader's history as it began is committed. */
function beginBroadcast(server: ZabServer, role: Leading, ctx: Ctx): void {
  const followers = followersOf(role)
  if (!isQuorum(followers.length + 1, ctx)) return
  ctx.note('a leader is established')
  role.phase = 'broadcast'
  const zxid = lastZxidOf(server)
  deliver(server, zxid, ctx)
  ctx.broadcast(
    { type: 'commitLd', zxid },
    followers.map(({ connection }) => connection),
  )
  ctx.cancel('limit')
  ctx.after(ctx.options.tick, 'ping')
}

/** A client's request, to which the leader gives the next zxid. */
export function request(server: ZabServer, message: LogRequest | Messages['broadcast'], ctx: Ctx): void {
  const { role, history, currentEpoch } = server
  if (role.type !== 'leading' || role.phase !== 'broadcast') {
    ctx.reply({ type: 'notLeader', leader: role.type === 'following' ? role.vote.leader : null })
    return
  }
  const transaction: Transaction = {
    zxid: [currentEpoch, lengthOf(server) - role.initialLength + 1],
    value: message,
  }
  history.push(transaction)
  role.waiting.push({ place: lengthOf(server), caller: ctx.caller })
  const { hearsProposals } = ctx.options.rules
  ctx.broadcast(
    { type: 'propose', transaction },
    role.learners.filter(hearsProposals).map(({ connection }) => connection),
  )
  advance(server, role, ctx)
}

export function ack(
  server: ZabServer,
  role: Leading,
  learner: Learner,
  { zxid: [, counter] }: Messages['ack'],
  ctx: Ctx,
): void {
  learner.acknowledged = role.initialLength + counter
  advance(server, role, ctx)
}

/** Commits what a majority has in its history. */
function advance(server: ZabServer, role: Leading, ctx: Ctx): void {
  const followers = followersOf(role)
  let length = server.lastCommitted
  const isAcknowledged = (place: number) =>
    isQuorum(followers.filter(({ acknowledged }) => acknowledged! >= place).length + 1, ctx)
  while (length < lengthOf(server) && isAcknowledged(length + 1)) {
    const zxid = zxidAt(server, ++length)
    deliver(server, zxid, ctx)
    ctx.broadcast(
      { type: 'commit', zxid },
      followers.map(({ connection }) => connection),
    )
  }
}

export function ping({ role }: ZabServer, ctx: Ctx): void {
  if (role.type !== 'leading') return
  ctx.broadcast(
    { type: 'ping' },
    followersOf(role).map(({ connection }) => connection),
  )
  ctx.after(ctx.options.tick, 'ping')
}

/** A leader without a majority can't commit anything, and lets another try. */
export function lose(server: ZabServer, role: Leading, learner: Learner, _message: unknown, ctx: Ctx): void {
  role.learners = role.learners.filter((other) => other !== learner)
  if (role.phase === 'broadcast' && !isQuorum(followersOf(role).length + 1, ctx)) stepDown(server, role, ctx)
}
