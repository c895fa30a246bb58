import { setField } from '../../simulator/data/kind.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../simulator/node/parsed-options.ts'
import * as is from '../../simulator/options/checks.ts'
import {
  type CommitStep,
  commitProcess,
  type Decision,
  type TransactionId,
} from '../problems/atomic-commit.ts'
import { without } from '../problems/node-lists.ts'
import {
  canPromise,
  checkResource,
  getResource,
  type TransactionalResource,
} from '../problems/transactional-resource.ts'
import { checkBug, selectRules, type TwoPhaseCommitBug } from './bugs.ts'
import { type DtLog, force, write } from './log.ts'
import type { TwoPhaseCommitMessage } from './messages.ts'

/** Options for `participant`. */
export interface ParticipantOptions {
  /**
   * The participant's vote if it has no `resource`.
   * @defaultValue 'yes'
   */
  readonly vote?: 'yes' | 'no'
  /** The data that the participant manages, which determines its votes. */
  readonly resource?: TransactionalResource
  /**
   * How long an uncertain participant waits before each request for the decision, in µs.
   * @defaultValue 200 ms
   */
  readonly timeout?: Micros
  /** A planted bug, by its name in `twoPhaseCommitBugs`. */
  readonly bug?: TwoPhaseCommitBug
}

/**
 * A participant's state for one transaction. `uncertain`: it has voted yes and does not know the
 * decision. `work` is its share of the transaction's operations.
 */
type TransactionState =
  | { status: 'uncertain'; coordinator: NodeId; participants: readonly NodeId[]; work: unknown }
  | { status: Decision; coordinator: NodeId | null }

/** The state of a participant. */
export interface Participant extends DtLog<CommitStep> {
  /** The resource's committed state. */
  database: unknown
  /**
   * The state of each transaction, rebuilt from the log. Decisions are kept because other
   * participants may request them.
   */
  transactions: Record<TransactionId, TransactionState>
  /** The locks held by uncertain transactions. */
  locks: Record<string, TransactionId>
}

type Ctx = Context<TwoPhaseCommitMessage, ParticipantOptions, 'decision'>

const definition = defineNode<Participant, TwoPhaseCommitMessage, ParticipantOptions, 'decision'>(
  'participant',
  {
    initial: (options) => ({
      log: [],
      // The log records not yet forced to disk.
      tail: [],
      database: getResource(options).initial(),
      transactions: {},
      locks: {},
    }),
    persistent: ['log', 'database'],
    // The fields that can grow long, whose writes are tracked entry by entry.
    logs: ['log'],
    boot: recover,
    on: {
      voteReq(state, { transaction, participants, work }, ctx) {
        const entry = state.transactions[transaction]
        if (entry === undefined && canPromise(state, work, ctx)) {
          const vote: CommitStep = {
            type: 'yes',
            transaction,
            coordinator: ctx.from,
            participants,
            work,
          }
          selectRules(ctx.options.bug).logYes(state, vote)
          prepare(state, vote, ctx)
          ctx.output({ type: 'prepared', transaction, work })
          ctx.after(ctx.options.timeout ?? defaultTimeout, 'decision', transaction)
        } else if (entry === undefined) voteNo(state, transaction, ctx)
        sendVote(state, transaction, ctx)
      },
      commit(state, { transaction }, ctx) {
        decide(state, transaction, 'commit', ctx)
        const entry = state.transactions[transaction]
        if (entry?.status === 'commit' && entry.coordinator !== null)
          ctx.send(entry.coordinator, { type: 'ack', transaction })
      },
      abort(state, { transaction }, ctx) {
        decide(state, transaction, 'abort', ctx)
      },
      decisionReq(state, { transaction }, ctx) {
        // A participant that has not voted may abort unilaterally.
        if (state.transactions[transaction] === undefined) voteNo(state, transaction, ctx)
        const { status } = state.transactions[transaction]!
        if (status !== 'uncertain') ctx.reply({ type: status, transaction })
      },
    },
    steady: ['decision'],
    timeout: {
      decision(state, ctx, transaction) {
        if (selectRules(ctx.options.bug).mayAbortAlone()) decide(state, transaction, 'abort', ctx)
        else requestDecision(state, transaction, ctx)
      },
    },
  },
)

/**
 * A participant of two-phase commit with the cooperative termination protocol (Bernstein,
 * Hadzilacos & Goodman 1987, §7.4). The vote request carries the work, so there is no separate
 * execution phase.
 * @throws UsageError for invalid options.
 * @example
 * const alice = participant({ resource: ledger({ savings: 100 }) }) // votes no on an overdraft
 * const bob = participant({ vote: 'no' }) // always votes no
 */
