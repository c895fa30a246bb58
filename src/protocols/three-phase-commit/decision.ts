// A site's votes, decisions and broadcasts in three-phase commit.

import { setField } from '../../simulator/data/kind.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { CommitStep, Decision, TransactionId } from '../problems/atomic-commit.ts'
import { without } from '../problems/node-lists.ts'
import { getResource } from '../problems/transactional-resource.ts'
import type { ThreePhaseCommitMessage } from './messages.ts'
import { type Ctx, getActiveTransaction, isOpen, listSites, type Site } from './site.ts'

export function readWork(site: Site, work: unknown, ctx: Ctx): unknown {
  return getResource(ctx.options).read(site.database, work)
}

/** Applies a yes vote to the state: the transaction becomes uncertain and takes its locks. */
export function prepare(site: Site, vote: Extract<CommitStep, { type: 'yes' }>, ctx: Ctx): void {
  const { transaction, coordinator, participants, work } = vote
  site.transactions[transaction] = {
    status: 'uncertain',
    coordinator,
    participants,
    work,
    // The UP set: the sites that this one believes have not failed.
    up: listSites(vote),
    round: null,
    recovered: null,
  }
  if (!participants.includes(ctx.self)) return
  for (const lock of getResource(ctx.options).locks(work)) setField(site.locks, lock, transaction)
}

/** Aborts without having voted yes. This is logged so that a late vote request cannot get a yes. */
export function voteNo(site: Site, transaction: TransactionId): void {
  site.log.push({ type: 'abort', transaction })
  site.transactions[transaction] = { status: 'abort' }
}

/** Logs and applies a decision. A coordinator also notifies the other sites and the client. */
export function decide(site: Site, transaction: TransactionId, decision: Decision, ctx: Ctx): void {
  const openTransaction = site.transactions[transaction]
  if (!isOpen(openTransaction)) return
  site.log.push({ type: decision, transaction })
  if (decision === 'commit' && openTransaction.participants.includes(ctx.self))
    getResource(ctx.options).apply(site.database, openTransaction.work)
  const { round } = openTransaction
  const others = without(listSites(openTransaction), ctx.self)
  applyDecision(site, transaction, decision, ctx)
  ctx.output({ type: 'decided', transaction, decision })
  // Only a coordinator has a `round`. An elected one, which awaits states, has no client.
  if (round === null) return
  sendToSites(site, others, { type: decision, transaction }, ctx)
  if (round.awaits === 'states' || round.client === null) return
  const results = decision === 'commit' ? round.results : {}
  ctx.replyTo(round.client, { type: 'outcome', transaction, decision, results })
}

/** Records a decision in the volatile state, releasing the transaction's locks and timers. */
export function applyDecision(
  site: Site,
  transaction: TransactionId,
  decision: Decision,
  ctx: Ctx,
): void {
  const entry = site.transactions[transaction]
  if (isOpen(entry) && entry.participants.includes(ctx.self))
    for (const lock of getResource(ctx.options).locks(entry.work)) delete site.locks[lock]
  site.transactions[transaction] = { status: decision }
  // The timers that wait for responses, for the coordinator, and for other sites' decision.
  for (const timeout of ['answers', 'coordinator', 'others'] as const)
    ctx.cancel(timeout, transaction)
}

/** Logs a pre-commit, which means that all sites have voted yes. */
export function becomeCommittable(site: Site, transaction: TransactionId): void {
  const openTransaction = getActiveTransaction(site, transaction)
  if (openTransaction === null || openTransaction.status === 'committable') return
  site.log.push({ type: 'committable', transaction })
  openTransaction.status = 'committable'
}

/**
 * Sends a message to several sites. With `sendingTime`, they are sent one by one, so a crash can
 * interrupt the broadcast.
 */
export function sendToSites(
  site: Site,
  to: readonly NodeId[],
  message: ThreePhaseCommitMessage,
  ctx: Ctx,
): void {
  const { sendingTime = 0 } = ctx.options
  if (sendingTime === 0) {
    ctx.broadcast(message, to)
    return
  }
  for (const id of to) site.outbox.push({ to: id, message: { ...message } })
  if (!site.isSending) sendNext(site, ctx)
}

/** Sends the next message in the outbox. */
export function sendNext(site: Site, ctx: Ctx): void {
  const next = site.outbox.shift()
  site.isSending = next !== undefined
  if (next === undefined) return
  ctx.send(next.to, next.message)
  ctx.after(ctx.options.sendingTime ?? 0, 'sending')
}

/**
 * Replies with the decision, if there is one, and returns whether it did. A site that has not voted
 * aborts first.
 */
export function replyIfDecided(site: Site, transaction: TransactionId, ctx: Ctx): boolean {
  if (site.transactions[transaction] === undefined) voteNo(site, transaction)
  const entry = site.transactions[transaction]!
  if (isOpen(entry)) return false
  ctx.reply({ type: entry.status, transaction })
  return true
}
