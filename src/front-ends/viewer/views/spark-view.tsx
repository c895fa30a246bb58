import type { SparkExecutor } from '../../../catalogue/systems/spark/executor.ts'
import type { SparkDriver } from '../../../catalogue/systems/spark/state.ts'
import type { ProtocolView, ViewedNode } from './shared/protocol-view.ts'
import type { GridRow } from './shared/state-grid.tsx'
import {
  createWorkerRow,
  getWorkerStatus,
  listProgressCells,
  Outcomes,
  progressColumns,
  Table,
} from './shared/task-tables.tsx'

/** Spark: unfinished stages, and each executor's tasks and cached partitions. */
export default {
  title: 'Stages and caches',
  kinds: ['spark-driver', 'spark-executor'],
  getStatus: getWorkerStatus,
  Panel({ nodes }) {
    const driver = nodes.find(({ kind }) => kind === 'spark-driver')?.state as
      | SparkDriver
      | undefined
    return (
      <>
        {driver && <Table columns={['stage', ...progressColumns]} rows={createStageRows(driver)} />}
        <Table
          columns={['executor', 'runs', 'shuffle files', 'caches']}
          rows={nodes.filter(({ kind }) => kind === 'spark-executor').map(createExecutorRow)}
        />
        {driver && <Outcomes master={driver} />}
      </>
    )
  },
} satisfies ProtocolView

function createStageRows({ applications, scheduler: { sets } }: SparkDriver): GridRow[] {
  const stages = Object.values(applications).flatMap(({ stages }) =>
    Object.values(stages).sort((a, b) => a.rdd - b.rdd),
  )
  return stages.map(({ name, status }) => {
    const tone = status === 'running' ? undefined : status === 'failed' ? 'bad' : ''
    return {
      id: status === 'running' ? name : `${name}, ${status}`,
      cells: sets[name] ? listProgressCells(sets[name], tone) : [['', tone ?? ''], '', ''],
    }
  })
}

function createExecutorRow(node: ViewedNode): GridRow {
  const row = createWorkerRow(node)
  const cached = Object.values((node.state as SparkExecutor).cache)
    .flatMap(({ ids }) => ids)
    .map((id) => id.split('/').slice(1, 3).join('.'))
  return {
    ...row,
    cells: [...row.cells, cached.length > 8 ? `${cached.length} partitions` : cached.join(' ')],
  }
}
