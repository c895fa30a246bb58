import type { NodeId } from '../../../node/context.ts'
import { askForLease, takeLease } from './master-lease.ts'
import type { Messages } from './messages.ts'
import { type Ctx, type Leader, type MultiPaxosNode, machineOf, mayDecide, replicasOf } from './state.ts'

/**
 * A read takes no slot. The leader answers it once a majority has confirmed, after it came, that the leader's ballot
 * is the highest they have promised: then whatever is chosen, and so all that any client was told, was chosen in this
 * ballot or before it; and once it has applied that.
 */
export function query(state: MultiPaxosNode, { command }: Messages['query'], ctx: Ctx): void {
  const { role } = state
  if (role.type !== 'leader') {
    ctx.reply({ type: 'notLeader', leader: role.type === 'follower' ? role.leader : null })
    return
  }
  const slot = Math.max(role.barrier, state.lastApplied)
  role.reads.push({ caller: ctx.caller, command, round: role.round + 1, slot })
  sendHeartbeat(state, role, ctx)
}

/** Shows that the leader lives, and asks whether it still leads. */
export function sendHeartbeat(state: MultiPaxosNode, leader: Leader, ctx: Ctx): void {
  const { promised, lastApplied } = state
  leader.round++
  askForLease(state, leader, ctx)
  ctx.broadcast({ type: 'heartbeat', ballot: promised!, round: leader.round, chosenUpTo: lastApplied })
  serveReads(state, leader, ctx)
}

/** A replica has confirmed a round of the leader's current ballot. */
export function heartbeatHeard(state: MultiPaxosNode, role: Leader, round: number, ctx: Ctx): void {
  role.heard[ctx.from] = Math.max(role.heard[ctx.from] ?? 0, round)
  if (role.asked !== undefined && mayDecide(2, thoseWhoHeard(role, round, ctx), ctx))
    takeLease(role, round, ctx)
  serveReads(state, role, ctx)
}

/** The leader itself, and who has answered a round of heartbeats, or a later one. */
function thoseWhoHeard({ heard }: Leader, round: number, ctx: Ctx): NodeId[] {
  return replicasOf(ctx).filter((replica) => replica === ctx.self || (heard[replica] ?? 0) >= round)
}

/** Answers the reads that are confirmed and whose slot is applied, in the order in which they came. */
export function serveReads(state: MultiPaxosNode, leader: Leader, ctx: Ctx): void {
  for (let read = leader.reads[0]; read !== undefined; read = leader.reads[0]) {
    const { round, slot, caller, command } = read
    if (state.lastApplied < slot || !mayDecide(2, thoseWhoHeard(leader, round, ctx), ctx)) return
    const output = machineOf(ctx.options).read(state.replica.machine, command)
    ctx.replyTo(caller, { type: 'result', output })
    leader.reads.shift()
  }
}
