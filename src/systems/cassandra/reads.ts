import type { NodeId } from '../../node/context.ts'
import { type Consistency, isMet, type Need, needsOf } from './consistency.ts'
import type { Messages } from './messages.ts'
import type { PlaceOf } from './ring.ts'
import { digestOf, emptyRow, merged, type Row, valuesOf } from './rows.ts'
import {
  answer,
  type CassandraNode,
  type Ctx,
  endRequest,
  isUp,
  layoutOf,
  newRequest,
  placesOf,
  type Reading,
} from './state.ts'

/**
 * Any node coordinates any read: one replica sends the row and the others digests, as many as the consistency level says. Where these
 * differ all send the row, and those that lag behind are repaired before the read returns.
 */
export function coordinateRead(
  state: CassandraNode,
  { key, consistency }: { readonly key: string; readonly consistency: Consistency },
  ctx: Ctx,
): void {
  const reading: Reading = {
    type: 'read',
    key,
    consistency,
    caller: ctx.caller,
    needs: [],
    sentTo: [],
    responses: {},
    repaired: null,
  }
  const name = newRequest(state, reading)
  ctx.after(ctx.options.timeout, 'timeout', name)
  sendRead(state, name, reading, ctx)
}

/** Asks the nearest replicas, by the ring that the coordinator knows now. */
export function sendRead(state: CassandraNode, name: string, reading: Reading, ctx: Ctx): void {
  const { key, consistency } = reading
  const placeOf = placesOf(ctx)
  const layout = layoutOf(state.ring!, ctx)
  const up = replicasUp(state, key, ctx)
  reading.needs = needsOf(consistency, layout.factors, placeOf(ctx.self).site)
  reading.responses = {}
  reading.repaired = null
  if (!isMet(reading.needs, up, placeOf)) {
    answer(reading.caller, { type: 'unavailable' }, ctx)
    endRequest(state, name, ctx)
    return
  }
  const asked = enough(nearestFirst(up, ctx.self, placeOf), reading.needs, placeOf)
  reading.sentTo = asked
  const { epoch } = state.ring!
  for (const [place, node] of asked.entries())
    ctx.send(node, { type: 'read', request: name, epoch, key, isDigest: place > 0 })
  ctx.after(ctx.options.speculativeRetry, 'speculate', name)
}

function replicasUp(state: CassandraNode, key: string, ctx: Ctx): NodeId[] {
  return layoutOf(state.ring!, ctx)
    .replicasOf(key)
    .natural.filter((node) => isUp(state, node))
}

function nearestFirst(nodes: readonly NodeId[], self: NodeId, placeOf: PlaceOf): readonly NodeId[] {
  const own = placeOf(self)
  const distance = (node: NodeId) => {
    const { site, rack } = placeOf(node)
    return node === self ? 0 : site !== own.site ? 3 : rack !== own.rack ? 2 : 1
  }
  return nodes.toSorted((a, b) => distance(a) - distance(b))
}

/** The first of the nodes that are enough together. */
function enough(nodes: readonly NodeId[], needs: readonly Need[], placeOf: PlaceOf): NodeId[] {
  const chosen: NodeId[] = []
  for (const node of nodes) {
    const helps = needs.filter(({ site }) => site === null || site === placeOf(node).site)
    if (!isMet(helps, chosen, placeOf)) chosen.push(node)
  }
  return chosen
}

export function readAnswered(
  state: CassandraNode,
  { request, digest, row }: Messages['readResponse'],
  ctx: Ctx,
): void {
  const reading = state.requests[request]
  if (reading?.type !== 'read' || reading.repaired !== null || !reading.sentTo.includes(ctx.from)) return
  reading.responses[ctx.from] = { digest, row }
  const answered = Object.keys(reading.responses)
  if (!isMet(reading.needs, answered, placesOf(ctx))) return
  const responses = Object.values(reading.responses)
  const first = responses.find((response) => response.row !== null)
  // Who was to send the row is silent: others will be asked for it.
  if (first === undefined) return
  if (responses.every((response) => response.digest === first.digest))
    endRead(state, request, first.row!, ctx)
  else compareRows(state, request, reading, ctx)
}

/** Replicas differ: once all have sent their rows, those that lag behind are repaired. */
function compareRows(state: CassandraNode, name: string, reading: Reading, ctx: Ctx): void {
  const { key, responses, needs } = reading
  const { epoch } = state.ring!
  const unseen = Object.keys(responses).filter((node) => responses[node]!.row === null)
  for (const node of unseen) {
    delete responses[node]
    ctx.send(node, { type: 'read', request: name, epoch, key, isDigest: false })
  }
  if (unseen.length > 0) return
  const row = Object.values(responses).reduce((all, response) => merged(all, response.row!), emptyRow)
  const digest = digestOf(row)
  const by = Object.keys(responses).filter((node) => responses[node]!.digest === digest)
  const behind = Object.keys(responses).filter((node) => !by.includes(node))
  reading.repaired = { row, by }
  ctx.note('a read repairs a replica')
  ctx.broadcast({ type: 'readRepair', request: name, epoch, key, row }, behind)
  if (isMet(needs, by, placesOf(ctx)) || !ctx.options.rules.waitsForRepair()) endRead(state, name, row, ctx)
}

export function repairAcknowledged(state: CassandraNode, name: string, reading: Reading, ctx: Ctx): void {
  const { repaired, needs } = reading
  if (repaired === null || repaired.by.includes(ctx.from)) return
  repaired.by.push(ctx.from)
  if (isMet(needs, repaired.by, placesOf(ctx))) endRead(state, name, repaired.row, ctx)
}

/** A replica is slow: the others are asked as well, or get what is to be repaired. */
export function speculate(state: CassandraNode, ctx: Ctx, name: string): void {
  const reading = state.requests[name]
  if (reading?.type !== 'read') return
  const { key, repaired, responses } = reading
  const { epoch } = state.ring!
  for (const node of replicasUp(state, key, ctx)) {
    if (!reading.sentTo.includes(node)) reading.sentTo.push(node)
    if (repaired === null) {
      if ((responses[node]?.row ?? null) === null)
        ctx.send(node, { type: 'read', request: name, epoch, key, isDigest: false })
    } else if (!repaired.by.includes(node))
      ctx.send(node, { type: 'readRepair', request: name, epoch, key, row: repaired.row })
  }
}

function endRead(state: CassandraNode, name: string, row: Row, ctx: Ctx): void {
  const { caller } = state.requests[name] as Reading
  answer(caller, { type: 'selected', columns: valuesOf(row) }, ctx)
  endRequest(state, name, ctx)
}
