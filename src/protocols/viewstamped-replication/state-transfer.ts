import { getLogSuffix, getSuffixEnd } from './log.ts'
import type { Messages } from './messages.ts'
import { type Ctx, getOpNumber, type ViewstampedReplica } from './state.ts'
import { enterView } from './view-change.ts'

/**
 * State transfer (Liskov & Cowling 2012, §5.2). In the paper, a replica that learns of a later view
 * first truncates its log to the commit number. Here it keeps the log until the response arrives,
 * because a view change in between may need its uncommitted operations.
 */
export const stateTransferHandlers = {
  getState(
    state: ViewstampedReplica,
    { viewNumber, opNumber }: Messages['getState'],
    ctx: Ctx,
  ): void {
    const { status, commitNumber } = state
    if (status.type !== 'primary' || viewNumber !== state.viewNumber) return
    ctx.reply({ type: 'newState', viewNumber, log: getLogSuffix(state, opNumber), commitNumber })
  },
  newState(state: ViewstampedReplica, message: Messages['newState'], ctx: Ctx): void {
    const { status, viewNumber, commitNumber } = state
    const { log } = message
    const isCurrentView = message.viewNumber === viewNumber && status.type !== 'viewChange'
    if (isCurrentView && getSuffixEnd(log) <= getOpNumber(state)) return
    // The entries follow op-number `log.after`. If that leaves a gap, they answer a request from
    // before a restart, which lost the earlier log.
    if (log.checkpoint === null && log.after > commitNumber) return
    enterView(state, message, ctx)
    ctx.reply({
      type: 'prepareOk',
      viewNumber: message.viewNumber,
      opNumber: getOpNumber(state),
      // This response echoes no heartbeat round.
      round: 0,
    })
  },
}
