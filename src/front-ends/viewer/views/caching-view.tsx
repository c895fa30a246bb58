import type { Database } from '../../../catalogue/systems/caching/database.ts'
import type { Memcached } from '../../../catalogue/systems/caching/memcached.ts'
import type { ProtocolView, ViewedNode } from './shared/protocol-view.ts'
import { type GridCell, StateGrid } from './shared/state-grid.tsx'

const keysMax = 20

/**
 * Caching: the version of each key in every database and cache. The style `open` marks a cell as
 * pending.
 */
export default {
  title: 'Versions in databases and caches',
  kinds: ['cached-database', 'memcached'],
  getStatus(state) {
    if ('log' in state)
      return {
        role: state.isReplica ? 'replica' : 'master',
        isEmphasized: !state.isReplica,
      }
    return { role: state.items.count === 0 ? 'empty' : 'cache' }
  },
  Panel({ nodes }) {
    const latest = new Map<string, number>()
    const recordVersion = (key: string, version: number) =>
      latest.set(key, Math.max(version, latest.get(key) ?? 0))
    for (const { state } of nodes)
      if ('log' in state)
        for (const [index, { key }] of state.log.entries()) recordVersion(key, index + 1)
      else
        for (const key of Object.keys({ ...state.items.byKey, ...state.leases }))
          recordVersion(key, 0)
    if (latest.size === 0) return <p class="empty">No key has been requested.</p>
    const lastWritten = [...latest].sort((a, b) => b[1] - a[1]).slice(0, keysMax)
    const rows = lastWritten.map(([key, version]) => ({
      id: key,
      cells: nodes.map((node) => createVersionCell(getCachedVersion(key, node), version)),
    }))
    return (
      <StateGrid
        headings={[
          latest.size > keysMax ? `${keysMax} of ${latest.size} keys` : 'key',
          ...nodes.map(({ id }) => id),
        ]}
        rows={rows}
      />
    )
  },
} satisfies ProtocolView<Database | Memcached>

function getCachedVersion(
  key: string,
  { up, state, steadyNow }: ViewedNode<Database | Memcached>,
): number | string {
  if (!up) return 'down'
  if ('log' in state) return state.versions[key] ?? 0
  if (key in state.leases) return 'lease'
  const item = state.items.byKey[key]
  if (item === undefined || (item.expiresAt !== null && item.expiresAt <= steadyNow)) return ''
  return item.isDeleted ? 'gone' : item.version
}

function createVersionCell(version: number | string, latest: number): GridCell {
  if (typeof version === 'string') return [version, version === 'lease' ? 'open' : '']
  return version === latest ? [version, 'good'] : [`${version}, stale`, 'bad']
}
