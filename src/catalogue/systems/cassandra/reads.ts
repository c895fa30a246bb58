import { addOnce, difference } from '../../../protocols/problems/node-lists.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import {
  type AckRequirement,
  type Consistency,
  isMet,
  readsOneReplica,
  requiredAcks,
} from './consistency.ts'
import type { Messages } from './messages.ts'
import type { LocateNode } from './ring.ts'
import { digestRow, emptyRow, liveColumns, mergeRows, type Row } from './rows.ts'
import {
  type CassandraNode,
  type Ctx,
  createNodeLocator,
  endRequest,
  getLayout,
  isUp,
  type ReadRequest,
  registerRequest,
} from './state.ts'

/**
 * Coordinates a read. One replica sends the row and the others send digests, as many as the
 * consistency level requires. On a mismatch all send full rows, and stale replicas are repaired
 * before the read returns.
 */
export function coordinateRead(
  state: CassandraNode,
  { key, consistency }: { readonly key: string; readonly consistency: Consistency },
  ctx: Ctx,
): void {
  const readRequest: ReadRequest = {
    type: 'read',
    key,
    consistency,
    caller: ctx.caller,
    // The responses that the consistency level requires; set by `sendRead`.
    needs: [],
    sentTo: [],
    responses: {},
    // After a digest mismatch: the merged row, and the replicas that have it (`by`).
    repaired: null,
  }
  const requestId = registerRequest(state, readRequest, ctx)
  sendRead(state, requestId, readRequest, ctx)
}

/** Sends the read to the nearest replicas under the coordinator's current ring. */
export function sendRead(
  state: CassandraNode,
  requestId: string,
  readRequest: ReadRequest,
  ctx: Ctx,
): void {
  const { key, consistency } = readRequest
  const locate = createNodeLocator(ctx)
  const placement = getLayout(state, ctx)
  const up = findLiveReplicas(state, readRequest, ctx)
  const pending = listPendingReplicas(state, readRequest, ctx)
  readRequest.needs = requiredAcks(
    consistency,
    placement.factors,
    locate(ctx.self).site,
    pending,
    locate,
  )
  readRequest.responses = {}
  if (readRequest.repaired !== null)
    readRequest.abandonedRepairs = (readRequest.abandonedRepairs ?? 0) + 1
  readRequest.repaired = null
  if (!isMet(readRequest.needs, up, locate)) {
    endRequest(state, requestId, { type: 'unavailable' }, ctx)
    return
  }
  const targets = selectSufficient(sortByProximity(up, ctx.self, locate), readRequest.needs, locate)
  readRequest.sentTo = targets
  const { epoch } = state.ring!
  for (const [index, node] of targets.entries())
    ctx.send(node, { type: 'read', request: requestId, epoch, key, isDigest: index > 0 })
  ctx.after(ctx.options.speculativeRetry, 'speculate', requestId)
}

/**
 * The pending replicas of a join or leave that take part in a read. A read of several replicas
 * includes them as a write does, so that its result is on enough replicas of both rings. Otherwise
 * it could return an unfinished write that a later read under the other ring misses.
 */
function listPendingReplicas(
  state: CassandraNode,
  { key, consistency }: ReadRequest,
  ctx: Ctx,
): readonly NodeId[] {
  if (readsOneReplica(consistency) || !ctx.options.rules.readsPendingReplicas()) return []
  return getLayout(state, ctx).replicasOf(key).pending
}

/** The replicas that serve the read and are not marked down. */
function findLiveReplicas(state: CassandraNode, readRequest: ReadRequest, ctx: Ctx): NodeId[] {
  const { natural } = getLayout(state, ctx).replicasOf(readRequest.key)
  return [...natural, ...listPendingReplicas(state, readRequest, ctx)].filter((node) =>
    isUp(state, node),
  )
}

function sortByProximity(
  nodes: readonly NodeId[],
  self: NodeId,
  locate: LocateNode,
): readonly NodeId[] {
  const ownLocation = locate(self)
  const distance = (node: NodeId) => {
    const { site, rack } = locate(node)
    return node === self ? 0 : site !== ownLocation.site ? 3 : rack !== ownLocation.rack ? 2 : 1
  }
  return sortBy(nodes, distance)
}

