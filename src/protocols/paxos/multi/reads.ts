import type { NodeId } from '../../../simulator/node/context.ts'
import { evaluateQuery } from '../../problems/sessions.ts'
import { extendLease, requestLease } from './master-lease.ts'
import {
  type Ctx,
  getMachine,
  isPhaseQuorum,
  type Leader,
  listReplicas,
  type Messages,
  type MultiPaxosNode,
} from './state.ts'

/**
 * Queues a read, which takes no slot. The leader serves it once a quorum has acknowledged a
 * heartbeat sent after the read arrived, which proves that no higher ballot had chosen anything,
 * and once it has applied the slots chosen before the read.
 */
export function handleQuery(state: MultiPaxosNode, { command }: Messages['query'], ctx: Ctx): void {
  const { role } = state
  if (role.type !== 'leader') {
    ctx.reply({ type: 'notLeader', leader: role.type === 'follower' ? role.leader : null })
    return
  }
  const slot = Math.max(role.barrier, state.lastApplied)
  role.reads.push({ caller: ctx.caller, command, round: role.round + 1, slot })
  sendHeartbeat(state, role, ctx)
}

/** Starts a heartbeat round, which confirms leadership and renews the lease. */
export function sendHeartbeat(state: MultiPaxosNode, leader: Leader, ctx: Ctx): void {
  const { promised, lastApplied } = state
  leader.round++
  requestLease(state, leader, ctx)
  ctx.broadcast({
    type: 'heartbeat',
    ballot: promised!,
    round: leader.round,
    chosenUpTo: lastApplied,
  })
  serveReads(state, leader, ctx)
}

/**
 * Records in `heard` that a replica has acknowledged a heartbeat round of the leader's current
 * ballot. With leases (`asked` is set), a quorum of acknowledgements extends the lease.
 */
export function handleHeartbeatAck(
  state: MultiPaxosNode,
  role: Leader,
  round: number,
  ctx: Ctx,
): void {
  role.heard[ctx.from] = Math.max(role.heard[ctx.from] ?? 0, round)
  if (role.asked !== undefined && isPhaseQuorum(2, listRoundAcks(role, round, ctx), ctx))
    extendLease(role, round, ctx)
  serveReads(state, role, ctx)
}

/** Returns the leader and the replicas that have acknowledged `round` or a later one. */
export function listRoundAcks({ heard }: Leader, round: number, ctx: Ctx): NodeId[] {
  return listReplicas(ctx).filter(
    (replica) => replica === ctx.self || (heard[replica] ?? 0) >= round,
  )
}

/** Serves, in arrival order, the reads whose round is confirmed and whose slot is applied. */
export function serveReads(state: MultiPaxosNode, leader: Leader, ctx: Ctx): void {
  for (let read = leader.reads[0]; read !== undefined; read = leader.reads[0]) {
    const { round, slot, caller, command } = read
    if (state.lastApplied < slot || !isPhaseQuorum(2, listRoundAcks(leader, round, ctx), ctx))
      return
    const output = evaluateQuery(state.replica, getMachine(ctx.options), command)
    ctx.replyTo(caller, { type: 'result', output })
    leader.reads.shift()
  }
}
