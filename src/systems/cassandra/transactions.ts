import { equal } from '../../data/equal.ts'
import { ms } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import { type Ballot, compareBallots } from '../../protocols/paxos/ballot.ts'
import { isMet, needsOf } from './consistency.ts'
import type { Answer, Messages, Proposal, SerialConsistency } from './messages.ts'
import { ANY_RING } from './replica.ts'
import { isSystemKey } from './ring.ts'
import { type Columns, emptyRow, merged, type Row, updateOf, valuesOf } from './rows.ts'
import {
  answer,
  type CassandraNode,
  type Ctx,
  endRequest,
  isUp,
  layoutOf,
  newRequest,
  type Proposing,
  placesOf,
} from './state.ts'

const BACK_OFF = [ms(1), ms(50)] as const

/**
 * A lightweight transaction: the replicas of a key agree by Paxos on what is written to it next. Each has its own ballot, and no
 * coordinator is distinguished.
 */
export function coordinateTransaction(
  state: CassandraNode,
  statement: Proposing['statement'],
  ctx: Ctx,
): void {
  const proposing: Proposing = {
    type: 'propose',
    statement,
    caller: ctx.caller,
    ballot: { round: 0, proposer: '' },
    phase: 'prepare',
    needs: [],
    sentTo: [],
    promises: {},
    answeredBy: [],
    refusedBy: [],
    proposal: null,
    result: null,
  }
  const name = newRequest(state, proposing)
  ctx.after(ctx.options.timeout, 'timeout', name)
  prepare(state, name, proposing, ctx)
}

function serialOf({ statement }: Proposing): SerialConsistency {
  if (statement.type === 'update') return statement.serial ?? 'SERIAL'
  return statement.consistency as SerialConsistency
}

/** Begins with a ballot above all that it has met; its round is the time of what it writes. */
function prepare(state: CassandraNode, name: string, proposing: Proposing, ctx: Ctx): void {
  const { key } = proposing.statement
  const placeOf = placesOf(ctx)
  const { site } = placeOf(ctx.self)
  const { keepers } = state.ring!
  const layout = layoutOf(state.ring!, ctx)
  const { natural, pending } = isSystemKey(key) ? { natural: keepers, pending: [] } : layout.replicasOf(key)
  const isLocal = serialOf(proposing) === 'LOCAL_SERIAL'
  const electorate = [...natural, ...pending].filter((node) => !isLocal || placeOf(node).site === site)
  const level = isLocal ? 'LOCAL_QUORUM' : 'QUORUM'
  const factors = isSystemKey(key) ? new Map([['', keepers.length]]) : layout.factors
  proposing.needs = needsOf(level, factors, site, pending, placeOf)
  proposing.sentTo = electorate.filter((node) => isUp(state, node))
  if (!isMet(proposing.needs, proposing.sentTo, placeOf)) {
    finish(state, name, proposing, { type: 'unavailable' }, ctx)
    return
  }
  state.lastTimestamp = Math.max(ctx.now, state.lastTimestamp + 1, proposing.ballot.round + 1)
  // No life of a node uses the ballots of another one.
  proposing.ballot = { round: state.lastTimestamp, proposer: `${ctx.self}.${state.generation}` }
  proposing.phase = 'prepare'
  proposing.promises = {}
  proposing.proposal = null
  proposing.result = null
  const { ballot, sentTo } = proposing
  ctx.broadcast({ type: 'paxosPrepare', request: name, epoch: epochFor(state, key), key, ballot }, sentTo)
}

const epochFor = ({ ring }: CassandraNode, key: string) => (isSystemKey(key) ? ANY_RING : ring!.epoch)

/** The transaction that an answer is for, if it is for its present ballot and phase. */
function awaiting(
  state: CassandraNode,
  { request, ballot }: { readonly request: string; readonly ballot: Ballot },
  phase: Proposing['phase'],
): Proposing | null {
  const proposing = state.requests[request]
  if (proposing?.type !== 'propose' || proposing.phase !== phase) return null
  const expected = phase === 'commit' ? proposing.proposal!.ballot : proposing.ballot
  return compareBallots(ballot, expected) === 0 ? proposing : null
}

export function promised(state: CassandraNode, message: Messages['paxosPromise'], ctx: Ctx): void {
  const proposing = awaiting(state, message, 'prepare')
  if (proposing === null) return
  const { accepted, committed, row } = message
  proposing.promises[ctx.from] = { accepted, committed, row }
  if (isMet(proposing.needs, Object.keys(proposing.promises), placesOf(ctx)))
    proceed(state, message.request, proposing, ctx)
}

const latest = (proposals: readonly (Proposal | null)[]): Proposal | null =>
  proposals.reduce((a, b) => (compareBallots(b?.ballot ?? null, a?.ballot ?? null) > 0 ? b : a), null)

