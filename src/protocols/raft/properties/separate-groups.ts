// Raft's properties compare all servers that are not in different parts. Two separate groups thus
// violate them, and must do so, because one group with misconfigured members looks the same. Which
// property fails first depends on the terms of their leaders, so the hint is for the whole run.

import { equal } from '../../../simulator/data/equal.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { withFailureHint } from '../../../simulator/properties/failure-hint.ts'
import {
  filterByKind,
  type NodeView,
  type Property,
} from '../../../simulator/properties/property.ts'
import { raft } from '../raft.ts'
import type { RaftServer } from '../state.ts'

/** Makes a run's failure say so if two of the servers that it checks start with disjoint members. */
export function withSeparateGroupsHint(property: Property): Property {
  return withFailureHint(property, (nodes) => describeSeparateGroups(filterByKind(nodes, raft)))
}

function describeSeparateGroups(servers: readonly NodeView<RaftServer>[]): string | null {
  const groups: { id: NodeId; members: readonly NodeId[] }[] = []
  for (const { id, state } of servers) {
    const members = state.snapshot.configuration.voters
    // A server that is not among its own members waits to be added to a group.
    if (!members.includes(id) || groups.some((group) => equal(group.members, members))) continue
    const other = groups.find((group) => !group.members.some((each) => members.includes(each)))
    if (other !== undefined)
      return `The members of ${other.id} (${other.members.join(', ')}) and of ${id} (${members.join(', ')}) are disjoint, but the properties treat all servers as one group. If the groups are meant to be separate, nest each in a part of its own, such as part('a', raft) (see docs/modelling.md#nested-protocols). Otherwise, correct the option members.`
    groups.push({ id, members })
  }
  return null
}
