import {
  emptyRow,
  liveColumns,
  mergeRows,
  type Row,
} from '../../../catalogue/systems/cassandra/rows.ts'
import type { CassandraNode } from '../../../catalogue/systems/cassandra/state.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridCell, type GridRow, StateGrid } from './shared/state-grid.tsx'

// The cell style `open` is the warning colour, for something pending or out of date.

/** Cassandra: each node's copy of each row, stale copies and pending hints. */
export default {
  title: 'Rows of Cassandra',
  kinds: ['cassandra'],
  getStatus(node, id) {
    return {
      role: getRole(node, id),
      epoch: String(node.ring?.epoch ?? ''),
      // Emphasize the node that is joining or leaving the ring (`moving`).
      isEmphasized: node.ring?.moving?.node === id,
    }
  },
  Panel({ nodes }) {
    const stores = nodes.map(({ state }) => state.rows)
    const keys = [...new Set(stores.flatMap((rows) => Object.keys(rows)))].sort()
    const copies = keys.map((key): GridRow => {
      const latest = stores.reduce((row, rows) => mergeRows(row, rows[key] ?? emptyRow), emptyRow)
      return { id: key, cells: stores.map((rows) => createReplicaCell(rows[key], latest)) }
    })
    const members = nodes.map(({ id, up, state }): GridRow => {
      const hinted = new Set(Object.values(state.hints).map((hint) => hint.node))
      return {
        id,
        up,
        cells: [
          getRole(state, id),
          Object.keys(state.gossip.down).join(' '),
          [...hinted].join(' '),
        ],
      }
    })
    return (
      <>
        <StateGrid headings={['Key', ...nodes.map(({ id }) => id)]} rows={copies} />
        <StateGrid
          headings={['Node', 'In the ring', 'Considers down', 'Has hints for']}
          rows={members}
        />
      </>
    )
  },
} satisfies ProtocolView<CassandraNode>

function createReplicaCell(row: Row | undefined, latest: Row): GridCell {
  if (row === undefined) return ''
  const text =
    Object.values(liveColumns(row))
      .map((value) => shortJson(value, 20))
      .join(' ') || 'tombstone'
  return mergeRows(row, latest) === row ? [text, 'good'] : [`${text} (old)`, 'open']
}

function getRole({ ring }: CassandraNode, id: string): string {
  if (ring?.moving?.node === id) return `${ring.moving.type}s`
  return ring?.members.includes(id) ? 'member' : 'outside'
}
