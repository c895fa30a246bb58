import type {
  CheckpointingReplica,
  Lease,
} from '../../../catalogue/systems/checkpoint-lease/replica.ts'
import { getNestedRaftServers, getNestedRaftStatus } from './shared/nested-raft.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { type GridRow, StateGrid } from './shared/state-grid.tsx'

/**
 * Checkpoint leases: the latest lease that each replica knows, and which replicas are
 * checkpointing.
 */
export default {
  title: 'Checkpoint leases',
  kinds: ['checkpointing-replica'],
  getStatus: getNestedRaftStatus,
  Panel({ nodes }) {
    const checkpointingCount = nodes.filter(({ state }) => state.isTaking).length
    const rows = nodes.map(({ id, up, state }): GridRow => {
      const { isTaking: isCheckpointing, executed, checkpointed } = state
      const lease = (getNestedRaftServers(state, 'log')[0]!.replica.machine as Lease[]).at(-1)
      return {
        id,
        up,
        cells: [
          lease ? `${lease.number}, of ${lease.holder}` : '',
          isCheckpointing ? [executed, checkpointingCount > 1 ? 'bad' : 'good'] : '',
          checkpointed || '',
        ],
      }
    })
    return (
      <StateGrid
        headings={['Replica', 'Latest lease', 'Takes checkpoint', 'Known complete']}
        rows={rows}
      />
    )
  },
} satisfies ProtocolView<CheckpointingReplica>
