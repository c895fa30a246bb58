// The recovery protocol of viewstamped replication. "The paper" is Liskov & Cowling (2012).

import { selectRules } from './bugs.ts'
import { getLogSuffix } from './log.ts'
import type { Messages } from './messages.ts'
import { type Ctx, getHeartbeatInterval, isMajority, type ViewstampedReplica } from './state.ts'
import { changeView, enterView } from './view-change.ts'

/** Broadcasts a recovery request, repeating until enough replicas have responded (§4.3, step 1). */
export function recover(state: ViewstampedReplica, ctx: Ctx): void {
  if (state.status.type !== 'recovering') return
  // The earliest view to recover into: the persisted one, unless a planted bug overrides it.
  const viewNumber = selectRules(ctx.options.bug).earliestView(state.viewNumber)
  // The incarnation count (`starts`) serves as the nonce.
  ctx.broadcast({ type: 'recovery', viewNumber, nonce: state.starts })
  ctx.after(getHeartbeatInterval(ctx.options), 'recovery')
}

/**
 * Unlike in the paper, the view number is persistent. Otherwise a replica could recover into a view
 * that it had left and commit there, while its messages for the next view still count, losing an
 * acknowledged operation (Michael, Ports, Sharma & Szekeres, "Recovering Shared Objects Without
 * Stable Storage", 2017).
 */
export const recoveryHandlers = {
  recovery(state: ViewstampedReplica, { viewNumber, nonce }: Messages['recovery'], ctx: Ctx): void {
    const { status, commitNumber } = state
    if (status.type !== 'primary' && status.type !== 'backup') return
    if (viewNumber > state.viewNumber) {
      // The sender can never return to this view, so start a view change to its view.
      changeView(state, viewNumber, ctx)
      return
    }
    const log = status.type === 'primary' ? getLogSuffix(state, 0) : null
    ctx.reply({ type: 'recoveryResponse', viewNumber: state.viewNumber, nonce, log, commitNumber })
  },
  recoveryResponse(
    state: ViewstampedReplica,
    message: Messages['recoveryResponse'],
    ctx: Ctx,
  ): void {
    const { status } = state
    if (status.type !== 'recovering' || message.nonce !== state.starts) return
    status.responses = status.responses.filter(({ from }) => from !== ctx.from)
    status.responses.push({ ...message, from: ctx.from })
    if (!isMajority(status.responses.length, ctx)) return
    const latest = Math.max(...status.responses.map(({ viewNumber }) => viewNumber))
    const primary = status.responses.find(
      ({ viewNumber, log }) => viewNumber === latest && log !== null,
    )
    if (!primary?.log || latest < selectRules(ctx.options.bug).earliestView(state.viewNumber))
      return
    ctx.cancel('recovery')
    ctx.note('a replica recovers')
    enterView(state, { ...primary, log: primary.log }, ctx)
  },
}
