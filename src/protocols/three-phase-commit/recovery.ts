// Crash recovery of a three-phase commit site. A transaction's `recovered` holds the reports of the
// sites that have restarted.

import type { TransactionId } from '../problems/atomic-commit.ts'
import { without } from '../problems/node-lists.ts'
import { selectRules } from './bugs.ts'
import { applyDecision, decide, prepare } from './decision.ts'
import type { SiteReport } from './messages.ts'
import { type Ctx, isOpen, listSites, type OpenTransaction, type Site } from './site.ts'
import { getCoordinatorTimeout } from './termination.ts'

/**
 * Replays the log. A site that had voted yes but not decided no longer takes part in the protocol,
 * and asks for the decision instead (Bernstein, Hadzilacos & Goodman 1987, §7.5).
 */
export function recover(site: Site, ctx: Ctx): void {
  for (const record of site.log) {
    const { transaction } = record
    const entry = site.transactions[transaction]
    if (record.type === 'yes') prepare(site, record, ctx)
    else if (record.type === 'up') {
      if (isOpen(entry)) entry.up = [...record.up]
    } else if (record.type === 'committable') {
      if (isOpen(entry)) entry.status = 'committable'
    } else applyDecision(site, transaction, record.type, ctx)
  }
  for (const [transaction, entry] of Object.entries(site.transactions))
    if (isOpen(entry)) {
      entry.recovered = { [ctx.self]: { status: entry.status, up: [...entry.up] } }
      requestDecision(site, transaction, ctx)
    }
}

/**
 * Asks all other sites for the decision. After a total failure, this also announces that the site
 * has recovered.
 */
export function requestDecision(site: Site, transaction: TransactionId, ctx: Ctx): void {
  const openTransaction = getRecoveringTransaction(site, transaction)
  if (openTransaction === null) return
  ctx.note('a recovered site asks for the decision')
  const { status } = openTransaction
  const others = without(listSites(openTransaction), ctx.self)
  ctx.broadcast({ type: 'recovered', transaction, status, up: [...openTransaction.up] }, others)
  // The `others` timer repeats this request.
  ctx.after(getCoordinatorTimeout(ctx.options), 'others', transaction)
  decideIfLast(site, transaction, openTransaction, ctx)
}

/**
 * Records another recovered site's report. A site that never failed ignores it, because it will
 * reach a decision itself.
 */
export function recordRecoveredSite(
  site: Site,
  transaction: TransactionId,
  report: SiteReport,
  ctx: Ctx,
): void {
  const openTransaction = getRecoveringTransaction(site, transaction)
  if (openTransaction?.recovered == null) return
  openTransaction.recovered[ctx.from] = report
  decideIfLast(site, transaction, openTransaction, ctx)
}

/**
 * Total failure: once the last sites to fail have recovered, applies the termination rule to their
 * states.
 */
function decideIfLast(
  site: Site,
  transaction: TransactionId,
  openTransaction: OpenTransaction,
  ctx: Ctx,
): void {
  const { lastToFail, terminate } = selectRules(ctx.options.bug)
  const recovered = openTransaction.recovered ?? {}
  const last = lastToFail(recovered, listSites(openTransaction))
  if (last === null) return
  ctx.note('after a total failure the last to fail decide')
  decide(site, transaction, terminate(last.map((id) => recovered[id]!.status)), ctx)
}

function getRecoveringTransaction(
  { transactions }: Site,
  transaction: TransactionId,
): OpenTransaction | null {
  const entry = transactions[transaction]
  return isOpen(entry) && entry.recovered !== null ? entry : null
}
