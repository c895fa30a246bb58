import { fromKeys } from '../../simulator/data/collections.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../simulator/node/parsed-options.ts'
import * as is from '../../simulator/options/checks.ts'
import { commitProcess, type TransactionId } from '../problems/atomic-commit.ts'
import { checkBug, selectRules, type TwoPhaseCommitBug } from './bugs.ts'
import { type DtLog, write } from './log.ts'
import type { TwoPhaseCommitMessage } from './messages.ts'
import type { CoordinatorRecord } from './rules.ts'

/** Options for `coordinator`. */
export interface CoordinatorOptions {
  /**
   * If set, the coordinator begins one transaction with these participants on its first start.
   * Otherwise only clients begin transactions.
   */
  readonly participants?: readonly NodeId[]
  /**
   * How long to wait for votes, and for acknowledgements before a commit is sent again, in µs.
   * @defaultValue 200 ms
   */
  readonly timeout?: Micros
  /** A planted bug, by its name in `twoPhaseCommitBugs`. */
  readonly bug?: TwoPhaseCommitBug
}

/** A transaction in its voting phase: who has voted `yes`, and what they read (`results`). */
interface VoteCollection {
  participants: readonly NodeId[]
  yes: NodeId[]
  results: Record<NodeId, unknown>
  client: Caller | null
}

/** The state of a coordinator. */
export interface Coordinator extends DtLog<CoordinatorRecord> {
  /** Incarnation count. Part of transaction ids, so that they stay unique across crashes. */
  lives: number
  /** The latest request of each client. */
  requests: Record<NodeId, number>
  /** The number of transactions begun in this incarnation. */
  begun: number
  /** Transactions whose votes are not all in. */
  voting: Record<TransactionId, VoteCollection>
  /** For each committed transaction, the participants that have not yet acknowledged. */
  committed: Record<TransactionId, NodeId[]>
}

type Ctx = Context<TwoPhaseCommitMessage, CoordinatorOptions, 'votes' | 'acks'>

const defaultTimeout = ms(200)

const definition = defineNode<
  Coordinator,
  TwoPhaseCommitMessage,
  CoordinatorOptions,
  'votes' | 'acks'
>('coordinator', {
  initial: () => ({
    log: [],
    // The log records not yet forced to disk.
    tail: [],
    lives: 0,
    requests: {},
    begun: 0,
    voting: {},
    committed: {},
  }),
  persistent: ['log', 'lives', 'requests'],
  // The fields that can grow long, whose writes are tracked entry by entry.
  logs: ['log'],
  boot(state, ctx) {
    state.lives++
    recover(state, ctx)
    const { participants } = ctx.options
    if (state.lives > 1 || participants === undefined) return
    beginTransaction(
      state,
      fromKeys(participants, () => null),
      null,
      ctx,
    )
  },
  on: {
    begin(state, { request, work }, ctx) {
      if (request <= (state.requests[ctx.from] ?? 0)) return
      state.requests[ctx.from] = request
      beginTransaction(state, work, ctx.caller, ctx)
    },
    yes(state, { transaction, result }, ctx) {
      const voting = state.voting[transaction]
      if (voting === undefined) {
        replyWithDecision(state, transaction, ctx)
        return
      }
      if (voting.yes.includes(ctx.from)) return
      voting.yes.push(ctx.from)
      voting.results[ctx.from] = result
      if (voting.yes.length === voting.participants.length) commit(state, transaction, voting, ctx)
    },
    no(state, { transaction }, ctx) {
      abort(state, transaction, ctx)
    },
    ack(state, { transaction }, ctx) {
      const missing = state.committed[transaction]?.filter((id) => id !== ctx.from)
      if (missing === undefined) return
      state.committed[transaction] = missing
      if (missing.length === 0) endTransaction(state, transaction, ctx)
    },
    decisionReq(state, { transaction }, ctx) {
      if (state.voting[transaction] === undefined) replyWithDecision(state, transaction, ctx)
    },
  },
  steady: ['votes', 'acks'],
  timeout: {
    votes(state, ctx, transaction) {
      ctx.note('the coordinator gives up waiting for votes')
      abort(state, transaction, ctx)
    },
    acks(state, ctx, transaction) {
      const missing = state.committed[transaction]
      if (missing !== undefined) broadcastCommit(transaction, missing, ctx)
    },
  },
})

