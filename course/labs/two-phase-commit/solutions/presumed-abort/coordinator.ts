/**
 * The coordinator. It remembers a commit until every participant has acknowledged it, and forgets
 * an abort at once. A transaction that it does not know has therefore aborted, or else nobody is
 * uncertain about it.
 */
import { type Caller, type Context, defineNode, ms, type NodeId } from 'lightcone'
import type { Decision, Message } from '../../starter/messages.ts'
import { appendRecord, emit, type Log, readRecords, releaseEffects } from './log.ts'

type LogRecord =
  | { readonly type: 'begin'; readonly client: NodeId; readonly request: number }
  | { readonly type: 'commit'; readonly transaction: string; readonly participants: NodeId[] }
  | { readonly type: 'end'; readonly transaction: string }

/** A transaction whose votes are being collected. A crash aborts it. */
interface Poll {
  readonly caller: Caller
  readonly participants: NodeId[]
  readonly yesVoters: NodeId[]
  readonly results: Record<NodeId, unknown>
}

interface Coordinator extends Log {
  /** The highest request number of each client. */
  requests: Map<NodeId, number>
  polls: Map<string, Poll>
  /** For each committed transaction, the participants that have not acknowledged it. */
  unacknowledged: Map<string, NodeId[]>
}

type Ctx = Context<Message>

const voteTimeout = ms(300)
const resendInterval = ms(200)

export const coordinatorNode = defineNode<Coordinator, Message>('coordinator', {
  initial: () => ({ held: [], requests: new Map(), polls: new Map(), unacknowledged: new Map() }),
  boot(state, ctx) {
    // <recover>
    for (const record of readRecords<LogRecord>(ctx)) applyRecord(state, record)
    // </recover>
    for (const transaction of state.unacknowledged.keys()) sendCommit(state, ctx, transaction)
  },
  on: {
    begin(state, { request, work }, ctx) {
      // <begin>
      if (request <= (state.requests.get(ctx.from) ?? 0)) return
      write(state, ctx, { type: 'begin', client: ctx.from, request })
      const transaction = `${ctx.from}/${request}`
      // </begin>
      const participants = Object.keys(work)
      state.polls.set(transaction, { caller: ctx.caller, participants, yesVoters: [], results: {} })
      for (const to of participants) {
        const message = { type: 'prepare', transaction, work: work[to], participants } as const
        emit(state, ctx, { to, message })
      }
      ctx.after(voteTimeout, 'giveUp', transaction)
    },
    vote(state, { transaction, vote, result }, ctx) {
      const poll = state.polls.get(transaction)
      if (poll === undefined) return
      poll.results[ctx.from] = result
      // <count-vote>
      if (vote === 'no') return decide(state, ctx, transaction, 'abort')
      if (!poll.yesVoters.includes(ctx.from)) poll.yesVoters.push(ctx.from)
      if (poll.yesVoters.length === poll.participants.length)
        decide(state, ctx, transaction, 'commit')
      // </count-vote>
    },
    ack(state, { transaction }, ctx) {
      const waiting = state.unacknowledged.get(transaction)
      if (waiting === undefined) return
      // <count-ack>
      const rest = waiting.filter((id) => id !== ctx.from)
      // </count-ack>
      if (rest.length > 0) state.unacknowledged.set(transaction, rest)
      else write(state, ctx, { type: 'end', transaction })
    },
    query(state, { transaction }, ctx) {
      // <answer-query>
      if (state.polls.has(transaction)) return
      const decision = state.unacknowledged.has(transaction) ? 'commit' : 'abort'
      // </answer-query>
      // <send-answer>
      emit(state, ctx, { to: ctx.from, message: { type: 'decision', transaction, decision } })
      // </send-answer>
    },
  },
  timeout: {
    giveUp(state, ctx, transaction) {
      // <give-up>
      decide(state, ctx, transaction, 'abort')
      // </give-up>
    },
    resend: sendCommit,
  },
  disk: { synced: releaseEffects },
})

function decide(state: Coordinator, ctx: Ctx, transaction: string, decision: Decision): void {
  const { caller, participants, results } = state.polls.get(transaction)!
  state.polls.delete(transaction)
  ctx.cancel('giveUp', transaction)
  if (decision === 'commit') {
    // <commit>
    write(state, ctx, { type: 'commit', transaction, participants })
    sendCommit(state, ctx, transaction)
    // </commit>
  } else
    for (const to of participants)
      emit(state, ctx, { to, message: { type: 'decision', transaction, decision } })
  emit(state, ctx, { caller, message: { type: 'outcome', transaction, decision, results } })
}

function sendCommit(state: Coordinator, ctx: Ctx, transaction: string): void {
  const waiting = state.unacknowledged.get(transaction)
  if (waiting === undefined) return
  for (const to of waiting)
    emit(state, ctx, { to, message: { type: 'decision', transaction, decision: 'commit' } })
  // <resend>
  ctx.after(resendInterval, 'resend', transaction)
  // </resend>
}

function write(state: Coordinator, ctx: Ctx, record: LogRecord): void {
  appendRecord(state, ctx, record)
  applyRecord(state, record)
}

function applyRecord(state: Coordinator, record: LogRecord): void {
  if (record.type === 'begin') state.requests.set(record.client, record.request)
  else if (record.type === 'commit')
    state.unacknowledged.set(record.transaction, record.participants)
  else state.unacknowledged.delete(record.transaction)
}
