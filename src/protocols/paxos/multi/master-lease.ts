import type { Micros } from '../../../simulator/kernel/time.ts'
import { computeSafeLeaseDuration } from '../../problems/leases.ts'
import type { Ballot } from '../ballot.ts'
import {
  type Candidate,
  type Ctx,
  getDriftBound,
  isPhaseQuorum,
  type Leader,
  type MultiPaxosNode,
} from './state.ts'

/**
 * Grants a master lease (Chandra et al. 2007, §5.2): after a heartbeat, a replica promises no other
 * proposer for a while, so the leader can serve reads locally. Leases use monotonic clocks
 * (`steadyNow`), and the leader shortens its own to allow for drift.
 */
export function grantLease(state: MultiPaxosNode, ctx: Ctx): void {
  const { masterLease } = ctx.options
  if (masterLease !== undefined) state.grantedUntil = ctx.steadyNow + masterLease
}

/** Whether a lease granted to another replica forbids a promise to this proposer. */
export function isBoundByLease(
  { grantedUntil, promised }: MultiPaxosNode,
  proposer: Ballot['proposer'],
  ctx: Ctx,
): boolean {
  // Without leases the clock is never read, so the model checker needs none.
  return (
    grantedUntil !== undefined && grantedUntil > ctx.steadyNow && promised?.proposer !== proposer
  )
}

/**
 * Returns when the leases that block other replicas' elections may end, or `undefined` if they have
 * ended. A new leader also counts its first lease, which may not be acknowledged yet, but not with
 * custom quorums: two leaders that no quorum can acknowledge would outbid each other for ever.
 */
export function findLeaseEnd(role: Candidate | Leader, ctx: Ctx): Micros | undefined {
  const { masterLease, quorums } = ctx.options
  if (masterLease === undefined) return undefined
  const firstRequestedAt = role.type === 'leader' && !quorums ? role.asked?.[1] : undefined
  const end = firstRequestedAt === undefined ? role.masterUntil : firstRequestedAt + masterLease
  return end !== undefined && end > ctx.steadyNow ? end : undefined
}

/** Records in `asked` when the current heartbeat round, which requests the lease, was sent. */
export function requestLease(state: MultiPaxosNode, leader: Leader, ctx: Ctx): void {
  if (ctx.options.masterLease === undefined) return
  leader.asked![leader.round] = ctx.steadyNow
  grantLease(state, ctx)
  if (isPhaseQuorum(2, [ctx.self], ctx)) extendLease(leader, leader.round, ctx)
}

/**
 * Extends the lease after a quorum has acknowledged `round`. `driftBound` is in parts per million.
 */
export function extendLease(leader: Leader, round: number, ctx: Ctx): void {
  const { masterLease } = ctx.options
  const { asked: sentAtByRound } = leader
  if (
    masterLease === undefined ||
    sentAtByRound === undefined ||
    sentAtByRound[round] === undefined
  )
    return
  leader.masterUntil = Math.max(
    leader.masterUntil ?? 0,
    sentAtByRound[round] + computeSafeLeaseDuration(masterLease, getDriftBound(ctx.options)),
  )
  for (const key of Object.keys(sentAtByRound))
    if (Number(key) <= round) delete sentAtByRound[Number(key)]
}

/**
 * Returns when the replica's master lease ends, in µs on its monotonic clock (`steadyNow`). Returns
 * 0 unless it is the leader and has applied everything chosen before its ballot (up to slot
 * `barrier`). For nodes that embed a Multi-Paxos replica with `masterLease`.
 */
export function masterUntil({ role, lastApplied }: MultiPaxosNode): Micros {
  return role.type === 'leader' && lastApplied >= role.barrier ? (role.masterUntil ?? 0) : 0
}
