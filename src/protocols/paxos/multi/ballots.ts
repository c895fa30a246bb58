/**
 * Every message between Multi-Paxos replicas passes through this table, which checks it against the
 * replica's ballot and role. The handlers behind it never see a stale message.
 *
 * - A request below the promised ballot is rejected with `outbid`. Any other raises the promise.
 * - A response, such as the heartbeat ack `heartbeatHeard`, counts only in the ballot and the role
 *   that requested it.
 * - `catchUp`, a request for chosen slots, and its response `known` have no ballot, because a
 *   chosen value stays chosen. Nor has `probe`, which changes nothing.
 */
import type { NodeId } from '../../../simulator/node/context.ts'
import { type Ballot, compareBallots } from '../ballot.ts'
import { handleAcceptSlot, handleHeartbeat, handlePrepareAll } from './accepting.ts'
import { selectRules } from './bugs.ts'
import {
  becomeFollower,
  countAccepted,
  countProbeResponse,
  handleOutbid,
  handlePromiseAll,
} from './leading.ts'
import { handleCatchUp, learnAll } from './learning.ts'
import { isBoundByLease } from './master-lease.ts'
import { handleHeartbeatAck } from './reads.ts'
import type { Ctx, Handlers, MultiPaxosNode } from './state.ts'

export const replicaMessageHandlers = {
  prepareAll(state, message, ctx) {
    // Ignore the request while a lease that this replica granted to another leader is running.
    if (isBoundByLease(state, message.ballot.proposer, ctx)) return
    if (admitRequest(state, message.ballot, null, ctx)) handlePrepareAll(state, message, ctx)
  },

  acceptSlot(state, message, ctx) {
    if (admitRequest(state, message.ballot, ctx.from, ctx)) handleAcceptSlot(state, message, ctx)
  },

  heartbeat(state, message, ctx) {
    if (admitRequest(state, message.ballot, ctx.from, ctx)) handleHeartbeat(state, message, ctx)
  },

  promiseAll(state, message, ctx) {
    const { role } = state
    if (role.type === 'candidate' && isCurrent(state, message.ballot))
      handlePromiseAll(state, role, message, ctx)
  },

  acceptedSlot(state, { ballot, slot }, ctx) {
    const { role } = state
    if (role.type === 'leader' && isCurrent(state, ballot))
      countAccepted(state, role, slot, ctx.from, ctx)
  },

  heartbeatHeard(state, { ballot, round }, ctx) {
    const { role } = state
    if (role.type === 'leader' && isCurrent(state, ballot))
      handleHeartbeatAck(state, role, round, ctx)
  },

  outbid(state, { promised }, ctx) {
    if (compareBallots(promised, state.promised) > 0) handleOutbid(state, promised, ctx)
  },

  probe(state, _message, ctx) {
    if (!isBoundByLease(state, ctx.from, ctx)) ctx.reply({ type: 'probeResponse' })
  },

  probeResponse(state, _message, ctx) {
    countProbeResponse(state, ctx.from, ctx)
  },

  catchUp: handleCatchUp,

  known(state, { known }, ctx) {
    if (selectRules(ctx.options.bug).mayCatchUp(state.role)) learnAll(state, known, ctx)
  },
} satisfies Handlers

/**
 * Returns whether `ballot` is the current one. A candidate's or leader's ballot is its own promise.
 */
function isCurrent({ promised }: MultiPaxosNode, ballot: Ballot): boolean {
  return compareBallots(ballot, promised) === 0
}

/**
 * Promises the ballot and follows `leader`, or refuses a ballot below the promise and returns
 * false.
 */
function admitRequest(
  state: MultiPaxosNode,
  ballot: Ballot,
  leader: NodeId | null,
  ctx: Ctx,
): boolean {
  if (compareBallots(ballot, state.promised) < 0) {
    ctx.reply({ type: 'outbid', promised: state.promised! })
    return false
  }
  state.promised = ballot
  becomeFollower(state, leader, ctx)
  return true
}
