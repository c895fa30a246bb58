import type { ResourceManager } from '../../../catalogue/protocols/scheduling/resource-manager.ts'
import { dominantShare } from '../../../catalogue/protocols/scheduling/resources.ts'
import type { Scheduler } from '../../../catalogue/protocols/scheduling/state.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import {
  createProgressRow,
  getWorkerStatus,
  progressColumns,
  Table,
} from './shared/task-tables.tsx'

/** A scheduler: each user's share of the cluster, and job progress. */
export default {
  title: 'Shares and jobs',
  kinds: ['resource-manager', 'node-manager'],
  getStatus: getWorkerStatus,
  Panel: ({ nodes }) =>
    nodes
      .filter(({ kind }) => kind === 'resource-manager')
      .map(({ id, state }) => <Shares key={id} scheduler={(state as ResourceManager).scheduler} />),
} satisfies ProtocolView

function Shares({ scheduler: { users, total, sets } }: { scheduler: Scheduler }) {
  const rows = Object.entries(users).map(([id, { used }]) => ({
    id,
    cells: [
      `${used.cpus}/${total.cpus}`,
      `${used.memory}/${total.memory}`,
      `${Math.round(100 * dominantShare(used, total)) || 0} %`,
    ],
  }))
  if (rows.length === 0) return <p class="empty">No job runs.</p>
  return (
    <>
      <Table columns={['user', 'CPUs', 'memory', 'dominant share']} rows={rows} />
      <Table
        columns={['job', ...progressColumns]}
        rows={Object.values(sets).map(createProgressRow)}
      />
    </>
  )
}
