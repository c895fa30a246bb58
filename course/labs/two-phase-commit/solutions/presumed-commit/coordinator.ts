/**
 * The coordinator. It stores a start record before it asks for votes, commits by deleting that
 * record, and keeps the record of an abort until every participant has acknowledged it. A
 * transaction without a record has therefore committed, or else nobody is uncertain about it.
 */
import { type Caller, type Context, defineNode, ms, type NodeId } from 'lightcone'
import type { Begin, Decision, Message } from '../../starter/messages.ts'

interface StartRecord {
  readonly caller: Caller
  readonly work: Begin['work']
  phase: 'voting' | 'aborting'
}

/** The progress of the current phase. After a crash, the phase starts again. */
interface Round {
  /** The participants whose yes vote or acknowledgement is missing. */
  missing: NodeId[]
  readonly results: Record<NodeId, unknown>
  attempts: number
}

interface Coordinator {
  transactionCount: number
  /** The highest request number of each client. */
  requests: Record<NodeId, number>
  records: Record<string, StartRecord>
  rounds: Record<string, Round>
}

type Ctx = Context<Message>

const retryInterval = ms(120)
const prepareAttempts = 4
/** Ids have a fixed width, so that an older transaction sorts before a younger one. */
const idDigits = 8

export const coordinatorNode = defineNode<Coordinator, Message>('coordinator', {
  initial: () => ({ transactionCount: 0, requests: {}, records: {}, rounds: {} }),
  // <coordinator-storage>
  persistent: ['transactionCount', 'requests', 'records'],
  // </coordinator-storage>
  boot(state, ctx) {
    // <recover>
    for (const transaction of Object.keys(state.records)) startRound(state, ctx, transaction)
    // </recover>
  },
  on: {
    begin(state, { request, work }, ctx) {
      // <begin>
      if (request <= (state.requests[ctx.from] ?? 0)) return
      // </begin>
      state.requests[ctx.from] = request
      const transaction = `t${String(++state.transactionCount).padStart(idDigits, '0')}`
      state.records[transaction] = { caller: ctx.caller, work, phase: 'voting' }
      startRound(state, ctx, transaction)
    },
    vote(state, { transaction, vote, result }, ctx) {
      const round = state.rounds[transaction]
      if (round === undefined || state.records[transaction]?.phase !== 'voting') return
      round.results[ctx.from] = result
      // <count-vote>
      if (vote === 'no') return decide(state, ctx, transaction, 'abort')
      round.missing = round.missing.filter((id) => id !== ctx.from)
      if (round.missing.length === 0) decide(state, ctx, transaction, 'commit')
      // </count-vote>
    },
    ack(state, { transaction }, ctx) {
      if (state.records[transaction]?.phase !== 'aborting') return
      const round = state.rounds[transaction]!
      // <count-ack>
      round.missing = round.missing.filter((id) => id !== ctx.from)
      // </count-ack>
      if (round.missing.length === 0) forget(state, ctx, transaction)
    },
    query(state, { transaction }, ctx) {
      // <answer-query>
      const phase = state.records[transaction]?.phase
      if (phase === 'voting') return
      const decision = phase === 'aborting' ? 'abort' : 'commit'
      // </answer-query>
      ctx.reply({ type: 'decision', transaction, decision })
    },
  },
  timeout: {
    retry(state, ctx, transaction) {
      // <retry>
      const isVoting = state.records[transaction]!.phase === 'voting'
      if (isVoting && state.rounds[transaction]!.attempts === prepareAttempts)
        decide(state, ctx, transaction, 'abort')
      else sendRequests(state, ctx, transaction)
      // </retry>
    },
  },
})

function startRound(state: Coordinator, ctx: Ctx, transaction: string): void {
  const missing = Object.keys(state.records[transaction]!.work)
  state.rounds[transaction] = { missing, results: {}, attempts: 0 }
  sendRequests(state, ctx, transaction)
}

function sendRequests(state: Coordinator, ctx: Ctx, transaction: string): void {
  const { phase, work } = state.records[transaction]!
  const round = state.rounds[transaction]!
  const participants = Object.keys(work)
  round.attempts++
  for (const id of round.missing)
    if (phase === 'voting')
      ctx.send(id, { type: 'prepare', transaction, work: work[id], participants })
    else ctx.send(id, { type: 'decision', transaction, decision: 'abort' })
  ctx.after(retryInterval, 'retry', transaction)
}

function decide(state: Coordinator, ctx: Ctx, transaction: string, decision: Decision): void {
  const record = state.records[transaction]!
  const results = { ...state.rounds[transaction]!.results }
  ctx.replyTo(record.caller, { type: 'outcome', transaction, decision, results })
  if (decision === 'commit') {
    // <commit>
    forget(state, ctx, transaction)
    ctx.broadcast({ type: 'decision', transaction, decision }, Object.keys(record.work))
    // </commit>
  } else {
    record.phase = 'aborting'
    startRound(state, ctx, transaction)
  }
}

function forget(state: Coordinator, ctx: Ctx, transaction: string): void {
  delete state.records[transaction]
  delete state.rounds[transaction]
  ctx.cancel('retry', transaction)
}
