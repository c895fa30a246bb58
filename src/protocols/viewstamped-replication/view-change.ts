import { selectRules } from './bugs.ts'
import { commitUpTo, endOf, logAfter, replaceLog } from './log.ts'
import type { LogPart, Messages } from './messages.ts'
import { awaitPrimary, serveAsPrimary } from './normal-operation.ts'
import {
  type Ctx,
  isMajority,
  opNumberOf,
  primaryOf,
  type ViewChange,
  type ViewstampedReplica,
} from './state.ts'

/** What another replica says of a view. */
interface ViewState {
  readonly viewNumber: number
  readonly log: LogPart
  readonly commitNumber: number
}

/** Takes part in the old view no more, and wants a new one (§4.2, step 1). */
export function changeView(state: ViewstampedReplica, viewNumber: number, ctx: Ctx): void {
  stopServing(state, null, ctx)
  state.viewNumber = viewNumber
  const status: ViewChange = { type: 'viewChange', startedBy: [ctx.self], hasSentLog: false, logs: [] }
  state.status = status
  ctx.note('a view change starts')
  ctx.broadcast({ type: 'startViewChange', viewNumber })
  awaitPrimary(ctx)
  sendLog(state, status, ctx)
}

/** Becomes a backup of a view, with the log of its primary. */
export function enterView(
  state: ViewstampedReplica,
  { viewNumber, log, commitNumber }: ViewState,
  ctx: Ctx,
): void {
  stopServing(state, primaryOf(viewNumber, ctx), ctx)
  replaceLog(state, log, ctx)
  state.viewNumber = viewNumber
  state.lastNormalView = viewNumber
  state.status = { type: 'backup' }
  awaitPrimary(ctx)
  commitUpTo(state, commitNumber, ctx)
}

/** What its clients wait for may be committed yet: as they retry within their sessions, it does no harm. */
function stopServing({ status }: ViewstampedReplica, leader: string | null, ctx: Ctx): void {
  if (status.type !== 'primary') return
  ctx.note('a primary is replaced')
  for (const { caller } of [...status.waiting, ...status.reads])
    ctx.replyTo(caller, { type: 'notLeader', leader })
  ctx.cancel('commit')
}

/** Once f others want the new view too, its primary gets the log (§4.2, step 2). */
function sendLog(state: ViewstampedReplica, change: ViewChange, ctx: Ctx): void {
  if (change.hasSentLog || !isMajority(change.startedBy.length, ctx)) return
  change.hasSentLog = true
  const { viewNumber, lastNormalView, commitNumber } = state
  const message = {
    type: 'doViewChange',
    viewNumber,
    lastNormalView,
    log: logAfter(state, 0),
    commitNumber,
  } as const
  const primary = primaryOf(viewNumber, ctx)
  if (primary !== ctx.self) {
    ctx.send(primary, message)
    return
  }
  change.logs.push({ ...message, from: ctx.self })
  startView(state, change, ctx)
}

/**
 * With the logs of a majority, the new primary takes that of the latest view, and of those the longest: all that may be
 * committed is in it (§4.2, step 3).
 */
function startView(state: ViewstampedReplica, { hasSentLog, logs }: ViewChange, ctx: Ctx): void {
  if (!hasSentLog || !isMajority(logs.length, ctx)) return
  const { isBetterLog } = selectRules(ctx.options.bug)
  const summary = ({ lastNormalView, log }: (typeof logs)[number]) => ({
    lastNormalView,
    opNumber: endOf(log),
  })
  const best = logs.reduce((a, b) => (isBetterLog(summary(b), summary(a)) ? b : a))
  const commitNumber = Math.max(...logs.map((one) => one.commitNumber))
  replaceLog(state, best.log, ctx)
  serveAsPrimary(state, ctx)
  ctx.note('a view starts')
  const { viewNumber } = state
  ctx.broadcast({ type: 'startView', viewNumber, log: logAfter(state, 0), commitNumber })
  commitUpTo(state, commitNumber, ctx)
}

/** The change to a view that others want: one that has just begun, or is under way; `null` when it is over. */
function changeTo(state: ViewstampedReplica, viewNumber: number, ctx: Ctx): ViewChange | null {
  if (viewNumber > state.viewNumber) changeView(state, viewNumber, ctx)
  const { status } = state
  if (status.type !== 'viewChange') return null
  if (!status.startedBy.includes(ctx.from)) status.startedBy.push(ctx.from)
  return status
}

export const viewChangeHandlers = {
  startViewChange(state: ViewstampedReplica, { viewNumber }: Messages['startViewChange'], ctx: Ctx): void {
    const change = changeTo(state, viewNumber, ctx)
    if (change !== null) sendLog(state, change, ctx)
  },
  doViewChange(state: ViewstampedReplica, message: Messages['doViewChange'], ctx: Ctx): void {
    const change = changeTo(state, message.viewNumber, ctx)
    if (change === null || change.logs.some(({ from }) => from === ctx.from)) return
    change.logs.push({ ...message, from: ctx.from })
    if (change.hasSentLog) startView(state, change, ctx)
    else sendLog(state, change, ctx)
  },
  startView(state: ViewstampedReplica, message: Messages['startView'], ctx: Ctx): void {
    const { status, viewNumber } = state
    if (message.viewNumber === viewNumber && status.type !== 'viewChange') return
    enterView(state, message, ctx)
    ctx.reply({ type: 'prepareOk', viewNumber: message.viewNumber, opNumber: opNumberOf(state), round: 0 })
  },
}