/**
 * The coordinator of two-phase commit with presumed abort (Bernstein, Hadzilacos & Goodman 1987,
 * §7.4, Figure 7-3).
 * @throws UsageError for invalid options.
 * @example
 * scenario({
 *   title: 'Two participants commit',
 *   nodes: {
 *     coordinator: coordinator({ participants: ['alice', 'bob'] }),
 *     alice: participant(),
 *     bob: participant(),
 *   },
 *   until: seconds(5),
 *   holds: [...twoPhaseCommitInvariants],
 * })
 */
export const coordinator = withOptionChecks(definition, 'coordinator()', {
  participants: is.names([]),
  timeout: is.time(),
  bug: checkBug,
})

/**
 * Recovery (§7.4): resends each commit that has no end record. All other transactions are presumed
 * aborted.
 */
function recover(state: Coordinator, ctx: Ctx): void {
  for (const record of state.log)
    if (record.type === 'commit') state.committed[record.transaction] = [...record.participants]
    else delete state.committed[record.transaction]
  for (const [transaction, missing] of Object.entries(state.committed))
    broadcastCommit(transaction, missing, ctx)
}

function beginTransaction(
  state: Coordinator,
  work: Readonly<Record<NodeId, unknown>>,
  client: Caller | null,
  ctx: Ctx,
): void {
  const transaction = `${ctx.self}.${state.lives}.${++state.begun}`
  const participants = Object.keys(work)
  state.voting[transaction] = { participants, yes: [], results: {}, client }
  for (const id of participants)
    ctx.send(id, { type: 'voteReq', transaction, participants, work: work[id] })
  if (participants.length > 0)
    ctx.after(ctx.options.timeout ?? defaultTimeout, 'votes', transaction)
  else {
    // Nobody can vote no, and nobody will acknowledge.
    commit(state, transaction, state.voting[transaction], ctx)
    endTransaction(state, transaction, ctx)
  }
}

function commit(
  state: Coordinator,
  transaction: TransactionId,
  voting: VoteCollection,
  ctx: Ctx,
): void {
  const participants = [...voting.participants]
  selectRules(ctx.options.bug).logCommit(state, { type: 'commit', transaction, participants })
  const { client, results } = voting
  if (client) ctx.replyTo(client, { type: 'outcome', transaction, decision: 'commit', results })
  delete state.voting[transaction]
  ctx.cancel('votes', transaction)
  state.committed[transaction] = [...participants]
  broadcastCommit(transaction, participants, ctx)
}

function broadcastCommit(transaction: TransactionId, to: readonly NodeId[], ctx: Ctx): void {
  ctx.broadcast({ type: 'commit', transaction }, to)
  ctx.after(ctx.options.timeout ?? defaultTimeout, 'acks', transaction)
}

/**
 * Presumed abort: the record is only written, not forced to disk, no acknowledgements are awaited,
 * and the transaction is forgotten immediately.
 */
function abort(state: Coordinator, transaction: TransactionId, ctx: Ctx): void {
  const voting = state.voting[transaction]
  if (voting === undefined) return
  write(state, { type: 'abort', transaction })
  const { client, participants } = voting
  if (client) ctx.replyTo(client, { type: 'outcome', transaction, decision: 'abort', results: {} })
  ctx.broadcast({ type: 'abort', transaction }, participants)
  delete state.voting[transaction]
  ctx.cancel('votes', transaction)
}

function endTransaction(state: Coordinator, transaction: TransactionId, ctx: Ctx): void {
  write(state, { type: 'end', transaction })
  delete state.committed[transaction]
  ctx.cancel('acks', transaction)
}

/**
 * Replies with the outcome of a transaction whose voting is over. An unknown transaction is
 * presumed aborted.
 */
function replyWithDecision(state: Coordinator, transaction: TransactionId, ctx: Ctx): void {
  const isCommitted = state.committed[transaction] !== undefined
  if (!isCommitted) ctx.note('the coordinator presumes abort')
  ctx.reply({ type: isCommitted ? 'commit' : 'abort', transaction })
}

/** Adapts the coordinator to the atomic commitment properties. */
export const coordinatorProcess = commitProcess(coordinator, ({ log, tail }) => ({
  length: log.length + tail.length,
  at(index) {
    const record = (index < log.length ? log[index] : tail[index - log.length])!
    return record.type === 'end' ? null : record
  },
}))
