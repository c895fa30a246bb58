import { type Ballot, compareBallots } from '../../protocols/paxos/ballot.ts'
import type { Messages, PaxosRegisters, ProposalRequest } from './messages.ts'
import { applyWrite, checkRingEpoch } from './replica.ts'
import { emptyRow } from './rows.ts'
import type { CassandraNode, Ctx } from './state.ts'

const emptyRegisters: PaxosRegisters = Object.freeze({
  promised: null,
  accepted: null,
  committed: null,
})

/**
 * Only the first ballot of a round is promised: rounds become write timestamps, which must be
 * unique.
 */
function mayPromise({ promised }: PaxosRegisters, ballot: Ballot): boolean {
  return (
    promised === null || ballot.round > promised.round || compareBallots(ballot, promised) === 0
  )
}

/** Promises to accept no lower ballot, and replies with the key's Paxos state and row. */
export function handlePrepare(
  state: CassandraNode,
  message: Messages['paxosPrepare'],
  ctx: Ctx,
): void {
  const { request, epoch, key, ballot } = message
  if (!checkRingEpoch(state, epoch, ctx)) return
  const registers = state.paxos[key] ?? emptyRegisters
  if (!mayPromise(registers, ballot)) {
    ctx.reply({ type: 'paxosRejected', request, ballot, promised: registers.promised! })
    return
  }
  const { accepted, committed } = registers
  state.paxos[key] = { promised: ballot, accepted, committed }
  ctx.reply({
    type: 'paxosPromise',
    request,
    ballot,
    accepted,
    committed,
    row: state.rows[key] ?? emptyRow,
  })
}

export function handlePropose(state: CassandraNode, message: ProposalRequest, ctx: Ctx): void {
  const { request, epoch, key, proposal } = message
  if (!checkRingEpoch(state, epoch, ctx)) return
  const { ballot } = proposal
  const registers = state.paxos[key] ?? emptyRegisters
  if (!mayPromise(registers, ballot)) {
    ctx.reply({ type: 'paxosRejected', request, ballot, promised: registers.promised! })
    return
  }
  state.paxos[key] = { promised: ballot, accepted: proposal, committed: registers.committed }
  ctx.reply({ type: 'paxosAccepted', request, ballot })
}

/** Applies a chosen proposal and clears it from the accepted register. */
export function handleCommit(state: CassandraNode, message: ProposalRequest, ctx: Ctx): void {
  const { request, epoch, key, proposal } = message
  if (!checkRingEpoch(state, epoch, ctx)) return
  const { ballot, row } = proposal
  const { promised, accepted, committed } = state.paxos[key] ?? emptyRegisters
  if (compareBallots(ballot, committed?.ballot ?? null) > 0)
    state.paxos[key] = {
      promised,
      accepted: compareBallots(accepted?.ballot ?? null, ballot) > 0 ? accepted : null,
      committed: proposal,
    }
  applyWrite(state, key, row!, ctx)
  ctx.reply({ type: 'paxosCommitted', request, ballot })
}
