import { type Ballot, compareBallots } from '../../protocols/paxos/ballot.ts'
import type { Messages, PaxosRegisters, Proposed } from './messages.ts'
import { isOfRing, keep } from './replica.ts'
import { emptyRow } from './rows.ts'
import type { CassandraNode, Ctx } from './state.ts'

const untouched: PaxosRegisters = Object.freeze({ promised: null, accepted: null, committed: null })

/** Of two with the same round the first is heard alone: rounds are the times of writes, and no two may have the same. */
function mayPromise({ promised }: PaxosRegisters, ballot: Ballot): boolean {
  return promised === null || ballot.round > promised.round || compareBallots(ballot, promised) === 0
}

/** A promise to accept nothing older, with all that the coordinator has to know of the key. */
export function promise(state: CassandraNode, message: Messages['paxosPrepare'], ctx: Ctx): void {
  const { request, epoch, key, ballot } = message
  if (!isOfRing(state, epoch, ctx)) return
  const registers = state.paxos[key] ?? untouched
  if (!mayPromise(registers, ballot)) {
    ctx.reply({ type: 'paxosRejected', request, ballot, promised: registers.promised! })
    return
  }
  const { accepted, committed } = registers
  state.paxos[key] = { promised: ballot, accepted, committed }
  ctx.reply({ type: 'paxosPromise', request, ballot, accepted, committed, row: state.rows[key] ?? emptyRow })
}

export function accept(state: CassandraNode, message: Proposed, ctx: Ctx): void {
  const { request, epoch, key, proposal } = message
  if (!isOfRing(state, epoch, ctx)) return
  const { ballot } = proposal
  const registers = state.paxos[key] ?? untouched
  if (!mayPromise(registers, ballot)) {
    ctx.reply({ type: 'paxosRejected', request, ballot, promised: registers.promised! })
    return
  }
  state.paxos[key] = { promised: ballot, accepted: proposal, committed: registers.committed }
  ctx.reply({ type: 'paxosAccepted', request, ballot })
}

/** What was chosen is written, and forgotten as a proposal. */
export function commit(state: CassandraNode, message: Proposed, ctx: Ctx): void {
  const { request, epoch, key, proposal } = message
  if (!isOfRing(state, epoch, ctx)) return
  const { ballot, row } = proposal
  const { promised, accepted, committed } = state.paxos[key] ?? untouched
  if (compareBallots(ballot, committed?.ballot ?? null) > 0)
    state.paxos[key] = {
      promised,
      accepted: compareBallots(accepted?.ballot ?? null, ballot) > 0 ? accepted : null,
      committed: proposal,
    }
  keep(state, key, row!, ctx)
  ctx.reply({ type: 'paxosCommitted', request, ballot })
}
