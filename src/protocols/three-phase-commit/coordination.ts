// The coordinator's side of three-phase commit. A transaction's `round` is what its coordinator
// `awaits`, and `missing` lists the sites that have not responded.

import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { Caller, NodeId } from '../../simulator/node/context.ts'
import type { TransactionId } from '../problems/atomic-commit.ts'
import { without } from '../problems/node-lists.ts'
import { canPromise } from '../problems/transactional-resource.ts'
import { selectRules } from './bugs.ts'
import { becomeCommittable, decide, prepare, readWork, sendToSites, voteNo } from './decision.ts'
import {
  type Ctx,
  getActiveTransaction,
  type OpenTransaction,
  type Site,
  type ThreePhaseCommitOptions,
} from './site.ts'

/**
 * Returns how long the coordinator waits for responses (its `answers` timer), in µs: one round trip
 * at the assumed `bound` on message delay.
 */
export function getResponseTimeout({ bound = ms(10) }: ThreePhaseCommitOptions): Micros {
  return 2 * bound
}

/**
 * Begins a transaction, which is also the coordinator's yes vote. The coordinator takes part in the
 * transaction even if it has no work of its own.
 */
export function beginTransaction(
  site: Site,
  work: Readonly<Record<NodeId, unknown>>,
  client: Caller | null,
  ctx: Ctx,
): void {
  const transaction = `${ctx.self}.${site.lives}.${++site.begun}`
  const participants = Object.keys(work)
  const results: Record<NodeId, unknown> = {}
  const ownWork = work[ctx.self] ?? null
  const hasWork = participants.includes(ctx.self)
  if (hasWork && !canPromise(site, ownWork, ctx)) {
    voteNo(site, transaction)
    if (client) ctx.replyTo(client, { type: 'outcome', transaction, decision: 'abort', results })
    return
  }
  const vote = {
    type: 'yes',
    transaction,
    coordinator: ctx.self,
    participants,
    work: ownWork,
  } as const
  site.log.push(vote)
  prepare(site, vote, ctx)
  if (hasWork) {
    results[ctx.self] = readWork(site, ownWork, ctx)
    ctx.output({ type: 'prepared', transaction, work: ownWork })
  }
  const missing = without(participants, ctx.self)
  const openTransaction = getActiveTransaction(site, transaction)!
  openTransaction.round = { awaits: 'votes', missing, results, client }
  for (const id of missing)
    sendToSites(site, [id], { type: 'voteReq', transaction, participants, work: work[id] }, ctx)
  if (missing.length === 0) handleAllVotes(site, transaction, ctx)
  else ctx.after(getResponseTimeout(ctx.options), 'answers', transaction)
}

export function countVote(site: Site, transaction: TransactionId, result: unknown, ctx: Ctx): void {
  const round = getActiveTransaction(site, transaction)?.round
  if (round?.awaits !== 'votes') return
  round.missing = without(round.missing, ctx.from)
  round.results[ctx.from] = result
  if (round.missing.length === 0) handleAllVotes(site, transaction, ctx)
}

function handleAllVotes(site: Site, transaction: TransactionId, ctx: Ctx): void {
  const openTransaction = getActiveTransaction(site, transaction)!
  if (openTransaction.round?.awaits !== 'votes') return
  const { results, client } = openTransaction.round
  const missing = without(openTransaction.participants, ctx.self)
  startPreCommit(
    site,
    transaction,
    openTransaction,
    { awaits: 'acks', missing, results: { ...results }, client },
    ctx,
  )
}

type AcksRound = Extract<OpenTransaction['round'], { awaits: 'acks' }>

/**
 * The pre-commit phase: every operational site must learn that all voted yes before any site
 * commits.
 */
export function startPreCommit(
  site: Site,
  transaction: TransactionId,
  openTransaction: OpenTransaction,
  round: AcksRound,
  ctx: Ctx,
): void {
  const to = [...round.missing]
  becomeCommittable(site, transaction)
  openTransaction.round = round
  sendToSites(site, to, { type: 'preCommit', transaction }, ctx)
  ctx.after(getResponseTimeout(ctx.options), 'answers', transaction)
  commitIfAcknowledged(site, transaction, ctx)
}

export function countAck(site: Site, transaction: TransactionId, ctx: Ctx): void {
  const round = getActiveTransaction(site, transaction)?.round
  if (round?.awaits !== 'acks') return
  round.missing = without(round.missing, ctx.from)
  commitIfAcknowledged(site, transaction, ctx)
}

function commitIfAcknowledged(site: Site, transaction: TransactionId, ctx: Ctx): void {
  const round = getActiveTransaction(site, transaction)?.round
  if (round?.awaits !== 'acks' || !selectRules(ctx.options.bug).mayCommit(round.missing.length))
    return
  decide(site, transaction, 'commit', ctx)
}
