import type { NodeId } from '../../node/context.ts'
import { addInterval, distributionOf, firstIntervals } from '../../protocols/failure-detection/intervals.ts'
import { deliverHints } from './hints.ts'
import type { Heartbeat, Messages } from './messages.ts'
import type { Ring } from './ring.ts'
import type { CassandraNode, Ctx, Gossip } from './state.ts'

const LN_10 = 2.302585092994046
/** How many intervals between signs of life are looked at. */
const WINDOW = 1_000

export const newGossip = (): Gossip => ({ heartbeats: {}, heard: {}, down: {}, due: 0, awakeSince: 0 })

export function startGossip(state: CassandraNode, ctx: Ctx): void {
  state.gossip.awakeSince = ctx.steadyNow
  state.gossip.heartbeats[ctx.self] = [state.generation, 0]
  for (const peer of state.ring?.members ?? []) if (peer !== ctx.self) meet(state.gossip, peer, ctx)
  gossipLater(state.gossip, [Math.ceil(ctx.options.gossipEvery / 2), ctx.options.gossipEvery], ctx)
}

function gossipLater(gossip: Gossip, delay: Parameters<Ctx['after']>[0], ctx: Ctx): void {
  gossip.due = ctx.steadyNow + ctx.options.gossipEvery
  ctx.after(delay, 'gossip')
}

function meet(gossip: Gossip, node: NodeId, ctx: Ctx): void {
  gossip.heard[node] = { last: ctx.steadyNow, intervals: firstIntervals(ctx.options.gossipEvery) }
}

/** Knows the members of a new ring, and nobody else any more. */
export function meetMembers({ gossip }: CassandraNode, { members, moving }: Ring, ctx: Ctx): void {
  for (const member of members)
    if (member !== ctx.self && gossip.heard[member] === undefined) meet(gossip, member, ctx)
  for (const node of Object.keys(gossip.heard))
    if (!members.includes(node) && moving?.node !== node)
      for (const records of [gossip.heard, gossip.down, gossip.heartbeats]) delete records[node]
}

/** Now and then a node tells another one of whom it has heard, and looks who is silent. */
export function gossip(state: CassandraNode, ctx: Ctx): void {
  const { gossip } = state
  if (ctx.steadyNow - gossip.due > ctx.options.gossipEvery) gossip.awakeSince = ctx.steadyNow
  gossipLater(gossip, ctx.options.gossipEvery, ctx)
  const [generation, version] = gossip.heartbeats[ctx.self]!
  gossip.heartbeats[ctx.self] = [generation, version + 1]
  const others = Object.keys(gossip.heard)
  for (const node of others)
    if (gossip.down[node] === undefined && isSilent(gossip, node, ctx)) giveUp(gossip, node, ctx)
  const up = others.filter((node) => gossip.down[node] === undefined)
  const down = others.filter((node) => gossip.down[node] !== undefined)
  const digests = { ...gossip.heartbeats }
  const epoch = state.ring?.epoch ?? 0
  if (up.length > 0) ctx.send(ctx.random.pick(up), { type: 'gossipDigestSyn', digests, epoch })
  // Now and then somebody has to ask whether who was down is back.
  if (down.length > 0 && ctx.random.chance(down.length, up.length + 1))
    ctx.send(ctx.random.pick(down), { type: 'gossipDigestSyn', digests, epoch })
  deliverHints(state, ctx)
}

/**
 * Phi accrual (Hayashibara et al. 2004) with exponential intervals, as news of a node come by way of others. Who has stood still
 * itself can't say who was silent meanwhile.
 */
function isSilent({ heard, awakeSince }: Gossip, node: NodeId, ctx: Ctx): boolean {
  const { last, intervals } = heard[node]!
  const { gossipEvery, phiThreshold } = ctx.options
  const { mean } = distributionOf(intervals, gossipEvery)
  return (ctx.steadyNow - Math.max(last, awakeSince)) / mean / LN_10 > phiThreshold
}

function giveUp(gossip: Gossip, node: NodeId, ctx: Ctx): void {
  gossip.down[node] = ctx.steadyNow
  ctx.note('a node is taken to be down')
}

const isNewer = (a: Heartbeat, b: Heartbeat | undefined) =>
  b === undefined || a[0] > b[0] || (a[0] === b[0] && a[1] > b[1])

export function answerSyn(
  state: CassandraNode,
  { digests, epoch }: Messages['gossipDigestSyn'],
  ctx: Ctx,
): void {
  const { heartbeats } = state.gossip
  const wanted = Object.keys(digests).filter((node) => isNewer(digests[node]!, heartbeats[node]))
  const newer = Object.keys(heartbeats).filter((node) => isNewer(heartbeats[node]!, digests[node]))
  const news = Object.fromEntries(newer.map((node) => [node, heartbeats[node]!]))
  ctx.reply({ type: 'gossipDigestAck', news, wanted, epoch: state.ring?.epoch ?? 0 })
  compareRings(state, epoch, ctx)
}

export function answerAck(
  state: CassandraNode,
  { news, wanted, epoch }: Messages['gossipDigestAck'],
  ctx: Ctx,
): void {
  hear(state, news, ctx)
  const { heartbeats } = state.gossip
  // Since it asked it may have started anew, and know no more of whom it spoke.
  const known = wanted.filter((node) => heartbeats[node] !== undefined)
  const told = Object.fromEntries(known.map((node) => [node, heartbeats[node]!]))
  ctx.reply({ type: 'gossipDigestAck2', news: told })
  compareRings(state, epoch, ctx)
}

export function takeAck2(state: CassandraNode, { news }: Messages['gossipDigestAck2'], ctx: Ctx): void {
  hear(state, news, ctx)
}

function compareRings({ ring }: CassandraNode, epoch: number, ctx: Ctx): void {
  if (epoch > (ring?.epoch ?? 0)) ctx.reply({ type: 'ringWanted' })
}

function hear({ gossip, ring }: CassandraNode, news: Readonly<Record<NodeId, Heartbeat>>, ctx: Ctx): void {
  for (const node of Object.keys(news)) {
    if (ring !== null && !ring.members.includes(node) && ring.moving?.node !== node) continue
    if (node === ctx.self || !isNewer(news[node]!, gossip.heartbeats[node])) continue
    gossip.heartbeats[node] = news[node]!
    const known = gossip.heard[node]
    if (known === undefined) meet(gossip, node, ctx)
    // Who was down is up only when it can be reached, too.
    else if (gossip.down[node] !== undefined) ctx.send(node, { type: 'echo' })
    else {
      addInterval(known.intervals, ctx.steadyNow - known.last - ctx.options.gossipEvery, WINDOW)
      known.last = ctx.steadyNow
    }
  }
}

export function echoed(state: CassandraNode, _message: Messages['echoed'], ctx: Ctx): void {
  const { gossip } = state
  if (gossip.down[ctx.from] === undefined) return
  delete gossip.down[ctx.from]
  gossip.heard[ctx.from]!.last = ctx.steadyNow
  ctx.note('a node is up again')
  deliverHints(state, ctx)
}
