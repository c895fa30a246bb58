// Where the NameNode believes blocks to be, according to the DataNodes' reports.

import type { NodeId } from '../../../simulator/node/context.ts'
import { type Block, toBlockVersion } from '../blocks.ts'
import type { ReplicaReport } from '../messages.ts'
import { chooseTargets, type PlacementRequest } from '../placement.ts'
import type { LocatedBlock } from '../requests.ts'
import { type BlockInfo, hasFinalLength } from './namespace.ts'
import type { Ctx, NameNode } from './state.ts'

/**
 * DataNodes that reported a matching replica and have no pending command to delete it (status
 * `'kept'`).
 */
export function findHolders(
  state: NameNode,
  id: string,
  predicate: (replica: ReplicaReport) => boolean = () => true,
): NodeId[] {
  const replicas = state.replicas[id] ?? {}
  return Object.keys(replicas).filter(
    (node) => state.dataNodes[node]!.blocks[id] === 'kept' && predicate(replicas[node]!),
  )
}

/** DataNodes that reported an intact, finalized replica with the block's stamp and length. */
export const findFinalizedHolders = (
  state: NameNode,
  { id, generationStamp, length }: Block,
): NodeId[] =>
  findHolders(
    state,
    id,
    (replica) =>
      replica.state === 'FINALIZED' &&
      replica.generationStamp === generationStamp &&
      replica.length === length &&
      !replica.isCorrupt,
  )

/**
 * DataNodes whose replica is neither stale nor corrupt, although its final report may still be in
 * flight.
 */
export const findCurrentHolders = (state: NameNode, { id, generationStamp }: Block): NodeId[] =>
  findHolders(
    state,
    id,
    (replica) => replica.generationStamp >= generationStamp && !replica.isCorrupt,
  )

export function locateBlock(state: NameNode, block: BlockInfo): LocatedBlock {
  const locations = new Set([
    ...(state.pipelines[block.id] ?? []),
    ...findCurrentHolders(state, block),
  ])
  return {
    ...toBlockVersion(block),
    locations: [...locations],
    isUnderConstruction: !hasFinalLength(block),
  }
}

/**
 * Whether the last heartbeat (`heardAt`) arrived within ten heartbeat intervals. A silent node gets
 * no work long before it is declared dead.
 */
export function isResponsive({ dataNodes }: NameNode, node: NodeId, ctx: Ctx): boolean {
  const descriptor = dataNodes[node]
  return (
    descriptor !== undefined && ctx.steadyNow - descriptor.heardAt <= 10 * ctx.options.heartbeat
  )
}

/** Chooses targets among the DataNodes that are responsive and not being decommissioned. */
export function chooseLiveTargets(state: NameNode, request: PlacementRequest, ctx: Ctx): NodeId[] {
  const isEligible = (node: NodeId) =>
    isResponsive(state, node, ctx) && !state.namespace.excluded[node] && request.isEligible(node)
  return chooseTargets({ ...request, isEligible }, ctx.options, ctx.random)
}
