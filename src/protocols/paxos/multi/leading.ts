// The proposer's side of Multi-Paxos: winning a ballot (phase 1) and proposing in slots (phase 2).

import { findDueRound } from '../../problems/quorums/quorum-check.ts'
import { toLoggedCommand, type WriteRequest } from '../../problems/replicated-log.ts'
import { type Ballot, compareBallots } from '../ballot.ts'
import { listAccepted } from './accepting.ts'
import { selectRules } from './bugs.ts'
import { applyChosen, isKnownChosen, learn, learnAll } from './learning.ts'
import { findLeaseEnd, isBoundByLease } from './master-lease.ts'
import {
  countFailures,
  mustProbe,
  recordProbeResponse,
  requireProbe,
  sendProbes,
} from './probing.ts'
import { listRoundAcks, sendHeartbeat } from './reads.ts'
import {
  type Candidate,
  type Ctx,
  getHeartbeatInterval,
  getLeaderTimeout,
  isPhaseQuorum,
  type Leader,
  listReplicas,
  type Messages,
  type MultiPaxosNode,
  type SlotValue,
} from './state.ts'

/** Restarts the timer on whose expiry this replica campaigns: 150 to 300 ms by default. */
export function resetLeaderTimer(ctx: Ctx): void {
  ctx.after(getLeaderTimeout(ctx.options), 'leader')
}

/** The leader timeout has elapsed: campaigns, unless a lease forbids it or it must probe first. */
export function handleLeaderTimeout(state: MultiPaxosNode, ctx: Ctx): void {
  const failures = countFailures(state)
  if (isBoundByLease(state, ctx.self, ctx)) resetLeaderTimer(ctx)
  else if (!mustProbe(state))
    campaign(state, (state.promised?.round ?? 0) + 1, failures > 0 ? { failures } : {}, ctx)
  else {
    sendProbes(state, ctx)
    resetLeaderTimer(ctx)
    countProbeResponse(state, ctx.self, ctx)
  }
}

/** Campaigns once probes reach a quorum. A late response at worst causes one more campaign. */
export function countProbeResponse(state: MultiPaxosNode, from: string, ctx: Ctx): void {
  if (recordProbeResponse(state, from, ctx) && !isBoundByLease(state, ctx.self, ctx))
    campaign(state, (state.promised?.round ?? 0) + 1, {}, ctx)
}

/**
 * Phase 1a: one ballot for all slots not known to be chosen (Lamport 2001, §3).
 */
function campaign(
  state: MultiPaxosNode,
  round: number,
  carried: Pick<Candidate, 'masterUntil' | 'failures'>,
  ctx: Ctx,
): void {
  const ballot = { round, proposer: ctx.self }
  state.promised = ballot
  state.role = {
    type: 'candidate',
    promises: [{ from: ctx.self, accepted: listAccepted(state) }],
    ...carried,
  }
  ctx.broadcast({ type: 'prepareAll', ballot, from: state.lastApplied + 1 })
  resetLeaderTimer(ctx)
  tryBecomeLeader(state, state.role, ctx)
}

/** Steps down as leader or candidate, if necessary, and follows `leader`. */
export function becomeFollower(state: MultiPaxosNode, leader: string | null, ctx: Ctx): void {
  if (state.role.type === 'leader') {
    ctx.note('a leader is replaced')
    // These commands may still be chosen. Sessions make the clients' retries safe.
    for (const { caller } of [...state.role.waiting, ...state.role.reads])
      ctx.replyTo(caller, { type: 'notLeader', leader })
    ctx.cancel('heartbeat')
  }
  // Another candidate is no sign of a quorum: two that hear only each other would take turns.
  // With custom quorums, nor is another leader, which may lack a quorum of phase 2.
  const failures = leader === null || ctx.options.quorums ? countFailures(state) : 0
  state.role = { type: 'follower', leader, ...(failures > 0 && { failures }) }
  resetLeaderTimer(ctx)
}

/** Counts a promise for the candidate's current ballot. */
export function handlePromiseAll(
  state: MultiPaxosNode,
  candidate: Candidate,
  { accepted, known }: Messages['promiseAll'],
  ctx: Ctx,
): void {
  if (candidate.promises.some(({ from }) => from === ctx.from)) return
  learnAll(state, known, ctx)
  candidate.promises.push({ from: ctx.from, accepted })
  tryBecomeLeader(state, candidate, ctx)
}

/**
 * Handles a rejection by a replica that has promised a higher ballot. Normally this replica steps
 * down. A master (a leader with a lease) must not: no other replica can be elected while its lease
 * runs, and the higher ballot comes from a replica that campaigned while partitioned. The master
 * reruns phase 1 above that ballot, which the replicas that granted the lease allow. ("Paxos Made
 * Live", §5.2, raises the master's ballot periodically instead.)
 */
export function handleOutbid(state: MultiPaxosNode, { round }: Ballot, ctx: Ctx): void {
  if (state.role.type !== 'follower') {
    const leaseEnd = findLeaseEnd(state.role, ctx)
    becomeFollower(state, null, ctx)
    if (leaseEnd !== undefined) {
      ctx.note('a master raises its ballot')
      campaign(state, round + 1, { masterUntil: leaseEnd }, ctx)
      return
    }
  }
  // Adopt only the round, so that the next ballot is higher. The promise itself was another
  // replica's.
  if (round > (state.promised?.round ?? 0)) state.promised = { round, proposer: '' }
}

