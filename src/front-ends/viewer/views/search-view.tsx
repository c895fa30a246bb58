import type { SearchLeaf } from '../../../catalogue/systems/search/leaf.ts'
import type { SearchRoot } from '../../../catalogue/systems/search/state.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridCell, type GridRow, StateRow } from './shared/state-grid.tsx'

const searchesMax = 8

/** Distributed search: the leaves that the oldest searches wait for, and each leaf's activity. */
export default {
  title: 'Searches and leaves',
  kinds: ['search-root', 'search-leaf'],
  getStatus(state) {
    if ('gatherings' in state) return { role: 'root', isEmphasized: true }
    return { role: state.running === null ? 'idle' : 'searches' }
  },
  Panel({ nodes }) {
    const root = nodes.find(({ kind }) => kind === 'search-root')!
    const { gatherings, probation, hedges, requests } = root.state as SearchRoot
    const searches = Object.values(gatherings)
    const searchRows = searches.slice(0, searchesMax).map(({ query, attempts, since }): GridRow => {
      const awaited = attempts.flatMap(
        (shardAttempts) => shardAttempts?.map(({ leaf }) => leaf).join(' or ') ?? [],
      )
      return {
        id: query.id,
        cells: [
          query.text,
          [`waits ${formatTime(root.steadyNow - since)} for ${awaited.join(', ')}`, 'open'],
        ],
      }
    })
    const leafRows = nodes
      .filter((node) => node !== root)
      .map(({ id, up, state }): GridRow => {
        const { running, waiting } = state as SearchLeaf
        const status: GridCell =
          id in probation ? ['on probation', 'bad'] : up ? ['serves', 'good'] : 'down'
        return {
          id,
          up,
          cells: [status, running ? `${running.id}, ${Object.keys(waiting).length} waiting` : ''],
        }
      })
    return (
      <table class="grid">
        <tbody>
          <StateRow
            id="root"
            up={root.up}
            cells={[`${searches.length} in flight`, `${hedges} hedges for ${requests} requests`]}
          />
          {[...searchRows, ...leafRows].map((row) => (
            <StateRow key={row.id} {...row} />
          ))}
        </tbody>
      </table>
    )
  },
} satisfies ProtocolView<SearchRoot | SearchLeaf>
