// Replica placement. A copyset is a configured group of DataNodes that may hold a block together.

import { difference, without } from '../../../protocols/problems/node-lists.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { Settings } from './options.ts'

type Topology = Pick<Settings, 'dataNodes' | 'racks' | 'rackOf' | 'rackCount' | 'copysets'>

/** A request to place `count` more replicas of a block. */
export interface PlacementRequest {
  readonly count: number
  /** Nodes that already have the block. */
  readonly existing: readonly NodeId[]
  /** The DataNode on the writer's machine, if there is one. */
  readonly local?: NodeId | undefined
  readonly isEligible: (node: NodeId) => boolean
}

export const maxReplicasPerRack = (replication: number, racks: number): number =>
  Math.floor((replication - 1) / racks) + 2

export const countRacks = (nodes: readonly NodeId[], { rackOf }: Topology): number =>
  new Set(nodes.map((node) => rackOf[node])).size

/**
 * Chooses DataNodes for new replicas. Prefers a copyset of the right size that contains the
 * existing replicas and, if possible, the writer's node.
 */
export function chooseTargets(
  request: PlacementRequest,
  topology: Topology,
  random: Random,
): NodeId[] {
  const { count, existing, local } = request
  const matchingCopysets = topology.copysets
    .filter((nodes) => nodes.length === existing.length + count)
    .map((nodes) => difference(nodes, existing))
    .filter((added) => added.length === count && added.every(request.isEligible))
  if (matchingCopysets.length === 0) return chooseByDefaultPolicy(request, topology, random)
  const withLocal = matchingCopysets.filter((added) => added.includes(local!))
  return withLocal.length === 0
    ? random.pick(matchingCopysets)
    : [local!, ...without(random.pick(withLocal), local)]
}

/**
 * Hadoop's default policy: the first replica on the writer's node, the second on another rack, the
 * third on the second's rack, the rest anywhere. Falls back to any eligible node, and may return
 * fewer nodes than requested.
 */
function chooseByDefaultPolicy(
  { count, existing, local, isEligible }: PlacementRequest,
  topology: Topology,
  random: Random,
): NodeId[] {
  const { dataNodes, racks, rackOf, rackCount } = topology
  const chosen = [...existing]
  const total = existing.length + count
  const replicasOnSameRack = (node: NodeId) =>
    chosen.filter((other) => rackOf[other] === rackOf[node]).length
  const pickCandidate = (candidates: readonly NodeId[], replicasPerRackMax: number) =>
    pickRandomMatching(
      candidates,
      (node) =>
        isEligible(node) && !chosen.includes(node) && replicasOnSameRack(node) < replicasPerRackMax,
      random,
    )
  const pickPreferred = () => {
    if (chosen.length === 0) return local !== undefined && isEligible(local) ? local : undefined
    if (countRacks(chosen, topology) === 1)
      return rackCount > 1 ? pickCandidate(dataNodes, 1) : undefined
    return chosen.length === 2 ? pickCandidate(racks[rackOf[chosen[1]!]!]!, 2) : undefined
  }
  while (chosen.length < total) {
    const next =
      pickPreferred() ??
      pickCandidate(dataNodes, maxReplicasPerRack(total, rackCount)) ??
      pickCandidate(dataNodes, total)
    if (next === undefined) break
    chosen.push(next)
  }
  return chosen.slice(existing.length)
}

/** Tries a few random picks first, to avoid scanning a large cluster. */
function pickRandomMatching(
  candidates: readonly NodeId[],
  fits: (node: NodeId) => boolean,
  random: Random,
): NodeId | undefined {
  for (let tries = 0; tries < 8; tries++) {
    const node = random.pick(candidates)
    if (fits(node)) return node
  }
  const fitting = candidates.filter(fits)
  return fitting.length === 0 ? undefined : random.pick(fitting)
}
