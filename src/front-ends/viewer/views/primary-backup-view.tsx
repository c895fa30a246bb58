import type { PrimaryBackupServer } from '../../../catalogue/protocols/primary-backup/server.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridRow, StateGrid } from './shared/state-grid.tsx'

/** Primary-backup: each server's own view of its role, and its progress. */
export default {
  title: 'The primary and its backups',
  kinds: ['primary-backup'],
  getStatus(server, id) {
    const role = getRole(server, id)
    return { role, epoch: String(server.reign), isEmphasized: role === 'primary' }
  },
  Panel({ nodes }) {
    const maxApplied = Math.max(...nodes.map(({ state }) => state.applied))
    const rows = nodes.map(({ id, up, state, steadyNow }): GridRow => {
      const { applied, waiting, leaseUntil } = state
      const role = getRole(state, id)
      const isLeaseExpired = role === 'primary' && leaseUntil <= steadyNow
      return {
        id,
        up,
        cells: [
          isLeaseExpired ? ['primary, without a lease', 'open'] : role,
          [applied, applied === maxApplied ? 'good' : 'open'],
          waiting.length || '',
        ],
      }
    })
    return (
      <StateGrid
        headings={['Server', 'Believed role', 'Operations', 'Pending responses']}
        rows={rows}
      />
    )
  },
} satisfies ProtocolView<PrimaryBackupServer>

function getRole({ roles, starts }: PrimaryBackupServer, id: string): string {
  if (roles?.starts[id] !== starts) return 'outside'
  if (roles.primary === id) return 'primary'
  if (roles.joining === id) return 'joining'
  return roles.backups.includes(id) ? 'backup' : 'outside'
}
