import { type Ballot, compareBallots } from '../../../protocols/paxos/ballot.ts'
import { addOnce, difference } from '../../../protocols/problems/node-lists.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { getField } from '../../../simulator/data/kind.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { isMet, requiredAcks } from './consistency.ts'
import { compareProposals, type Proposal, type StatementResponse } from './messages.ts'
import { ANY_RING } from './replica.ts'
import { isSystemKey } from './ring.ts'
import { type Columns, createUpdate, emptyRow, liveColumns, mergeRows, type Row } from './rows.ts'
import {
  type CassandraNode,
  type Ctx,
  createNodeLocator,
  endRequest,
  getLayout,
  type Handlers,
  isUp,
  type PaxosRequest,
  registerRequest,
} from './state.ts'

/** The range of the random delay before a rejected transaction is retried. */
const BACK_OFF = [ms(1), ms(50)] as const

/**
 * Coordinates a lightweight transaction: the key's replicas run leaderless Paxos to agree on its
 * next write.
 */
export function coordinateTransaction(
  state: CassandraNode,
  statement: PaxosRequest['statement'],
  ctx: Ctx,
): void {
  const transaction: PaxosRequest = {
    type: 'propose',
    statement,
    caller: ctx.caller,
    ballot: { round: 0, proposer: '' },
    phase: 'prepare',
    // The responses required for a quorum; set by `prepare`.
    needs: [],
    sentTo: [],
    promises: {},
    answeredBy: [],
    refusedBy: [],
    proposal: null,
    // The response to send once the proposal completes; stays `null` for another coordinator's.
    result: null,
  }
  const requestId = registerRequest(state, transaction, ctx)
  prepare(state, requestId, transaction, ctx)
}

/**
 * Starts phase 1 with a ballot above all seen so far. The ballot's round becomes the write's
 * timestamp.
 */
function prepare(
  state: CassandraNode,
  requestId: string,
  transaction: PaxosRequest,
  ctx: Ctx,
): void {
  // After a ring change the timer of an earlier back-off may be running. It would start yet another
  // ballot, even after the write has been proposed.
  ctx.cancel('back-off', requestId)
  const { statement } = transaction
  const { key } = statement
  const locate = createNodeLocator(ctx)
  const { site } = locate(ctx.self)
  // The keepers are the fixed replicas of the system key that stores the ring.
  const { keepers } = state.ring!
  const placement = getLayout(state, ctx)
  // The pending replicas of a join or leave vote too.
  const { natural, pending } = isSystemKey(key)
    ? { natural: keepers, pending: [] }
    : placement.replicasOf(key)
  const isLocal =
    (statement.type === 'update' ? statement.serial : statement.consistency) === 'LOCAL_SERIAL'
  const participants = [...natural, ...pending].filter(
    (node) => !isLocal || locate(node).site === site,
  )
  const level = isLocal ? 'LOCAL_QUORUM' : 'QUORUM'
  const factors = isSystemKey(key) ? new Map([['', keepers.length]]) : placement.factors
  transaction.needs = requiredAcks(level, factors, site, pending, locate)
  transaction.sentTo = participants.filter((node) => isUp(state, node))
  if (!isMet(transaction.needs, transaction.sentTo, locate)) {
    endRequest(state, requestId, { type: 'unavailable' }, ctx)
    return
  }
  state.lastTimestamp = Math.max(ctx.now, state.lastTimestamp + 1, transaction.ballot.round + 1)
  // Including the generation keeps ballots unique across restarts.
  transaction.ballot = { round: state.lastTimestamp, proposer: `${ctx.self}.${state.generation}` }
  transaction.phase = 'prepare'
  transaction.promises = {}
  transaction.proposal = null
  transaction.result = null
  const { ballot, sentTo } = transaction
  ctx.broadcast(
    { type: 'paxosPrepare', request: requestId, epoch: getEpochForKey(state, key), key, ballot },
    sentTo,
  )
}

const getEpochForKey = ({ ring }: CassandraNode, key: string) =>
  isSystemKey(key) ? ANY_RING : ring!.epoch

