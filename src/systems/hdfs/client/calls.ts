import type { Micros } from '../../../kernel/time.ts'
import type { Call, Messages } from '../messages.ts'
import type { Ctx, HdfsClient, PendingCall } from './state.ts'

/** Calls go one at a time, so that the NameNode has only the last of each client to remember. */
export function callNameNode(
  state: HdfsClient,
  call: Call,
  asker: PendingCall['asker'],
  ctx: Ctx,
  delays = 0,
): void {
  if (state.calls.push({ call, asker, delays }) === 1) send(state, ctx)
}

function send(state: HdfsClient, ctx: Ctx): void {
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
export function retry(state: HdfsClient, ctx: Ctx): void {
  state.nameNode = (state.nameNode + 1) % ctx.options.nameNodes.length
  send(state, ctx)
}

export function postpone(state: HdfsClient, pending: PendingCall, delay: Micros, ctx: Ctx): void {
  const key = `call${++state.postponements}`
  state.postponed[key] = pending
  ctx.after(Math.ceil(delay), 'postponed', key)
}

export function resume(state: HdfsClient, ctx: Ctx, key: string): void {
  const { call, asker, delays } = state.postponed[key]!
  delete state.postponed[key]
  callNameNode(state, call, asker, ctx, delays + 1)
}

/** The call that a reply settles; `null` when it is an old one, or the call has to be made again. */
export function settled(
  state: HdfsClient,
  { client, id, epoch, result }: Messages['nameNodeReply'],
  ctx: Ctx,
): PendingCall | null {
  const { heartbeat, nameNodes } = ctx.options
  if (client !== state.name || id !== state.callId) return null
  if (result === null) {
    if (ctx.from === nameNodes[state.nameNode]) ctx.after(Math.ceil(heartbeat / 4), 'retry')
    return null
  }
  const pending = state.calls.shift()!
  state.callId++
  state.epoch = epoch
  state.nameNode = nameNodes.indexOf(ctx.from)
  if (state.calls.length > 0) send(state, ctx)
  else ctx.cancel('retry')
  if (result.type !== 'notYet') return pending
  postpone(state, pending, (heartbeat / 8) * (1 << Math.min(pending.delays, 4)), ctx)
  return null
}
