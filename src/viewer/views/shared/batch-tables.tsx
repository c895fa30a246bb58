import { formatTime, ms } from '../../../simulator/kernel/time.ts'
import type { BatchMaster } from '../../../systems/batch/master-state.ts'
import type { BatchWorker } from '../../../systems/batch/worker-state.ts'
import type { ViewedNode } from './protocol-view.ts'
import { type Row, Table } from './task-tables.tsx'

/** Finished jobs or applications, most recent first. `took` is the duration in µs. */
export function Outcomes({ master }: { master: BatchMaster }) {
  const rows = master.outcomes.toReversed().map(
    ({ name, took, error }): Row => ({
      name,
      tone: error === null ? 'good' : 'bad',
      cells: [error ?? `succeeded in ${formatTime(ms(Math.round(took / ms(1))))}`],
    }),
  )
  return <Table columns={['ended', 'how']} rows={rows} />
}

/**
 * A worker's running tasks and its number of map outputs. A reading task has `slots` inputs, of
 * which `missing` are still to be fetched.
 */
export function createWorkerRow({ id, up, state }: ViewedNode): Row {
  const { attempts, mapOutputs } = state as BatchWorker
  const activities = Object.values(attempts).map(
    ({ task: { name, slots }, phase, missing }) =>
      `${name}: ${phase}${phase === 'reading' ? ` ${slots - missing}/${slots}` : ''}`,
  )
  return {
    name: id,
    isDown: !up,
    tone: activities.length > 0 ? 'open' : '',
    cells: [up ? activities.join(', ') : 'down', Object.keys(mapOutputs).length],
  }
}
