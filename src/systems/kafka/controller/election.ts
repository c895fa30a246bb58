import type { Micros } from '../../../kernel/time.ts'
import type { NodeId } from '../../../node/context.ts'
import { configurationOf, isMajority } from '../../../protocols/raft/configuration.ts'
import { rules as raft } from '../../../protocols/raft/rules.ts'
import { endOf, type Position } from '../log/log.ts'
import type { Messages } from '../messages.ts'
import { applyEntry, emptyImage, isUnfenced } from '../metadata.ts'
import { fetch, fetchTimeout, record } from './replication.ts'
import type { Active, Ctx, KafkaController } from './state.ts'

export function awaitLeader(ctx: Ctx, backoff: Micros = 0): void {
  const { electionTimeout } = ctx.options
  ctx.after([electionTimeout + backoff, 2 * electionTimeout + backoff], 'election')
}

/** Takes in what a message says of an epoch and its leader. */
export function observe(state: KafkaController, epoch: number, leader: NodeId | null, ctx: Ctx): void {
  if (epoch > state.epoch) {
    // Others keep their timers, lest a candidate that can't win hold them back for ever.
    if (state.role.type === 'leader') awaitLeader(ctx)
    state.epoch = epoch
    state.votedFor = null
    state.role = { type: 'unattached' }
  }
  if (epoch < state.epoch || leader === null || leader === ctx.self || state.role.type === 'follower') return
  // From anywhere, so that an answer to a fetch from before a crash fits none after it.
  state.role = { type: 'follower', leader, serial: ctx.random.int(0, 1_000_000_000) }
  ctx.after(fetchTimeout(ctx), 'election')
  fetch(state, ctx)
}

export function campaign(state: KafkaController, ctx: Ctx): void {
  const { electionTimeout } = ctx.options
  const retries = state.role.type === 'candidate' ? state.role.retries + 1 : 1
  state.epoch++
  state.votedFor = ctx.self
  state.role = { type: 'candidate', votes: [], retries }
  ctx.broadcast({ type: 'vote', epoch: state.epoch, end: endOf(state.log) })
  const slots = ctx.random.int(0, (1 << Math.min(retries, 20)) - 1)
  awaitLeader(ctx, Math.min(Math.ceil(electionTimeout / 10) * slots, electionTimeout))
  count(state, ctx.self, ctx)
}

const asOfRaft = ({ epoch, offset }: Position) => ({ lastLogTerm: epoch, lastLogIndex: offset })

export function vote(state: KafkaController, { epoch, end }: Messages['vote'], ctx: Ctx): void {
  observe(state, epoch, null, ctx)
  const isFree =
    epoch === state.epoch && state.role.type === 'unattached' && (state.votedFor ?? ctx.from) === ctx.from
  const isGranted = isFree && raft.isUpToDate(asOfRaft(end), asOfRaft(endOf(state.log)))
  if (isGranted) {
    state.votedFor = ctx.from
    awaitLeader(ctx)
  }
  ctx.reply({ type: 'voted', epoch: state.epoch, isGranted })
}

export function voted(state: KafkaController, { epoch, isGranted }: Messages['voted'], ctx: Ctx): void {
  observe(state, epoch, null, ctx)
  if (isGranted && epoch === state.epoch) count(state, ctx.from, ctx)
}

function count(state: KafkaController, voter: NodeId, ctx: Ctx): void {
  if (state.role.type !== 'candidate') return
  raft.countVote(state.role.votes, voter)
  if (raft.isElected(configurationOf(ctx.options.controllers), state.role.votes)) lead(state, ctx)
}

function lead(state: KafkaController, ctx: Ctx): void {
  const { brokers, sessionTimeout, electionTimeout } = ctx.options
  const image = emptyImage()
  for (const entry of state.log.entries) applyEntry(image, entry)
  const voters = Object.fromEntries(
    ctx.peers.map((voter) => [voter, { endOffset: 0, fetchedAt: ctx.steadyNow, waiting: null }]),
  )
  state.role = {
    type: 'leader',
    epochStartOffset: state.log.endOffset,
    voters,
    observers: {},
    image,
    purgatory: [],
    commands: {},
  }
  if (state.log.endOffset > 0) ctx.note('another controller takes over')
  ctx.cancel('election')
  ctx.broadcast({ type: 'beginQuorumEpoch', epoch: state.epoch })
  record(state, state.role, emptyImage(), ctx)
  if (ctx.peers.length > 0) ctx.after(electionTimeout, 'checkQuorum')
  ctx.after(sessionTimeout, 'createTopics')
  for (const broker of brokers) if (isUnfenced(image, broker)) ctx.after(sessionTimeout, 'session', broker)
}

/** A leader sends nothing unasked, so it has to find out by itself that it is cut off, and tell those who don't know of it. */
export function checkQuorum(state: KafkaController, { voters }: Active, ctx: Ctx): void {
  const { controllers, electionTimeout } = ctx.options
  const silence = (voter: NodeId) => ctx.steadyNow - (voters[voter]?.fetchedAt ?? ctx.steadyNow)
  const heard = controllers.filter((voter) => silence(voter) < 1.5 * fetchTimeout(ctx))
  if (isMajority(configurationOf(controllers), heard)) {
    ctx.broadcast(
      { type: 'beginQuorumEpoch', epoch: state.epoch },
      controllers.filter((voter) => silence(voter) >= electionTimeout),
    )
    ctx.after(electionTimeout, 'checkQuorum')
    return
  }
  ctx.note('a controller resigns')
  const successors = [...ctx.peers].sort((a, b) => voters[b]!.endOffset - voters[a]!.endOffset)
  ctx.broadcast({ type: 'endQuorumEpoch', epoch: state.epoch, successors })
  state.role = { type: 'unattached' }
  awaitLeader(ctx)
}

/** The successor with the longest log stands at once, and each further one waits twice as long as the one before. */
export function successorBackoff(place: number, successors: number, longest: Micros): Micros {
  return place === 0 ? 0 : Math.floor(longest / (1 << Math.min(successors - place, 20)))
}

export function endQuorumEpoch(
  state: KafkaController,
  { epoch, successors }: Messages['endQuorumEpoch'],
  ctx: Ctx,
): void {
  observe(state, epoch, null, ctx)
  if (epoch < state.epoch) return
  state.role = { type: 'unattached' }
  ctx.after(
    successorBackoff(successors.indexOf(ctx.self), successors.length, ctx.options.electionTimeout),
    'election',
  )
}
