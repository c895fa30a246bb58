// How the root of a sharded search copes with slow leaves (shard replicas): it estimates when to
// hedge, and puts slow leaves on probation (Dean and Barroso, "The tail at scale", 2013).

import { difference } from '../../../protocols/problems/node-lists.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { Ctx, Query, SearchRoot } from './state.ts'

const sampleSize = 200

/** Samples the latency of a shard's response, and recomputes the hedging delay from each full sample.
 * Hedging only shortens responses that are already past the percentile, so it does not bias the
 * estimate. But a hedge's response includes the delay itself, and a dead leaf can put the percentile
 * among those. The delay would then grow with every sample, so unhedged responses bound it.
 */
export function recordLatency(
  state: SearchRoot,
  latency: Micros,
  hasHedgeWon: boolean,
  { options: { hedge } }: Ctx,
): void {
  if (hedge === null || hedge.after !== null) return
  if (!hasHedgeWon) state.slowestUnhedged = Math.max(state.slowestUnhedged ?? 0, latency)
  if (state.latencies.push(latency) < sampleSize) return
  const sorted = state.latencies.sort((a, b) => a - b)
  const percentile = sorted[Math.floor((hedge.percentile * sampleSize) / 100)]!
  // Add 1 µs, because many responses may take exactly that long.
  state.hedgeAfter = Math.min(percentile, state.slowestUnhedged ?? 0) + 1
  state.latencies = []
  delete state.slowestUnhedged
}

/**
 * Updates a leaf's count of consecutive slow responses (`strikes`) when a request ends, and puts it
 * on probation, where it gets no real queries, at the limit. An early cancellation counts only if a
 * hedge overtook the request.
 */
export function updateProbation(
  state: SearchRoot,
  leaf: NodeId,
  sentAt: Micros,
  outcome: 'answered' | 'overtaken' | 'cancelled',
  ctx: Ctx,
): void {
  const { probation } = ctx.options
  if (probation === null || leaf in state.probation) return
  if (outcome === 'overtaken' || ctx.steadyNow - sentAt > probation.slowerThan)
    state.strikes[leaf] = (state.strikes[leaf] ?? 0) + 1
  else if (outcome === 'answered') state.strikes[leaf] = 0
  if (state.strikes[leaf] !== probation.strikes) return
  ctx.note('a leaf is put on probation')
  state.strikes[leaf] = 0
  state.probation[leaf] = { probe: '', at: ctx.steadyNow }
}

/** Sends each leaf on probation a shadow copy of a query, whose result is not awaited. */
export function sendProbes(state: SearchRoot, query: Query, ctx: Ctx): void {
  for (const [leaf, last] of Object.entries(state.probation)) {
    const { probeEvery, slowerThan } = ctx.options.probation!
    if (ctx.steadyNow - last.at < Math.max(probeEvery, slowerThan)) continue
    if (last.probe !== '') ctx.send(leaf, { type: 'cancel', id: last.probe })
    const id = `${query.id}.probe`
    state.probation[leaf] = { probe: id, at: ctx.steadyNow }
    ctx.send(leaf, { ...query, id })
  }
}

export function onProbeResponse(state: SearchRoot, id: string, ctx: Ctx): void {
  const last = state.probation[ctx.from]
  if (last?.probe !== id || ctx.steadyNow - last.at > ctx.options.probation!.slowerThan) return
  ctx.note('a leaf is back from probation')
  delete state.probation[ctx.from]
}

/** Picks an untried replica of a shard, avoiding those on probation if possible. */
export function chooseLeaf(
  { probation }: SearchRoot,
  shard: number,
  tried: readonly NodeId[],
  ctx: Ctx,
): NodeId {
  const untried = difference(ctx.options.leaves[shard]!, tried)
  const healthy = untried.filter((leaf) => !(leaf in probation))
  return ctx.random.pick(healthy.length > 0 ? healthy : untried)
}