/**
 * Returns the transaction that a response belongs to, or `null` if its ballot or phase is outdated.
 */
function findTransaction(
  state: CassandraNode,
  { request, ballot }: { readonly request: string; readonly ballot: Ballot },
  phase: PaxosRequest['phase'],
): PaxosRequest | null {
  const transaction = state.requests[request]
  if (transaction?.type !== 'propose' || transaction.phase !== phase) return null
  const expected = phase === 'commit' ? transaction.proposal!.ballot : transaction.ballot
  return compareBallots(ballot, expected) === 0 ? transaction : null
}

export const transactionHandlers = {
  paxosPromise(state, message, ctx) {
    const transaction = findTransaction(state, message, 'prepare')
    if (transaction === null) return
    const { accepted, committed, row } = message
    transaction.promises[ctx.from] = { accepted, committed, row }
    if (isMet(transaction.needs, Object.keys(transaction.promises), createNodeLocator(ctx)))
      handlePromiseQuorum(state, message.request, transaction, ctx)
  },
  paxosAccepted(state, message, ctx) {
    const transaction = findTransaction(state, message, 'propose')
    if (transaction === null) return
    if (!recordAckAndCheckQuorum(transaction, ctx)) {
      timeOutIfIndeterminate(state, message.request, transaction, ctx)
      return
    }
    const { proposal, result } = transaction
    // A no-op needs no commit.
    if (proposal!.row === null) endRequest(state, message.request, result!, ctx)
    else sendCommit(state, message.request, transaction, proposal!, [], ctx)
  },
  paxosCommitted(state, message, ctx) {
    const transaction = findTransaction(state, message, 'commit')
    if (transaction === null || !recordAckAndCheckQuorum(transaction, ctx)) return
    if (transaction.result === null) prepare(state, message.request, transaction, ctx)
    else endRequest(state, message.request, transaction.result, ctx)
  },
  /**
   * Handles a rejection in favour of a higher ballot: backs off and retries, unless the client's
   * write could still be chosen.
   */
  paxosRejected(state, message, ctx) {
    const { request, promised: other } = message
    const transaction =
      findTransaction(state, message, 'prepare') ?? findTransaction(state, message, 'propose')
    if (transaction === null) return
    const { refusedBy, sentTo } = transaction
    if (mayTakeEffect(transaction)) {
      // The proposal can overtake its prepare, whose rejection then says nothing about the write.
      if (message.mayHaveAccepted) return
      addOnce(refusedBy, ctx.from)
      if (refusedBy.length < sentTo.length) {
        timeOutIfIndeterminate(state, request, transaction, ctx)
        return
      }
    }
    transaction.phase = 'back-off'
    transaction.ballot = {
      ...transaction.ballot,
      round: Math.max(transaction.ballot.round, other.round),
    }
    ctx.after(BACK_OFF, 'back-off', request)
  },
} satisfies Handlers

const findHighestProposal = (proposals: readonly (Proposal | null)[]): Proposal | null =>
  proposals.reduce((a, b) => (compareProposals(b, a) > 0 ? b : a), null)

/**
 * With a quorum of promises, first finishes any in-progress proposal and then runs the client's
 * statement.
 */
function handlePromiseQuorum(
  state: CassandraNode,
  requestId: string,
  transaction: PaxosRequest,
  ctx: Ctx,
): void {
  const { promises, ballot, statement } = transaction
  const { rules } = ctx.options
  const receivedPromises = Object.values(promises)
  const accepted = findHighestProposal(receivedPromises.map((promise) => promise.accepted))
  const committed = findHighestProposal(receivedPromises.map((promise) => promise.committed))
  const isUnfinished = compareProposals(accepted, committed) > 0
  // An accepted no-op needs no finishing: it already prevents older proposals from being chosen.
  if (isUnfinished && accepted!.row !== null && rules.finishes()) {
    ctx.note('a coordinator finishes what another one began')
    propose(state, requestId, transaction, accepted!.row, null, ctx)
    return
  }
  const upToDate = Object.keys(promises).filter(
    (node) => compareProposals(promises[node]!.committed, committed) === 0,
  )
  if (committed !== null && upToDate.length < receivedPromises.length) {
    sendCommit(state, requestId, transaction, committed, upToDate, ctx)
    return
  }
  const columns = liveColumns(
    receivedPromises.reduce((row, promise) => mergeRows(row, promise.row), emptyRow),
  )
  if (statement.type === 'update' && matchesCondition(statement.if!, columns))
    propose(
      state,
      requestId,
      transaction,
      createUpdate(statement.set, ballot.round, ctx.now),
      { type: 'compared', isApplied: true, columns },
      ctx,
    )
  else {
    const result: StatementResponse =
      statement.type === 'select'
        ? { type: 'selected', columns }
        : { type: 'compared', isApplied: false, columns }
    // The correct rule proposes a no-op, so that no older proposal can be chosen later.
    if (rules.proposesNothing()) propose(state, requestId, transaction, null, result, ctx)
    else endRequest(state, requestId, result, ctx)
  }
}

