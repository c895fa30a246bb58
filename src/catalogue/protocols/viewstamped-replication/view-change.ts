// The view change protocol of viewstamped replication. Sections cite Liskov & Cowling (2012).

import { addOnce } from '../../../protocols/problems/node-lists.ts'
import { findDueRound } from '../../../protocols/problems/quorums/quorum-check.ts'
import { selectRules } from './bugs.ts'
import { commitUpTo, getLogSuffix, getSuffixEnd, replaceLog } from './log.ts'
import type { LogSuffix } from './messages.ts'
import { resetPrimaryTimer, serveAsPrimary } from './normal-operation.ts'
import { isConfirmed, sendCommit } from './reads.ts'
import {
  type Ctx,
  getHeartbeatInterval,
  getOpNumber,
  getPrimary,
  getPrimaryTimeout,
  type Handlers,
  isMajority,
  type ViewChange,
  type ViewstampedReplica,
} from './state.ts'

/** A view's log and commit number, as sent by its primary. */
interface ViewState {
  readonly viewNumber: number
  readonly log: LogSuffix
  readonly commitNumber: number
}

/** Leaves the current view and starts a view change (§4.2, step 1). */
export function changeView(state: ViewstampedReplica, viewNumber: number, ctx: Ctx): void {
  stopServing(state, null, ctx)
  state.viewNumber = viewNumber
  const status: ViewChange = {
    type: 'viewChange',
    startedBy: [ctx.self],
    hasSentLog: false,
    logs: [],
  }
  state.status = status
  ctx.note('a view change starts')
  ctx.broadcast({ type: 'startViewChange', viewNumber })
  resetPrimaryTimer(ctx)
  sendDoViewChange(state, status, ctx)
}

/** Sends a Commit message as a heartbeat, or starts a view change if no majority acknowledges them. */
export function handleHeartbeatTimeout(state: ViewstampedReplica, ctx: Ctx): void {
  const { status } = state
  if (status.type !== 'primary') return
  const interval = getHeartbeatInterval(ctx.options)
  const round = findDueRound(status, interval, getPrimaryTimeout(ctx.options)[1])
  if (!isConfirmed(status, round, ctx)) {
    changeView(state, state.viewNumber + 1, ctx)
    return
  }
  sendCommit(state, status, ctx)
  ctx.after(interval, 'commit')
}

/** Becomes a backup of a view, with the log of its primary. */
export function enterView(
  state: ViewstampedReplica,
  { viewNumber, log, commitNumber }: ViewState,
  ctx: Ctx,
): void {
  stopServing(state, getPrimary(viewNumber, ctx), ctx)
  replaceLog(state, log, ctx)
  state.viewNumber = viewNumber
  state.lastNormalView = viewNumber
  state.status = { type: 'backup' }
  resetPrimaryTimer(ctx)
  commitUpTo(state, commitNumber, ctx)
}

/**
 * Redirects a deposed primary's waiting clients. Their commands may still commit; sessions make the
 * retries safe.
 */
function stopServing({ status }: ViewstampedReplica, leader: string | null, ctx: Ctx): void {
  if (status.type !== 'primary') return
  ctx.note('a primary is replaced')
  for (const { caller } of [...status.waiting, ...status.reads])
    ctx.replyTo(caller, { type: 'notLeader', leader })
  ctx.cancel('commit')
}

/**
 * Sends the log to the new primary once f other replicas have started the view change (§4.2, step
 * 2).
 */
function sendDoViewChange(state: ViewstampedReplica, change: ViewChange, ctx: Ctx): void {
  if (change.hasSentLog || !isMajority(change.startedBy.length, ctx)) return
  change.hasSentLog = true
  const { viewNumber, lastNormalView, commitNumber } = state
  const message = {
    type: 'doViewChange',
    viewNumber,
    lastNormalView,
    log: getLogSuffix(state, 0),
    commitNumber,
  } as const
  const primary = getPrimary(viewNumber, ctx)
  if (primary !== ctx.self) {
    ctx.send(primary, message)
    return
  }
  change.logs.push({ ...message, from: ctx.self })
  startView(state, change, ctx)
}

/**
 * Starts the view once a majority has sent its logs. The longest log of the latest normal view
 * contains everything that may be committed (§4.2, step 3).
 */
function startView(state: ViewstampedReplica, { hasSentLog, logs }: ViewChange, ctx: Ctx): void {
  if (!hasSentLog || !isMajority(logs.length, ctx)) return
  const { isBetterLog } = selectRules(ctx.options.bug)
  const summarize = ({ lastNormalView, log }: (typeof logs)[number]) => ({
    lastNormalView,
    opNumber: getSuffixEnd(log),
  })
  const best = logs.reduce((a, b) => (isBetterLog(summarize(b), summarize(a)) ? b : a))
  const commitNumber = Math.max(...logs.map((message) => message.commitNumber))
  replaceLog(state, best.log, ctx)
  serveAsPrimary(state, ctx)
  ctx.note('a view starts')
  const { viewNumber } = state
  ctx.broadcast({ type: 'startView', viewNumber, log: getLogSuffix(state, 0), commitNumber })
  commitUpTo(state, commitNumber, ctx)
}

/**
 * Joins the change to `viewNumber` and records the sender as a supporter. Returns `null` if the
 * change is already over.
 */
function joinViewChange(
  state: ViewstampedReplica,
  viewNumber: number,
  ctx: Ctx,
): ViewChange | null {
  if (viewNumber > state.viewNumber) changeView(state, viewNumber, ctx)
  const { status } = state
  if (status.type !== 'viewChange') return null
  addOnce(status.startedBy, ctx.from)
  return status
}

export const viewChangeHandlers = {
  startViewChange(state, { viewNumber }, ctx) {
    const change = joinViewChange(state, viewNumber, ctx)
    if (change !== null) sendDoViewChange(state, change, ctx)
  },
  doViewChange(state, message, ctx) {
    const change = joinViewChange(state, message.viewNumber, ctx)
    if (change === null || change.logs.some(({ from }) => from === ctx.from)) return
    change.logs.push({ ...message, from: ctx.from })
    if (change.hasSentLog) startView(state, change, ctx)
    else sendDoViewChange(state, change, ctx)
  },
  startView(state, message, ctx) {
    const { status, viewNumber } = state
    if (message.viewNumber === viewNumber && status.type !== 'viewChange') return
    enterViewAndAcknowledge(state, message, ctx)
  },
} satisfies Handlers

/** Enters a view whose log the primary has sent, and acknowledges that log. */
export function enterViewAndAcknowledge(
  state: ViewstampedReplica,
  view: ViewState,
  ctx: Ctx,
): void {
  enterView(state, view, ctx)
  // This response echoes no heartbeat round.
  ctx.reply({
    type: 'prepareOk',
    viewNumber: view.viewNumber,
    opNumber: getOpNumber(state),
    round: 0,
  })
}
