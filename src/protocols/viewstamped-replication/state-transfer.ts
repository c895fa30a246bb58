import { endOf, logAfter } from './log.ts'
import type { Messages } from './messages.ts'
import { type Ctx, opNumberOf, type ViewstampedReplica } from './state.ts'
import { enterView } from './view-change.ts'

/**
 * State transfer (§5.2). In the paper a replica that hears of a later view cuts its log back to what is committed, and then
 * asks. This one keeps it until the answer is there: in a view change in between, it may be the one that has an operation.
 */
export const stateTransferHandlers = {
  getState(state: ViewstampedReplica, { viewNumber, opNumber }: Messages['getState'], ctx: Ctx): void {
    const { status, commitNumber } = state
    if (status.type !== 'primary' || viewNumber !== state.viewNumber) return
    ctx.reply({ type: 'newState', viewNumber, log: logAfter(state, opNumber), commitNumber })
  },
  newState(state: ViewstampedReplica, message: Messages['newState'], ctx: Ctx): void {
    const { status, viewNumber, commitNumber } = state
    const { log } = message
    const isOfOwnView = message.viewNumber === viewNumber && status.type !== 'viewChange'
    if (isOfOwnView && endOf(log) <= opNumberOf(state)) return
    // It was asked for before a restart, which has taken back what it follows on.
    if (log.checkpoint === null && log.after > commitNumber) return
    enterView(state, message, ctx)
    ctx.reply({ type: 'prepareOk', viewNumber: message.viewNumber, opNumber: opNumberOf(state), round: 0 })
  },
}