/** With a quorum of promises: first what others have left unfinished, then what was asked for. */
function proceed(state: CassandraNode, name: string, proposing: Proposing, ctx: Ctx): void {
  const { promises, ballot, statement } = proposing
  const { rules } = ctx.options
  const all = Object.values(promises)
  const accepted = latest(all.map((promise) => promise.accepted))
  const committed = latest(all.map((promise) => promise.committed))
  const isUnfinished = compareBallots(accepted?.ballot ?? null, committed?.ballot ?? null) > 0
  // Who accepted nothing at all as the latest has seen to it that nothing before can be chosen.
  if (isUnfinished && accepted!.row !== null && rules.finishes()) {
    ctx.note('a coordinator finishes what another one began')
    propose(state, name, proposing, accepted!.row, null, ctx)
    return
  }
  const having = Object.keys(promises).filter(
    (node) => compareBallots(promises[node]!.committed?.ballot ?? null, committed?.ballot ?? null) === 0,
  )
  if (committed !== null && having.length < all.length) {
    sendCommit(state, name, proposing, committed, having, ctx)
    return
  }
  const columns = valuesOf(all.reduce((row, promise) => merged(row, promise.row), emptyRow))
  if (statement.type === 'update' && holds(statement.if!, columns))
    propose(
      state,
      name,
      proposing,
      updateOf(statement.set, ballot.round, ctx.now),
      { type: 'compared', isApplied: true, columns },
      ctx,
    )
  else {
    const result: Answer =
      statement.type === 'select'
        ? { type: 'selected', columns }
        : { type: 'compared', isApplied: false, columns }
    if (rules.proposesNothing()) propose(state, name, proposing, null, result, ctx)
    else finish(state, name, proposing, result, ctx)
  }
}

function holds(condition: Columns, columns: Columns): boolean {
  return Object.entries(condition).every(([name, value]) => equal(columns[name] ?? null, value))
}

function propose(
  state: CassandraNode,
  name: string,
  proposing: Proposing,
  row: Row | null,
  result: Answer | null,
  ctx: Ctx,
): void {
  const { statement, ballot, sentTo } = proposing
  const proposal = { ballot, row }
  Object.assign(proposing, { phase: 'propose', proposal, result, answeredBy: [], refusedBy: [] })
  const epoch = epochFor(state, statement.key)
  ctx.broadcast({ type: 'paxosPropose', request: name, epoch, key: statement.key, proposal }, sentTo)
}

export function accepted(state: CassandraNode, message: Messages['paxosAccepted'], ctx: Ctx): void {
  const proposing = awaiting(state, message, 'propose')
  if (proposing === null) return
  if (!isEnough(proposing, ctx)) {
    giveUpIfUncertain(state, message.request, proposing, ctx)
    return
  }
  const { proposal, result } = proposing
  // Nothing is left to write.
  if (proposal!.row === null) finish(state, message.request, proposing, result!, ctx)
  else sendCommit(state, message.request, proposing, proposal!, [], ctx)
}

/** Takes note of one more answer; whether a quorum has answered now. */
function isEnough({ answeredBy, needs }: Proposing, ctx: Ctx): boolean {
  if (answeredBy.includes(ctx.from)) return false
  answeredBy.push(ctx.from)
  return isMet(needs, answeredBy, placesOf(ctx))
}

function sendCommit(
  state: CassandraNode,
  name: string,
  proposing: Proposing,
  proposal: Proposal,
  having: NodeId[],
  ctx: Ctx,
): void {
  const { statement, sentTo } = proposing
  Object.assign(proposing, { phase: 'commit', proposal, answeredBy: having })
  const epoch = epochFor(state, statement.key)
  const lacking = sentTo.filter((node) => !having.includes(node))
  ctx.broadcast({ type: 'paxosCommit', request: name, epoch, key: statement.key, proposal }, lacking)
}

export function committed(state: CassandraNode, message: Messages['paxosCommitted'], ctx: Ctx): void {
  const proposing = awaiting(state, message, 'commit')
  if (proposing === null || !isEnough(proposing, ctx)) return
  if (proposing.result === null) prepare(state, message.request, proposing, ctx)
  else finish(state, message.request, proposing, proposing.result, ctx)
}

/** Somebody else has been promised more: it gets some time, and then it is tried again. */
export function rejected(state: CassandraNode, message: Messages['paxosRejected'], ctx: Ctx): void {
  const { request, promised: other } = message
  const proposing = awaiting(state, message, 'prepare') ?? awaiting(state, message, 'propose')
  if (proposing === null) return
  const { refusedBy, sentTo } = proposing
  if (mayTakeEffect(proposing)) {
    if (!refusedBy.includes(ctx.from)) refusedBy.push(ctx.from)
    if (refusedBy.length < sentTo.length) {
      giveUpIfUncertain(state, request, proposing, ctx)
      return
    }
  }
  proposing.phase = 'back-off'
  proposing.ballot = { ...proposing.ballot, round: Math.max(proposing.ballot.round, other.round) }
  ctx.after(BACK_OFF, 'back-off', request)
}

/** Whether what was asked for has been proposed, and changes anything. */
const mayTakeEffect = ({ result, proposal }: Proposing) => result !== null && proposal?.row != null

/** Where some have accepted it and others have refused it, whoever comes next may finish it or not: nobody can tell. */
function giveUpIfUncertain(state: CassandraNode, name: string, proposing: Proposing, ctx: Ctx): void {
  const { refusedBy, answeredBy, sentTo } = proposing
  if (refusedBy.length > 0 && answeredBy.length > 0 && refusedBy.length + answeredBy.length >= sentTo.length)
    finish(state, name, proposing, { type: 'timedOut' }, ctx)
}

export function tryAgain(state: CassandraNode, ctx: Ctx, name: string): void {
  const proposing = state.requests[name]
  if (proposing?.type === 'propose') prepare(state, name, proposing, ctx)
}

/** By a new ring others may have to agree. */
export function restartTransaction(state: CassandraNode, name: string, proposing: Proposing, ctx: Ctx): void {
  // Whether the proposal was or will be chosen, nobody can tell; one that was is written by whoever comes next.
  if (mayTakeEffect(proposing)) finish(state, name, proposing, { type: 'timedOut' }, ctx)
  else prepare(state, name, proposing, ctx)
}

function finish(state: CassandraNode, name: string, { caller }: Proposing, message: Answer, ctx: Ctx): void {
  answer(caller, message, ctx)
  endRequest(state, name, ctx)
}
