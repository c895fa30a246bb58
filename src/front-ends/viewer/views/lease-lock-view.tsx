import type { Queues } from '../../../catalogue/systems/lease-lock/queues.ts'
import type { LeaseServer } from '../../../catalogue/systems/lease-lock/server.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import { getNestedRaftServers, getNestedRaftStatus } from './shared/nested-raft.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridRow, StateGrid } from './shared/state-grid.tsx'

/** Lease locks: holders, waiters and remaining lease times, according to the latest leader. */
export default {
  title: 'Queues for locks',
  kinds: ['lease-server'],
  getStatus: getNestedRaftStatus,
  Panel({ nodes }) {
    const [leader] = nodes
      .filter(({ state }) => state.reign)
      .sort((a, b) => b.state.reign!.term - a.state.reign!.term)
    if (leader === undefined) return <p class="empty">No server leads.</p>
    const queues = getNestedRaftServers(leader.state, 'log')[0]!.replica.machine as Queues
    const rows = Object.entries(queues).flatMap(([name, { owners, token }]) =>
      owners.map((id, position): GridRow => {
        const until = leader.state.reign!.leases[id]
        const remaining =
          until === undefined
            ? ''
            : `${Math.max(0, Math.ceil((until - leader.steadyNow) / ms(1)))} ms`
        return { id, cells: [name, position === 0 ? [token, 'good'] : 'waits', remaining] }
      }),
    )
    return (
      <StateGrid
        headings={[`Owner, as ${leader.id} has it`, 'Lock', 'Token', 'Lease left']}
        rows={rows}
      />
    )
  },
} satisfies ProtocolView<LeaseServer>
