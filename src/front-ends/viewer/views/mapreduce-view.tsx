import type { MapReduceMaster } from '../../../catalogue/systems/mapreduce/state.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import {
  createProgressRow,
  createWorkerRow,
  getWorkerStatus,
  Outcomes,
  progressColumns,
  Table,
} from './shared/task-tables.tsx'

/** MapReduce: the progress of map and reduce tasks, and each worker's activity. */
export default {
  title: 'Maps and reducers',
  kinds: ['mapreduce-master', 'mapreduce-worker'],
  getStatus: getWorkerStatus,
  /** The scheduler's `sets` are its task sets; `Outcomes` lists the finished jobs. */
  Panel({ nodes }) {
    const master = nodes.find(({ kind }) => kind === 'mapreduce-master')?.state as
      | MapReduceMaster
      | undefined
    return (
      <>
        <Table
          columns={['tasks', ...progressColumns]}
          rows={Object.values(master?.scheduler.sets ?? {}).map(createProgressRow)}
        />
        <Table
          columns={['worker', 'runs', 'map outputs']}
          rows={nodes.filter(({ kind }) => kind === 'mapreduce-worker').map(createWorkerRow)}
        />
        {master && <Outcomes master={master} />}
      </>
    )
  },
} satisfies ProtocolView
