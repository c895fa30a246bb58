// The node definition of a three-phase commit site.

import { fromKeys } from '../../simulator/data/collections.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../simulator/node/parsed-options.ts'
import * as is from '../../simulator/options/checks.ts'
import { commitProcess, type TransactionId } from '../problems/atomic-commit.ts'
import { canPromise, checkResource, getResource } from '../problems/transactional-resource.ts'
import { selectRules, threePhaseCommitBugs } from './bugs.ts'
import { beginTransaction, countAck, countVote } from './coordination.ts'
import {
  becomeCommittable,
  decide,
  prepare,
  readWork,
  replyIfDecided,
  sendNext,
  voteNo,
} from './decision.ts'
import type { ThreePhaseCommitMessage } from './messages.ts'
import { recordRecoveredSite, recover, requestDecision } from './recovery.ts'
import {
  type Ctx,
  getActiveTransaction,
  type Site,
  type ThreePhaseCommitOptions,
  type ThreePhaseCommitTimeout,
} from './site.ts'
import {
  electNextCoordinator,
  getCoordinatorTimeout,
  retryWithResponders,
  terminationHandlers,
} from './termination.ts'

const definition = defineNode<
  Site,
  ThreePhaseCommitMessage,
  ThreePhaseCommitOptions,
  ThreePhaseCommitTimeout
>('three-phase-commit', {
  initial: (options) => ({
    log: [],
    database: getResource(options).initial(),
    // The incarnation number.
    lives: 0,
    requests: {},
    // The number of transactions begun in this incarnation.
    begun: 0,
    transactions: {},
    locks: {},
    outbox: [],
    isSending: false,
  }),
  persistent: ['log', 'database', 'lives', 'requests'],
  // The fields that can grow long, whose writes are tracked entry by entry.
  logs: ['log'],
  boot(site, ctx) {
    site.lives++
    recover(site, ctx)
    const { participants } = ctx.options
    if (site.lives > 1 || participants === undefined) return
    beginTransaction(
      site,
      fromKeys(participants, () => null),
      null,
      ctx,
    )
  },
  on: {
    begin(site, { request, work }, ctx) {
      if (request <= (site.requests[ctx.from] ?? 0)) return
      site.requests[ctx.from] = request
      beginTransaction(site, work, ctx.caller, ctx)
    },
    voteReq(site, { transaction, participants, work }, ctx) {
      if (site.transactions[transaction] === undefined)
        castVote(site, transaction, participants, work, ctx)
      else if (site.transactions[transaction].status === 'abort')
        ctx.reply({ type: 'no', transaction })
    },
    yes(site, { transaction, result }, ctx) {
      if (!replyIfDecided(site, transaction, ctx)) countVote(site, transaction, result, ctx)
    },
    no(site, { transaction }, ctx) {
      if (getActiveTransaction(site, transaction)?.round?.awaits === 'votes')
        decide(site, transaction, 'abort', ctx)
    },
    preCommit(site, { transaction }, ctx) {
      const openTransaction = getActiveTransaction(site, transaction)
      // Ignore a sender that is not the current coordinator: the first site that has not failed.
      if (openTransaction === null || openTransaction.up[0] !== ctx.from) return
      becomeCommittable(site, transaction)
      ctx.reply({ type: 'ack', transaction })
      ctx.after(getCoordinatorTimeout(ctx.options), 'coordinator', transaction)
    },
    ack(site, { transaction }, ctx) {
      countAck(site, transaction, ctx)
    },
    commit(site, { transaction }, ctx) {
      decide(site, transaction, 'commit', ctx)
    },
    abort(site, { transaction }, ctx) {
      // An abort may overtake the vote request.
      if (site.transactions[transaction] === undefined) voteNo(site, transaction)
      else decide(site, transaction, 'abort', ctx)
    },
    ...terminationHandlers,
    recovered(site, { transaction, status, up }, ctx) {
      if (!replyIfDecided(site, transaction, ctx))
        recordRecoveredSite(site, transaction, { status, up: [...up] }, ctx)
    },
  },
  steady: ['answers', 'coordinator', 'others', 'sending'],
  timeout: {
    /** The coordinator's wait for responses has timed out. */
    answers(site, ctx, transaction) {
      const awaits = getActiveTransaction(site, transaction)?.round?.awaits
      if (awaits === 'votes') decide(site, transaction, 'abort', ctx)
      else if (awaits === 'acks')
        decide(site, transaction, selectRules(ctx.options.bug).withoutAcks(), ctx)
      else if (awaits === 'states') retryWithResponders(site, transaction, ctx)
    },
    /** A participant's wait for its coordinator has timed out. */
    coordinator(site, ctx, transaction) {
      const openTransaction = getActiveTransaction(site, transaction)
      if (openTransaction === null) return
      if (selectRules(ctx.options.bug).mayAbortAlone(openTransaction.status))
        decide(site, transaction, 'abort', ctx)
      else electNextCoordinator(site, transaction, ctx)
    },
    /** A recovered site asks the other sites for the decision again. */
    others(site, ctx, transaction) {
      requestDecision(site, transaction, ctx)
    },
    /** The next message of a paced broadcast is due. */
    sending: sendNext,
  },
})

/**
 * A site of three-phase commit (Skeen 1981; Bernstein, Hadzilacos & Goodman 1987, §7.5). It
 * coordinates the transactions that it begins, and participates in others. It reaches a decision as
 * long as one site stays up, but needs a network that loses nothing and delays no message beyond
 * `bound`.
 */
export const threePhaseCommit = withOptionChecks(definition, 'threePhaseCommit()', {
  participants: is.names([]),
  vote: is.oneOf(['yes', 'no']),
  resource: checkResource,
  bound: is.time(),
  sendingTime: is.time({ min: 0 }),
  bug: is.oneOf(Object.keys(threePhaseCommitBugs)),
})

function castVote(
  site: Site,
  transaction: TransactionId,
  participants: readonly NodeId[],
  work: unknown,
  ctx: Ctx,
): void {
  // Vote no unless the locks are free and the work is certain to succeed.
  if (!canPromise(site, work, ctx)) {
    voteNo(site, transaction)
    ctx.reply({ type: 'no', transaction })
    return
  }
  const yes = {
    type: 'yes',
    transaction,
    coordinator: ctx.from,
    participants: [...participants],
    work,
  } as const
  site.log.push(yes)
  prepare(site, yes, ctx)
  ctx.output({ type: 'prepared', transaction, work })
  ctx.reply({ type: 'yes', transaction, result: readWork(site, work, ctx) })
  ctx.after(getCoordinatorTimeout(ctx.options), 'coordinator', transaction)
}

/** Adapts sites to the atomic commitment properties. */
export const siteProcess = commitProcess(threePhaseCommit, ({ log }) => ({
  length: log.length,
  at(index) {
    const record = log[index]!
    return record.type === 'committable' || record.type === 'up' ? null : record
  },
}))