/**
 * Becomes leader once a quorum has promised. Re-proposes the highest-ballot accepted value of each
 * slot, and fills gaps with no-ops (Lamport 2001, §3).
 */
function tryBecomeLeader(state: MultiPaxosNode, { promises }: Candidate, ctx: Ctx): void {
  const promisers = promises.map(({ from }) => from)
  if (!isPhaseQuorum(1, promisers, ctx)) return
  const highest: MultiPaxosNode['accepted'] = {}
  let lastSlot = Math.max(state.lastApplied, ...Object.keys(state.chosen).map(Number))
  for (const { slot, ballot, value } of promises.flatMap(({ accepted }) => accepted)) {
    lastSlot = Math.max(lastSlot, slot)
    if (compareBallots(ballot, highest[slot]?.ballot ?? null) > 0) highest[slot] = { ballot, value }
  }
  const leader: Leader = {
    type: 'leader',
    nextSlot: lastSlot + 1,
    // Earlier ballots chose nothing above this slot.
    barrier: lastSlot,
    pending: {},
    waiting: [],
    round: 0,
    // The latest heartbeat round that each replica has acknowledged.
    heard: {},
    reads: [],
    // The send time of each heartbeat round that requests a lease.
    ...(ctx.options.masterLease !== undefined && { asked: {} }),
    ...(ctx.options.quorums && { failures: countFailures(state) }),
  }
  state.role = leader
  ctx.note('a replica becomes leader')
  ctx.cancel('leader')
  // If the leader alone is a quorum, a proposal is applied at once, and a snapshot may then remove
  // the later slots from `state.chosen`.
  const chosen = { ...state.chosen }
  for (let slot = state.lastApplied + 1; slot <= lastSlot; slot++) {
    const value = chosen[slot] ?? highest[slot]?.value
    if (value === undefined) ctx.note('a gap is filled with a no-op')
    proposeInSlot(state, slot, value ?? { type: 'noOp' }, ctx)
  }
  handleHeartbeatTimeout(state, ctx)
}

/** Phase 2a. The leader accepts its own proposal at once. */
function proposeInSlot(state: MultiPaxosNode, slot: number, value: SlotValue, ctx: Ctx): void {
  const role = state.role as Leader
  const ballot = state.promised!
  role.pending[slot] = { value, acceptedBy: [] }
  if (!isKnownChosen(state, slot)) state.accepted[slot] = { ballot, value }
  ctx.broadcast({ type: 'acceptSlot', ballot, slot, value, chosenUpTo: state.lastApplied })
  countAccepted(state, role, slot, ctx.self, ctx)
}

/** A value is chosen once a majority has accepted it. */
export function countAccepted(
  state: MultiPaxosNode,
  leader: Leader,
  slot: number,
  replica: string,
  ctx: Ctx,
): void {
  const pending = leader.pending[slot]
  if (!pending || pending.acceptedBy.includes(replica)) return
  pending.acceptedBy.push(replica)
  if (!isPhaseQuorum(2, pending.acceptedBy, ctx)) return
  const { value } = pending
  delete leader.pending[slot]
  learn(state, slot, value)
  applyChosen(state, ctx)
}

/** Proposes a client's command or session registration in the next free slot. */
export function handleClientRequest(state: MultiPaxosNode, message: WriteRequest, ctx: Ctx): void {
  const { role } = state
  if (role.type !== 'leader') {
    ctx.reply({ type: 'notLeader', leader: role.type === 'follower' ? role.leader : null })
    return
  }
  const slot = role.nextSlot++
  role.waiting.push({ slot, caller: ctx.caller })
  proposeInSlot(state, slot, toLoggedCommand(message), ctx)
}

/** Returns false if no quorum has acknowledged a heartbeat for several leader timeouts. */
function checkQuorum(leader: Leader, ctx: Ctx): boolean {
  const { options } = ctx
  const round = findDueRound(leader, getHeartbeatInterval(options), getLeaderTimeout(options)[1])
  return selectRules(options.bug).mayKeepLeading(
    isPhaseQuorum(2, listRoundAcks(leader, round, ctx), ctx),
  )
}

/** Retransmits pending proposals and sends a heartbeat. */
export function handleHeartbeatTimeout(state: MultiPaxosNode, ctx: Ctx): void {
  const { role } = state
  if (role.type !== 'leader') return
  if (!checkQuorum(role, ctx)) {
    becomeFollower(state, null, ctx)
    requireProbe(state)
    return
  }
  const ballot = state.promised!
  for (const [key, { value, acceptedBy }] of Object.entries(role.pending)) {
    const missing = listReplicas(ctx).filter(
      (replica) => !acceptedBy.includes(replica) && replica !== ctx.self,
    )
    const chosenUpTo = state.lastApplied
    ctx.broadcast({ type: 'acceptSlot', ballot, slot: Number(key), value, chosenUpTo }, missing)
  }
  sendHeartbeat(state, role, ctx)
  ctx.after(getHeartbeatInterval(ctx.options), 'heartbeat')
}
