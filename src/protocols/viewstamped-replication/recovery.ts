import { selectRules } from './bugs.ts'
import { logAfter } from './log.ts'
import type { Messages } from './messages.ts'
import { type Ctx, heartbeatOf, isMajority, type ViewstampedReplica } from './state.ts'
import { changeView, enterView } from './view-change.ts'

/** Asks the others for what a restart has lost, until enough have answered (§4.3, step 1). */
export function recover(state: ViewstampedReplica, ctx: Ctx): void {
  if (state.status.type !== 'recovering') return
  const viewNumber = selectRules(ctx.options.bug).earliestView(state.viewNumber)
  ctx.broadcast({ type: 'recovery', viewNumber, nonce: state.starts })
  ctx.after(heartbeatOf(ctx.options), 'recovery')
}

/**
 * In the paper a replica forgets its view, too. Then it may recover into one that it had left, and go on committing there,
 * while what it had sent for the next view still counts: an acknowledged operation is lost (Michael, Ports, Sharma &
 * Szekeres, "Recovering Shared Objects Without Stable Storage", 2017). So this one keeps the number of its view.
 */
export const recoveryHandlers = {
  recovery(state: ViewstampedReplica, { viewNumber, nonce }: Messages['recovery'], ctx: Ctx): void {
    const { status, commitNumber } = state
    if (status.type !== 'primary' && status.type !== 'backup') return
    if (viewNumber > state.viewNumber) {
      // Who asks has left this view for good: the others follow.
      changeView(state, viewNumber, ctx)
      return
    }
    const log = status.type === 'primary' ? logAfter(state, 0) : null
    ctx.reply({ type: 'recoveryResponse', viewNumber: state.viewNumber, nonce, log, commitNumber })
  },
  recoveryResponse(state: ViewstampedReplica, message: Messages['recoveryResponse'], ctx: Ctx): void {
    const { status } = state
    if (status.type !== 'recovering' || message.nonce !== state.starts) return
    status.responses = status.responses.filter(({ from }) => from !== ctx.from)
    status.responses.push({ ...message, from: ctx.from })
    if (!isMajority(status.responses.length, ctx)) return
    const latest = Math.max(...status.responses.map(({ viewNumber }) => viewNumber))
    const primary = status.responses.find(({ viewNumber, log }) => viewNumber === latest && log !== null)
    if (!primary?.log || latest < selectRules(ctx.options.bug).earliestView(state.viewNumber)) return
    ctx.cancel('recovery')
    ctx.note('a replica recovers')
    enterView(state, { ...primary, log: primary.log }, ctx)
  },
}
