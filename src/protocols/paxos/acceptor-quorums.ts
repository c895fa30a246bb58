import type { WatchedNodes } from '../../checkers/property.ts'
import type { NodeId } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import {
  isQuorum,
  listQuorumServers,
  type QuorumPhase,
  type Quorums,
} from '../../problems/quorums/quorums.ts'
import { validateQuorums } from '../../problems/quorums/validation.ts'

/**
 * The acceptors' quorums: either the number of acceptors, of which any majority is a quorum, or an
 * explicit quorum system.
 */
export type Deciders = number | Quorums

/** @throws UsageError unless the argument, named by `where`, is a count or well-formed quorums. */
export function checkDeciders(deciders: Deciders, where: string): void {
  if (is.isObject(deciders))
    validateQuorums({ ...(deciders as Quorums), isBrokenOnPurpose: true }, { option: where })
  else is.integer()(deciders, where)
}

/** Returns whether `members` form a quorum for `phase`. */
export function formsQuorum(
  deciders: Deciders,
  phase: QuorumPhase,
  members: readonly NodeId[],
): boolean {
  return typeof deciders === 'number'
    ? 2 * members.length > deciders
    : isQuorum(deciders, phase, members)
}

/** Like `formsQuorum`, for acceptors given by node index. */
export function formsQuorumByIndex(
  nodes: WatchedNodes,
  deciders: Deciders,
  phase: QuorumPhase,
  nodeIndexes: readonly number[],
): boolean {
  return typeof deciders === 'number'
    ? 2 * nodeIndexes.length > deciders
    : isQuorum(deciders, phase, getNodeIds(nodes, nodeIndexes))
}

function getNodeIds(nodes: WatchedNodes, nodeIndexes: readonly number[]): NodeId[] {
  return nodes.flatMap(({ id, index }) => (nodeIndexes.includes(index) ? [id] : []))
}

/** Returns whether a phase 1 quorum exists without the acceptors at `excludedIndexes`. */
export function hasQuorumWithout(
  nodes: WatchedNodes,
  deciders: Deciders,
  excludedIndexes: readonly number[],
): boolean {
  if (typeof deciders === 'number') return 2 * (deciders - excludedIndexes.length) > deciders
  const excluded = getNodeIds(nodes, excludedIndexes)
  const remaining = listQuorumServers(deciders).filter((server) => !excluded.includes(server))
  return isQuorum(deciders, 1, remaining)
}
