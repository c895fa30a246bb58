import type { NodeId } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import type { WatchedNodes } from '../../simulator/properties/property.ts'
import { difference } from '../problems/node-lists.ts'
import {
  isQuorum,
  listQuorumServers,
  type QuorumPhase,
  type Quorums,
} from '../problems/quorums/quorums.ts'
import { validateQuorums } from '../problems/quorums/validation.ts'

/**
 * The acceptors' quorums: either the number of acceptors, of which any majority is a quorum, or an
 * explicit quorum system.
 */
export type Deciders = number | Quorums

/** @throws UsageError unless the argument is a count or well-formed quorums. */
export function checkDeciders(acceptors: Deciders, argumentName: string): void {
  if (is.isObject(acceptors))
    validateQuorums(
      // Check only the shape: `isBrokenOnPurpose` skips the test that the quorums intersect.
      { ...(acceptors as Quorums), isBrokenOnPurpose: true },
      { option: argumentName },
    )
  else is.nodeCount()(acceptors, argumentName)
}

/** Returns whether `members` form a quorum for `phase`. */
export function formsQuorum(
  acceptors: Deciders,
  phase: QuorumPhase,
  members: readonly NodeId[],
): boolean {
  return typeof acceptors === 'number'
    ? 2 * members.length > acceptors
    : isQuorum(acceptors, phase, members)
}

/** Like `formsQuorum`, for acceptors given by their index in `nodes`, the nodes of the run. */
export function formsQuorumByIndex(
  nodes: WatchedNodes,
  acceptors: Deciders,
  phase: QuorumPhase,
  nodeIndexes: readonly number[],
): boolean {
  return typeof acceptors === 'number'
    ? 2 * nodeIndexes.length > acceptors
    : isQuorum(acceptors, phase, getNodeIds(nodes, nodeIndexes))
}

function getNodeIds(nodes: WatchedNodes, nodeIndexes: readonly number[]): NodeId[] {
  return nodes.flatMap(({ id, index }) => (nodeIndexes.includes(index) ? [id] : []))
}

/** Returns whether a phase 1 quorum exists without the acceptors at `excludedIndexes`. */
export function hasQuorumWithout(
  nodes: WatchedNodes,
  acceptors: Deciders,
  excludedIndexes: readonly number[],
): boolean {
  if (typeof acceptors === 'number') return 2 * (acceptors - excludedIndexes.length) > acceptors
  const excluded = getNodeIds(nodes, excludedIndexes)
  const remaining = difference(listQuorumServers(acceptors), excluded)
  return isQuorum(acceptors, 1, remaining)
}
