// The termination protocol of three-phase commit (Bernstein, Hadzilacos & Goodman 1987, §7.5). A
// site's UP set (`up`) lists the sites that it believes have not failed. When the coordinator
// fails, the first site of that set takes over, collects the others' states, and decides. A
// transaction's `round` is what the site `awaits` as its coordinator, or `null` if it is not one.
// The `answers` timer limits that wait.

import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { NodeParts } from '../../simulator/node/definition-fields.ts'
import type { TransactionId } from '../problems/atomic-commit.ts'
import { without } from '../problems/node-lists.ts'
import { selectRules } from './bugs.ts'
import { getResponseTimeout, startPreCommit } from './coordination.ts'
import { decide, replyIfDecided, sendToSites } from './decision.ts'
import type { ThreePhaseCommitMessage, UndecidedStatus } from './messages.ts'
import {
  type Ctx,
  getActiveTransaction,
  type OpenTransaction,
  type Site,
  type ThreePhaseCommitOptions,
  type ThreePhaseCommitTimeout,
} from './site.ts'

/**
 * Returns how long a participant waits for its coordinator, in µs. The worst case is a committable
 * participant of an elected coordinator: 2 message delays (`bound`) to collect states, 2 for
 * acknowledgements, and 1 for the decision.
 */
export function getCoordinatorTimeout({ bound = ms(10) }: ThreePhaseCommitOptions): Micros {
  return 5 * bound
}

/** Drops the failed coordinator from the UP set, and notifies the next site or takes over. */
export function electNextCoordinator(site: Site, transaction: TransactionId, ctx: Ctx): void {
  const openTransaction = getActiveTransaction(site, transaction)
  if (openTransaction === null) return
  ctx.note('a participant gives up waiting for its coordinator')
  shrinkUpSet(site, transaction, openTransaction, openTransaction.up.slice(1))
  const next = openTransaction.up[0]!
  if (next === ctx.self) {
    requestStates(site, transaction, openTransaction, ctx)
    return
  }
  ctx.send(next, { type: 'elected', transaction, up: [...openTransaction.up] })
  ctx.after(getCoordinatorTimeout(ctx.options), 'coordinator', transaction)
}

export const terminationHandlers = {
  /**
   * Takes over as coordinator. A site that already coordinates restarts its state request only if it
   * learns of new failures.
   */
  elected(site, { transaction, up }, ctx) {
    if (replyIfDecided(site, transaction, ctx)) return
    const openTransaction = getActiveTransaction(site, transaction)
    if (openTransaction === null || !up.includes(ctx.self)) return
    const hasNewFailures = shrinkUpSet(site, transaction, openTransaction, up)
    if (
      openTransaction.round === null ||
      (hasNewFailures && openTransaction.round.awaits === 'states')
    )
      requestStates(site, transaction, openTransaction, ctx)
  },

  stateReq(site, { transaction, up }, ctx) {
    if (replyIfDecided(site, transaction, ctx)) return
    const openTransaction = getActiveTransaction(site, transaction)
    if (
      openTransaction === null ||
      openTransaction.round !== null ||
      !up.includes(ctx.self) ||
      !openTransaction.up.includes(ctx.from)
    )
      return
    shrinkUpSet(site, transaction, openTransaction, up)
    ctx.reply({
      type: 'state',
      transaction,
      status: openTransaction.status,
      up: [...openTransaction.up],
    })
    ctx.after(getCoordinatorTimeout(ctx.options), 'coordinator', transaction)
  },

  state(site, { transaction, status, up }, ctx) {
    if (replyIfDecided(site, transaction, ctx)) return
    const openTransaction = getActiveTransaction(site, transaction)
    if (openTransaction?.round?.awaits !== 'states' || !openTransaction.up.includes(ctx.from))
      return
    if (shrinkUpSet(site, transaction, openTransaction, up)) {
      requestStates(site, transaction, openTransaction, ctx)
      return
    }
    // A response to an earlier request: the sender does not yet know of all failures.
    if (up.length > openTransaction.up.length) return
    const { reports } = openTransaction.round
    reports[ctx.from] = status
    if (openTransaction.up.every((id) => id === ctx.self || reports[id] !== undefined))
      applyTerminationRule(site, transaction, openTransaction, { ...reports }, ctx)
  },
} satisfies NodeParts<
  Site,
  ThreePhaseCommitMessage,
  ThreePhaseCommitOptions,
  ThreePhaseCommitTimeout,
  never
>['on']

function requestStates(
  site: Site,
  transaction: TransactionId,
  openTransaction: OpenTransaction,
  ctx: Ctx,
): void {
  ctx.note('an elected coordinator asks for states')
  ctx.cancel('coordinator', transaction)
  openTransaction.round = { awaits: 'states', reports: {} }
  const others = without(openTransaction.up, ctx.self)
  sendToSites(site, others, { type: 'stateReq', transaction, up: [...openTransaction.up] }, ctx)
  if (others.length === 0) applyTerminationRule(site, transaction, openTransaction, {}, ctx)
  else ctx.after(getResponseTimeout(ctx.options), 'answers', transaction)
}

/**
 * Drops the sites that did not respond and asks the rest again. All operational sites must share
 * the same UP set before a decision, or recovery from total failure might count a state that the
 * decision did not.
 */
export function retryWithResponders(site: Site, transaction: TransactionId, ctx: Ctx): void {
  const openTransaction = getActiveTransaction(site, transaction)
  if (openTransaction?.round?.awaits !== 'states') return
  const { reports } = openTransaction.round
  shrinkUpSet(
    site,
    transaction,
    openTransaction,
    openTransaction.up.filter((id) => id === ctx.self || reports[id] !== undefined),
  )
  requestStates(site, transaction, openTransaction, ctx)
}

/**
 * Termination rules TR3 (abort if all are uncertain) and TR4 (pre-commit, then commit, if any is
 * committable). TR1 and TR2 apply as soon as any site responds with a decision.
 */
function applyTerminationRule(
  site: Site,
  transaction: TransactionId,
  openTransaction: OpenTransaction,
  reports: Readonly<Record<NodeId, UndecidedStatus>>,
  ctx: Ctx,
): void {
  if (
    selectRules(ctx.options.bug).terminate([openTransaction.status, ...Object.values(reports)]) ===
    'abort'
  ) {
    ctx.note('all who are up are uncertain, and abort')
    decide(site, transaction, 'abort', ctx)
    return
  }
  const missing = openTransaction.up.filter((id) => reports[id] === 'uncertain')
  if (missing.length > 0) ctx.note('who is committable makes the uncertain so')
  startPreCommit(
    site,
    transaction,
    openTransaction,
    { awaits: 'acks', missing, results: {}, client: null },
    ctx,
  )
}

/** Intersects the UP set with `up` and logs any change. Returns whether it changed. */
function shrinkUpSet(
  site: Site,
  transaction: TransactionId,
  openTransaction: OpenTransaction,
  up: readonly NodeId[],
): boolean {
  const remaining = openTransaction.up.filter((id) => up.includes(id))
  if (remaining.length === openTransaction.up.length) return false
  site.log.push({ type: 'up', transaction, up: [...remaining] })
  openTransaction.up = remaining
  return true
}
