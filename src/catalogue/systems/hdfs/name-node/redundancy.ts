// Keeps each block at its replication factor: schedules copies, and deletes excess replicas. A
// `'doomed'` replica has a pending command to delete it.

import { difference, without } from '../../../../protocols/problems/node-lists.ts'
import { increment, sortBy, sum } from '../../../../simulator/data/collections.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import { type BlockId, toBlockVersion } from '../blocks.ts'
import { countRacks } from '../placement.ts'
import { type BlockInfo, hasFinalLength } from './namespace.ts'
import {
  type Ctx,
  chooseLiveTargets,
  findCurrentHolders,
  findFinalizedHolders,
  findHolders,
  isResponsive,
  isServingWrites,
  type NameNode,
} from './state.ts'

/**
 * Limits on a DataNode's concurrent outgoing copies: normally, and for blocks with a single replica
 * left.
 */
const outgoingCopiesMax = 2
const urgentOutgoingCopiesMax = 4

/**
 * A block's queue in Hadoop's LowRedundancyBlocks: 0 for one replica, 1 for less than a third, 2
 * for too few, 3 for enough but on one rack.
 */
export function getRedundancyPriority(replicas: number, replication: number): number {
  if (replicas >= replication) return 3
  if (replicas <= 1) return 0
  return 3 * replicas < replication ? 1 : 2
}

const getTargetReplication = ({ namespace }: NameNode, { file }: BlockInfo): number =>
  namespace.files[file]!.replication

const filterInService = ({ namespace }: NameNode, nodes: readonly NodeId[]): NodeId[] =>
  nodes.filter((node) => !namespace.excluded[node])

function meetsReplication(
  nodes: readonly NodeId[],
  replication: number,
  { options }: Ctx,
): boolean {
  return (
    nodes.length >= replication &&
    countRacks(nodes, options) >= options.rules.racksNeeded(replication, options.rackCount)
  )
}

/** Whether a block has enough replicas outside the nodes being decommissioned. */
const isRedundant = (state: NameNode, block: BlockInfo, ctx: Ctx): boolean =>
  hasFinalLength(block) &&
  meetsReplication(
    filterInService(state, findFinalizedHolders(state, block)),
    getTargetReplication(state, block),
    ctx,
  )

/** Without a report in this epoch, a previous Active may have had any of the node's replicas deleted. */
const hasFreshReport = ({ dataNodes, epoch }: NameNode, node: NodeId): boolean =>
  dataNodes[node]!.reportedIn === epoch

/** Like `isRedundant`, but counts only the replicas that a fresh report confirms. */
export function isConfirmedRedundant(state: NameNode, block: BlockInfo, ctx: Ctx): boolean {
  if (!hasFinalLength(block)) return false
  const confirmed = findFinalizedHolders(state, block).filter((node) => hasFreshReport(state, node))
  return meetsReplication(
    filterInService(state, confirmed),
    getTargetReplication(state, block),
    ctx,
  )
}

/** DataNodes that have the block or are the target of a pending copy. */
function findExpectedHolders(state: NameNode, block: BlockInfo): NodeId[] {
  const targets = (state.pending[block.id] ?? []).map(({ target }) => target)
  return filterInService(state, [...new Set([...findCurrentHolders(state, block), ...targets])])
}

/** Re-evaluates a block after a change: queues it for replication or deletes excess replicas. */
export function checkRedundancy(state: NameNode, id: BlockId, ctx: Ctx): void {
  if (!isServingWrites(state)) return
  const block = state.namespace.blocks[id]
  const oldPriority = state.priorities[id]
  delete state.priorities[id]
  if (block === undefined) for (const node of findHolders(state, id)) invalidate(state, id, node)
  else if (isRedundant(state, block, ctx)) deleteExcessReplicas(state, block, ctx)
  else if (hasFinalLength(block)) {
    const goodHolders = findFinalizedHolders(state, block)
    const replication = getTargetReplication(state, block)
    // A missing block cannot be copied until a replica is reported again.
    if (
      goodHolders.length === 0 ||
      meetsReplication(findExpectedHolders(state, block), replication, ctx)
    )
      return
    const priority = getRedundancyPriority(filterInService(state, goodHolders).length, replication)
    state.priorities[id] = priority
    if (priority !== oldPriority) state.lowRedundancy[priority]!.push(id)
  }
}

