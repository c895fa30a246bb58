import type { Range } from '../../../catalogue/systems/ranges/range.ts'
import type { RaftServer } from '../../../protocols/raft/state.ts'
import { getNestedRaftServers } from './shared/nested-raft.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridCell, type GridRow, StateGrid } from './shared/state-grid.tsx'

/**
 * Key ranges in order, with each store's version of them. Each range is a Raft group. It `isOver`
 * once it has been merged into another, which lists it as `absorbed`. The style `open` marks a cell
 * as pending.
 */
export default {
  title: 'Ranges of keys',
  kinds: ['range-store'],
  getStatus(state) {
    const led = getNestedRaftServers(state, 'ranges').filter(
      (group) => group.role.type === 'leader' && !getRange(group).isOver,
    )
    if (led.length === 0) return { role: 'follows' }
    const terms = led.map(({ currentTerm }) => currentTerm).join(', ')
    return { role: `leads ${led.length}`, epoch: terms, isEmphasized: true }
  },
  Panel({ nodes }) {
    const stores = nodes.map(
      ({ state }) =>
        new Map(getNestedRaftServers(state, 'ranges').map((group) => [getRange(group).id, group])),
    )
    const all = stores.flatMap((groups) => [...groups.values()].map(getRange))
    const absorbed = new Set(all.flatMap((range) => range.absorbed))
    const latest = new Map(
      all.sort((a, b) => a.version - b.version).map((range) => [range.id, range]),
    )
    const rows = [...latest.values()]
      .filter(({ id, version, isOver }) => version > 0 && !isOver && !absorbed.has(id))
      .sort((a, b) => (a.start < b.start ? -1 : 1))
      .map(
        ({ id, start, end, version }): GridRow => ({
          id,
          cells: [
            `[${start || '−∞'}, ${end ?? '∞'})`,
            ...stores.map((groups) => createReplicaCell(groups.get(id), version)),
          ],
        }),
      )
    return (
      <StateGrid
        headings={['Range', 'Keys', ...nodes.map(({ id, up }) => (up ? id : `${id}, down`))]}
        rows={rows}
      />
    )
  },
} satisfies ProtocolView

function createReplicaCell(group: RaftServer | undefined, latest: number): GridCell {
  if (group === undefined) return ''
  const { version, merging } = getRange(group)
  if (merging !== null) return [`merges into ${merging.into}`, 'open']
  if (version < latest) return [`v${version} (old)`, 'open']
  return group.role.type === 'leader' ? [`v${version}, leads`, 'good'] : `v${version}`
}

function getRange({ replica }: RaftServer): Range {
  return replica.machine as Range
}
