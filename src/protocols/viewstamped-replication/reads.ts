import { keyValueStore } from '../../problems/machines/key-value-store.ts'
import type { Messages } from './messages.ts'
import { type Ctx, isMajority, type Primary, primaryOf, type ViewstampedReplica } from './state.ts'

/** Tells a client who may serve it. */
export function refuse({ status, viewNumber }: ViewstampedReplica, ctx: Ctx): void {
  ctx.reply({ type: 'notLeader', leader: status.type === 'backup' ? primaryOf(viewNumber, ctx) : null })
}

/**
 * A read takes no place in the log. The paper has the primary answer under leases (§6.3); this one asks a majority, after the
 * read came, whether they are still in its view, and so needs no clocks.
 */
export function query(state: ViewstampedReplica, { command }: Messages['query'], ctx: Ctx): void {
  const { status, commitNumber } = state
  if (status.type !== 'primary') {
    refuse(state, ctx)
    return
  }
  const opNumber = Math.max(status.barrier, commitNumber)
  status.reads.push({ caller: ctx.caller, command, round: status.round + 1, opNumber })
  sendCommit(state, status, ctx)
}

/** Shows that the primary lives, and asks whether it still is the primary. */
export function sendCommit(state: ViewstampedReplica, primary: Primary, ctx: Ctx): void {
  const { viewNumber, commitNumber, checkpoint, log } = state
  const round = ++primary.round
  const opNumber = checkpoint.opNumber + log.length
  ctx.broadcast({ type: 'commit', viewNumber, opNumber, commitNumber, round })
  serveReads(state, primary, ctx)
}

/** Answers the reads that are confirmed and whose operations are executed, in the order in which they came. */
export function serveReads(state: ViewstampedReplica, primary: Primary, ctx: Ctx): void {
  const { machine = keyValueStore } = ctx.options
  for (let read = primary.reads[0]; read !== undefined; read = primary.reads[0]) {
    const { round, opNumber, caller, command } = read
    const confirming = ctx.peers.filter((peer) => (primary.heard[peer] ?? 0) >= round)
    if (state.commitNumber < opNumber || !isMajority(confirming.length + 1, ctx)) return
    ctx.replyTo(caller, { type: 'result', output: machine.read(state.replica.machine, command) })
    primary.reads.shift()
  }
}