/** Deletes the stale, corrupt and surplus replicas of a block that has enough good ones. */
function deleteExcessReplicas(state: NameNode, block: BlockInfo, ctx: Ctx): void {
  const { id } = block
  const holders = findHolders(state, id)
  const replication = getTargetReplication(state, block)
  if (holders.length === replication) return
  if (!ctx.options.rules.mayDelete(holders.every((node) => hasFreshReport(state, node)))) {
    ctx.note('a deletion waits for fresh reports')
    return
  }
  const current = findCurrentHolders(state, block)
  for (const node of difference(holders, current)) {
    ctx.note('a stale or corrupt replica is deleted')
    invalidate(state, id, node)
  }
  // Prefer the node with the oldest heartbeat, which is the most likely to have failed.
  const getLastHeartbeatTime = (node: NodeId) => state.dataNodes[node]!.heardAt
  let remaining = filterInService(state, findFinalizedHolders(state, block))
  for (const node of sortBy(remaining, getLastHeartbeatTime)) {
    const others = without(remaining, node)
    if (!meetsReplication(others, replication, ctx)) continue
    ctx.note('a surplus replica is deleted')
    invalidate(state, id, node)
    remaining = others
  }
}

/**
 * Orders a DataNode to delete its replica, and marks the replica as awaiting deletion (`'doomed'`).
 */
function invalidate({ dataNodes, replicas }: NameNode, id: BlockId, node: NodeId): void {
  dataNodes[node]!.blocks[id] = 'doomed'
  dataNodes[node]!.commands.push({
    type: 'DNA_INVALIDATE',
    block: toBlockVersion(replicas[id]![node]!),
  })
}

/** Cleans up after blocks were removed from the namespace. */
export function discardBlocks(state: NameNode, ids: readonly BlockId[], ctx: Ctx): void {
  for (const id of ids) {
    delete state.pipelines[id]
    state.audit.push({ type: 'removed', id })
    checkRedundancy(state, id, ctx)
  }
}

/** Schedules copies for up to twice as many blocks as there are DataNodes, most urgent first. */
export function scheduleReplication(state: NameNode, ctx: Ctx): void {
  const copiesBySource = prunePendingCopies(state, ctx)
  let budget = 2 * Object.keys(state.dataNodes).length
  state.lowRedundancy.forEach((queue, priority) => {
    const taken = new Set<BlockId>()
    let scannedCount = 0
    for (; scannedCount < queue.length && taken.size < budget; scannedCount++)
      if (state.priorities[queue[scannedCount]!] === priority) taken.add(queue[scannedCount]!)
    queue.splice(0, scannedCount)
    for (const id of taken) {
      const limit = priority === 0 ? urgentOutgoingCopiesMax : outgoingCopiesMax
      // A block that cannot be copied uses no budget, so it does not starve lower-priority queues.
      if (scheduleCopy(state, state.namespace.blocks[id]!, copiesBySource, limit, ctx)) budget--
      delete state.priorities[id]
      checkRedundancy(state, id, ctx)
    }
  })
  const copies = sum([...copiesBySource.values()])
  if (copies > 0) ctx.measure('copies under way', copies)
}

/**
 * Drops pending copies that have failed or timed out. Returns the number of remaining copies per
 * source node.
 */
function prunePendingCopies(state: NameNode, ctx: Ctx): Map<NodeId, number> {
  const copiesBySource = new Map<NodeId, number>()
  for (const [id, copies] of Object.entries(state.pending)) {
    const running = copies.filter(
      ({ source, target, until: deadline }) =>
        ctx.steadyNow < deadline &&
        isResponsive(state, source, ctx) &&
        isResponsive(state, target, ctx) &&
        state.replicas[id]?.[source]?.isCorrupt === false,
    )
    for (const { source } of running) increment(copiesBySource, source)
    if (running.length === 0) delete state.pending[id]
    else state.pending[id] = running
    if (running.length < copies.length) checkRedundancy(state, id, ctx)
  }
  return copiesBySource
}

function scheduleCopy(
  state: NameNode,
  block: BlockInfo,
  copiesBySource: Map<NodeId, number>,
  limit: number,
  ctx: Ctx,
): boolean {
  const { id } = block
  const sources = findFinalizedHolders(state, block).filter(
    (node) => isResponsive(state, node, ctx) && (copiesBySource.get(node) ?? 0) < limit,
  )
  if (sources.length === 0) return false
  const existing = findExpectedHolders(state, block)
  const lacksOnlyARack = existing.length >= getTargetReplication(state, block)
  const isEligible = (node: NodeId) =>
    state.dataNodes[node]!.blocks[id] !== 'doomed' &&
    (!lacksOnlyARack || countRacks([...existing, node], ctx.options) > 1)
  const [target] = chooseLiveTargets(state, { count: 1, existing, isEligible }, ctx)
  if (target === undefined) return false
  const source = ctx.random.pick(sources)
  increment(copiesBySource, source)
  state.pending[id] = [
    ...(state.pending[id] ?? []),
    { source, target, until: ctx.steadyNow + ctx.options.copyTimeout },
  ]
  state.dataNodes[source]!.commands.push({
    type: 'DNA_TRANSFER',
    block: toBlockVersion(block),
    target,
  })
  state.audit.push({ type: 'copied', id })
  ctx.note('a block is copied')
  return true
}