function matchesCondition(condition: Columns, columns: Columns): boolean {
  return Object.entries(condition).every(([name, value]) =>
    equal(getField(columns, name) ?? null, value),
  )
}

function propose(
  state: CassandraNode,
  requestId: string,
  transaction: PaxosRequest,
  row: Row | null,
  result: StatementResponse | null,
  ctx: Ctx,
): void {
  const { statement, ballot, sentTo } = transaction
  const proposal = { ballot, row }
  Object.assign(transaction, { phase: 'propose', proposal, result, answeredBy: [], refusedBy: [] })
  const epoch = getEpochForKey(state, statement.key)
  ctx.broadcast(
    { type: 'paxosPropose', request: requestId, epoch, key: statement.key, proposal },
    sentTo,
  )
}

/** Records the sender's acknowledgement and returns whether a quorum is reached. */
function recordAckAndCheckQuorum({ answeredBy, needs }: PaxosRequest, ctx: Ctx): boolean {
  if (answeredBy.includes(ctx.from)) return false
  answeredBy.push(ctx.from)
  return isMet(needs, answeredBy, createNodeLocator(ctx))
}

function sendCommit(
  state: CassandraNode,
  requestId: string,
  transaction: PaxosRequest,
  proposal: Proposal,
  upToDate: NodeId[],
  ctx: Ctx,
): void {
  const { statement, sentTo } = transaction
  Object.assign(transaction, { phase: 'commit', proposal, answeredBy: upToDate })
  const epoch = getEpochForKey(state, statement.key)
  const staleReplicas = difference(sentTo, upToDate)
  ctx.broadcast(
    { type: 'paxosCommit', request: requestId, epoch, key: statement.key, proposal },
    staleReplicas,
  )
}

/** Whether the client's own write has been proposed. */
const mayTakeEffect = ({ result, proposal }: PaxosRequest) =>
  result !== null && proposal?.row != null

/**
 * If some replicas accepted and the others refused, a later coordinator may or may not finish the
 * proposal, so the outcome is unknown.
 */
function timeOutIfIndeterminate(
  state: CassandraNode,
  requestId: string,
  transaction: PaxosRequest,
  ctx: Ctx,
): void {
  const { refusedBy, answeredBy, sentTo } = transaction
  if (
    refusedBy.length > 0 &&
    answeredBy.length > 0 &&
    refusedBy.length + answeredBy.length >= sentTo.length
  )
    endRequest(state, requestId, { type: 'timedOut' }, ctx)
}

export function retryTransaction(state: CassandraNode, ctx: Ctx, requestId: string): void {
  const transaction = state.requests[requestId]
  if (transaction?.type === 'propose') prepare(state, requestId, transaction, ctx)
}

/** Restarts a transaction after a ring change, because its replicas may have changed. */
export function restartTransaction(
  state: CassandraNode,
  requestId: string,
  transaction: PaxosRequest,
  ctx: Ctx,
): void {
  // The proposal may have been chosen, in which case the next coordinator commits it.
  if (mayTakeEffect(transaction)) endRequest(state, requestId, { type: 'timedOut' }, ctx)
  else prepare(state, requestId, transaction, ctx)
}
