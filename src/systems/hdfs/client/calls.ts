// The client's calls to the NameNode, with retries and failover.

import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Call, Messages } from '../messages.ts'
import type { Ctx, HdfsClient, PendingCall } from './state.ts'

/**
 * Queues a call. Calls are sent one at a time, so the NameNode needs to cache only each client's
 * last result. `recipient` gets the result.
 */
export function callNameNode(
  state: HdfsClient,
  call: Call,
  recipient: PendingCall['asker'],
  ctx: Ctx,
  postponeCount = 0,
): void {
  if (state.calls.push({ call, asker: recipient, delays: postponeCount }) === 1)
    sendCurrentCall(state, ctx)
}

function sendCurrentCall(state: HdfsClient, ctx: Ctx): void {
  const { name: client, callId: id, calls, nameNode, epoch } = state
  ctx.send(ctx.options.nameNodes[nameNode]!, {
    type: 'nameNodeCall',
    client,
    id,
    epoch,
    call: calls[0]!.call,
  })
  state.renewedAt = ctx.steadyNow
  ctx.after(ctx.options.heartbeat, 'retry')
}

/** Tries the other NameNode, if there is one. */
export function retryCall(state: HdfsClient, ctx: Ctx): void {
  state.nameNode = (state.nameNode + 1) % ctx.options.nameNodes.length
  sendCurrentCall(state, ctx)
}

export function postpone(state: HdfsClient, pending: PendingCall, delay: Micros, ctx: Ctx): void {
  const key = `call${++state.postponements}`
  state.postponed[key] = pending
  ctx.after(Math.ceil(delay), 'postponed', key)
}

export function resumePostponedCall(state: HdfsClient, ctx: Ctx, key: string): void {
  const { call, asker: recipient, delays: postponeCount } = state.postponed[key]!
  delete state.postponed[key]
  callNameNode(state, call, recipient, ctx, postponeCount + 1)
}

/**
 * Returns the call that a reply completes, or `null` if the reply is stale or the call must be
 * retried.
 */
export function takeCompletedCall(
  state: HdfsClient,
  { client, id, epoch, result }: Messages['nameNodeReply'],
  ctx: Ctx,
): PendingCall | null {
  const { heartbeat, nameNodes } = ctx.options
  if (client !== state.name || id !== state.callId) return null
  // The sender is not the Active, so try the other NameNode soon.
  if (result === null) {
    if (ctx.from === nameNodes[state.nameNode]) ctx.after(Math.ceil(heartbeat / 4), 'retry')
    return null
  }
  const pending = state.calls.shift()!
  state.callId++
  state.epoch = epoch
  state.nameNode = nameNodes.indexOf(ctx.from)
  if (state.calls.length > 0) sendCurrentCall(state, ctx)
  else ctx.cancel('retry')
  if (result.type !== 'notYet') return pending
  // The NameNode is not ready: retry with exponential backoff.
  const { recovering } = result
  const call: Call =
    recovering === undefined ? pending.call : { type: 'continueRecovery', recovering }
  postpone(state, { ...pending, call }, (heartbeat / 8) * (1 << Math.min(pending.delays, 4)), ctx)
  return null
}