/** Picks nodes in order until they satisfy the requirements. */
function selectSufficient(
  nodes: readonly NodeId[],
  needs: readonly AckRequirement[],
  locate: LocateNode,
): NodeId[] {
  const chosen: NodeId[] = []
  for (const node of nodes) {
    const relevant = needs.filter(({ site }) => site === null || site === locate(node).site)
    if (!isMet(relevant, chosen, locate)) chosen.push(node)
  }
  return chosen
}

export function handleReadResponse(
  state: CassandraNode,
  { request, digest, row }: Messages['readResponse'],
  ctx: Ctx,
): void {
  const readRequest = state.requests[request]
  if (
    readRequest?.type !== 'read' ||
    readRequest.repaired !== null ||
    !readRequest.sentTo.includes(ctx.from)
  )
    return
  readRequest.responses[ctx.from] = { digest, row }
  const responders = Object.keys(readRequest.responses)
  if (!isMet(readRequest.needs, responders, createNodeLocator(ctx))) return
  const responses = Object.values(readRequest.responses)
  const first = responses.find((response) => response.row !== null)
  // Only digests so far. The speculative retry will request the row from other replicas.
  if (first === undefined) return
  if (responses.every((response) => response.digest === first.digest))
    endRead(state, request, first.row!, ctx)
  else reconcileRows(state, request, readRequest, ctx)
}

/** Handles a digest mismatch: fetches the full rows, merges them and repairs the stale replicas. */
function reconcileRows(
  state: CassandraNode,
  requestId: string,
  readRequest: ReadRequest,
  ctx: Ctx,
): void {
  const { key, responses, needs } = readRequest
  const { epoch } = state.ring!
  const digestOnly = Object.keys(responses).filter((node) => responses[node]!.row === null)
  for (const node of digestOnly) {
    delete responses[node]
    ctx.send(node, { type: 'read', request: requestId, epoch, key, isDigest: false })
  }
  if (digestOnly.length > 0) return
  const row = Object.values(responses).reduce(
    (all, response) => mergeRows(all, response.row!),
    emptyRow,
  )
  const digest = digestRow(row)
  const upToDate = Object.keys(responses).filter((node) => responses[node]!.digest === digest)
  const stale = difference(Object.keys(responses), upToDate)
  readRequest.repaired = { row, by: upToDate }
  ctx.note('a read repairs a replica')
  ctx.broadcast(
    { type: 'readRepair', request: getRepairId(requestId, readRequest), epoch, key, row },
    stale,
  )
  if (isMet(needs, upToDate, createNodeLocator(ctx)) || !ctx.options.rules.waitsForRepair())
    endRead(state, requestId, row, ctx)
}

/** Each repair of a read has its own id, because they may write different rows. */
const getRepairId = (requestId: string, { abandonedRepairs }: ReadRequest): string =>
  abandonedRepairs === undefined ? requestId : `${requestId}/${abandonedRepairs}`

export function handleReadRepairAck(
  state: CassandraNode,
  requestId: string,
  repairId: string,
  readRequest: ReadRequest,
  ctx: Ctx,
): void {
  const { repaired, needs } = readRequest
  if (repairId !== getRepairId(requestId, readRequest)) return
  if (repaired === null || repaired.by.includes(ctx.from)) return
  repaired.by.push(ctx.from)
  if (isMet(needs, repaired.by, createNodeLocator(ctx)))
    endRead(state, requestId, repaired.row, ctx)
}

/**
 * Speculative retry: a replica is slow, so the read or the repair goes to the other replicas too.
 */
export function retrySpeculatively(state: CassandraNode, ctx: Ctx, requestId: string): void {
  const readRequest = state.requests[requestId]
  if (readRequest?.type !== 'read') return
  const { key, repaired, responses } = readRequest
  const { epoch } = state.ring!
  for (const node of findLiveReplicas(state, readRequest, ctx)) {
    addOnce(readRequest.sentTo, node)
    if (repaired === null) {
      if ((responses[node]?.row ?? null) === null)
        ctx.send(node, { type: 'read', request: requestId, epoch, key, isDigest: false })
    } else if (!repaired.by.includes(node))
      ctx.send(node, {
        type: 'readRepair',
        request: getRepairId(requestId, readRequest),
        epoch,
        key,
        row: repaired.row,
      })
  }
}

function endRead(state: CassandraNode, requestId: string, row: Row, ctx: Ctx): void {
  endRequest(state, requestId, { type: 'selected', columns: liveColumns(row) }, ctx)
}
