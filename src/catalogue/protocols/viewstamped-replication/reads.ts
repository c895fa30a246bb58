// Linearizable reads in viewstamped replication (Liskov & Cowling 2012).

import { keyValueStore } from '../../../protocols/problems/machines/key-value-store.ts'
import { evaluateQuery } from '../../../protocols/problems/sessions.ts'
import type { Messages } from './messages.ts'
import {
  type Ctx,
  getOpNumber,
  getPrimary,
  isMajority,
  type Primary,
  type ViewstampedReplica,
} from './state.ts'

/** Replies `notLeader`, naming the primary if it is known. */
export function redirectClient({ status, viewNumber }: ViewstampedReplica, ctx: Ctx): void {
  ctx.reply({
    type: 'notLeader',
    leader: status.type === 'backup' ? getPrimary(viewNumber, ctx) : null,
  })
}

/**
 * Queues a read, which bypasses the log. The paper uses leases (§6.3). This implementation instead
 * has a majority confirm the view after the read arrives, and so needs no clocks.
 */
export function handleQuery(
  state: ViewstampedReplica,
  { command }: Messages['query'],
  ctx: Ctx,
): void {
  const { status, commitNumber } = state
  if (status.type !== 'primary') {
    redirectClient(state, ctx)
    return
  }
  const opNumber = Math.max(status.barrier, commitNumber)
  status.reads.push({ caller: ctx.caller, command, round: status.round + 1, opNumber })
  sendCommit(state, status, ctx)
}

/** Starts a round of Commit messages, which serves as a heartbeat and confirms the view. */
export function sendCommit(state: ViewstampedReplica, primary: Primary, ctx: Ctx): void {
  const { viewNumber, commitNumber } = state
  const round = ++primary.round
  const opNumber = getOpNumber(state)
  ctx.broadcast({ type: 'commit', viewNumber, opNumber, commitNumber, round })
  serveReads(state, primary, ctx)
}

/** Whether a majority has acknowledged a round of Commit messages, or a later one. */
export function isConfirmed({ heard }: Primary, round: number, ctx: Ctx): boolean {
  return isMajority(1 + ctx.peers.filter((peer) => (heard[peer] ?? 0) >= round).length, ctx)
}

/** Serves, in arrival order, the reads whose round is confirmed and whose op-number is executed. */
export function serveReads(state: ViewstampedReplica, primary: Primary, ctx: Ctx): void {
  const { machine = keyValueStore } = ctx.options
  for (let read = primary.reads[0]; read !== undefined; read = primary.reads[0]) {
    const { round, opNumber, caller, command } = read
    if (state.commitNumber < opNumber || !isConfirmed(primary, round, ctx)) return
    ctx.replyTo(caller, { type: 'result', output: evaluateQuery(state.replica, machine, command) })
    primary.reads.shift()
  }
}
