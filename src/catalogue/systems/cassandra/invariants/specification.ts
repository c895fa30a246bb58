// What the invariants expect of rows and consistency levels. It shares no code with `mergeRows` and
// `requiredAcks`, so that it notices their bugs.

import { indexById } from '../../../../protocols/problems/node-lists.ts'
import { getField } from '../../../../simulator/data/kind.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import {
  type ConfiguredNodeView,
  filterByKind,
  type WatchedNodes,
} from '../../../../simulator/properties/property.ts'
import { cassandra } from '../cassandra.ts'
import type { Consistency } from '../consistency.ts'
import type { CassandraSettings } from '../options.ts'
import { isSystemKey } from '../ring.ts'
import { emptyRow, type Row } from '../rows.ts'
import { type CassandraNode, findLayout } from '../state.ts'

export type Server = ConfiguredNodeView<CassandraNode, CassandraSettings>

export const indexServers = (nodes: WatchedNodes): ReadonlyMap<NodeId, Server> =>
  indexById(filterByKind(nodes, cassandra) as Server[])

export const getRow = ({ rows }: CassandraNode, key: string): Row => getField(rows, key) ?? emptyRow

export const getEpoch = ({ ring }: CassandraNode): number => ring?.epoch ?? 0

/** Whether `row` has everything in `write`, or something newer in its place. */
export function covers(row: Row, write: Row): boolean {
  const deletedUpTo = row.deletion?.timestamp ?? -Infinity
  if (write.deletion !== null && write.deletion.timestamp > deletedUpTo) return false
  for (const column of Object.keys(write.cells)) {
    const { timestamp } = write.cells[column]!
    if (timestamp > Math.max(deletedUpTo, getField(row.cells, column)?.timestamp ?? -Infinity))
      return false
  }
  return true
}

/**
 * Whether the responders satisfy a level for a key under the coordinator's ring. During a join or
 * leave they must do so both before and after it, unless it changes the number of replicas.
 */
export function meetsLevel(
  { id, state }: Server,
  key: string,
  level: Consistency,
  responders: readonly NodeId[],
): boolean {
  const count = (replicas: readonly NodeId[]) =>
    replicas.filter((node) => responders.includes(node)).length
  const hasMajority = (replicas: readonly NodeId[]) =>
    replicas.length === 0 || 2 * count(replicas) > replicas.length
  if (isSystemKey(key)) return hasMajority(state.ring!.keepers)
  // The coordinator has used the layout for this request.
  const { old, next, sites, ring } = findLayout(state.ring)!
  const [before, after] = [old.replicas(key), next.replicas(key)]
  const current = ring.moving?.reads === 'new' ? after : before
  return (before.length === after.length ? [before, after] : [current]).every((replicas) => {
    const inSiteOf = (node: NodeId) =>
      replicas.filter((other) => sites.get(other) === sites.get(node))
    switch (level) {
      case 'ANY':
        return true
      case 'ALL':
        return count(replicas) === replicas.length
      case 'QUORUM':
        return hasMajority(replicas)
      case 'LOCAL_QUORUM':
        return hasMajority(inSiteOf(id))
      case 'EACH_QUORUM':
        return replicas.every((node) => hasMajority(inSiteOf(node)))
      case 'LOCAL_ONE':
        return count(inSiteOf(id)) > 0 || inSiteOf(id).length === 0
      default:
        return count(replicas) >= { ONE: 1, TWO: 2, THREE: 3 }[level]
    }
  })
}