export const participant = withOptionChecks(definition, 'participant()', {
  vote: is.oneOf(['yes', 'no']),
  resource: checkResource,
  timeout: is.time(),
  bug: checkBug,
})

const defaultTimeout = ms(200)

/**
 * Replays the log. Uncertain transactions reacquire their locks and request the decision
 * immediately (§7.4).
 */
function recover(state: Participant, ctx: Ctx): void {
  for (const record of state.log)
    if (record.type === 'yes') prepare(state, record, ctx)
    else applyDecision(state, record.transaction, record.type, ctx)
  for (const transaction of listUncertainTransactions(state))
    requestDecision(state, transaction, ctx)
}

function prepare(state: Participant, vote: Extract<CommitStep, { type: 'yes' }>, ctx: Ctx): void {
  const { transaction, coordinator, participants, work } = vote
  state.transactions[transaction] = { status: 'uncertain', coordinator, participants, work }
  for (const lock of getResource(ctx.options).locks(work)) setField(state.locks, lock, transaction)
}

/**
 * Aborts without having voted yes. The record is forced so that a late vote request cannot get a
 * yes.
 */
function voteNo(state: Participant, transaction: TransactionId, ctx: Ctx): void {
  force(state, { type: 'abort', transaction })
  applyDecision(state, transaction, 'abort', ctx)
}

function sendVote(state: Participant, transaction: TransactionId, ctx: Ctx): void {
  const entry = state.transactions[transaction]!
  if (entry.status === 'uncertain') {
    const result = getResource(ctx.options).read(state.database, entry.work)
    ctx.reply({ type: 'yes', transaction, result })
  } else if (entry.status === 'abort') ctx.reply({ type: 'no', transaction })
}

/** Logs and applies a decision. A commit is forced and acknowledged; an abort is neither. */
function decide(
  state: Participant,
  transaction: TransactionId,
  decision: Decision,
  ctx: Ctx,
): void {
  const entry = state.transactions[transaction]
  if (entry?.status !== 'uncertain') return
  if (ctx.from !== entry.coordinator && ctx.from !== ctx.self)
    ctx.note('a participant learns the decision from another')
  if (decision === 'abort') write(state, { type: 'abort', transaction })
  else {
    force(state, { type: 'commit', transaction })
    getResource(ctx.options).apply(state.database, entry.work)
  }
  applyDecision(state, transaction, decision, ctx)
  ctx.output({ type: 'decided', transaction, decision })
}

function applyDecision(
  state: Participant,
  transaction: TransactionId,
  decision: Decision,
  ctx: Ctx,
): void {
  const entry = state.transactions[transaction]
  if (entry?.status === 'uncertain')
    for (const lock of getResource(ctx.options).locks(entry.work)) delete state.locks[lock]
  state.transactions[transaction] = { status: decision, coordinator: entry?.coordinator ?? null }
  ctx.cancel('decision', transaction)
}

/**
 * The cooperative termination protocol (§7.4): any participant that has decided, or has not voted,
 * can supply the decision.
 */
function requestDecision(state: Participant, transaction: TransactionId, ctx: Ctx): void {
  const entry = state.transactions[transaction]
  if (entry?.status !== 'uncertain') return
  ctx.note('an uncertain participant asks for the decision')
  const others = without(entry.participants, ctx.self)
  ctx.broadcast({ type: 'decisionReq', transaction }, [entry.coordinator, ...others])
  ctx.after(ctx.options.timeout ?? defaultTimeout, 'decision', transaction)
}

function listUncertainTransactions({ transactions }: Participant): TransactionId[] {
  return Object.keys(transactions).filter((id) => transactions[id]!.status === 'uncertain')
}

/** Whether it has voted yes on some transaction and does not know its outcome. */
export function isUncertain(participant: Participant): boolean {
  return listUncertainTransactions(participant).length > 0
}

/** Whether the participant has reached `decision` on any transaction. */
export function hasDecided(participant: Participant, decision: Decision): boolean {
  return Object.values(participant.transactions).some(({ status }) => status === decision)
}

/** Adapts participants to the atomic commitment properties. */
export const participantProcess = commitProcess(participant, ({ log, tail }) => ({
  length: log.length + tail.length,
  at: (index) => (index < log.length ? log[index] : tail[index - log.length])!,
}))
