import type { JSX } from 'preact'
import type { Scheduler, TaskSet } from '../../../../catalogue/protocols/scheduling/state.ts'
import type { TaskRunner } from '../../../../catalogue/protocols/scheduling/worker.ts'
import type { BatchMaster } from '../../../../catalogue/systems/batch/master-state.ts'
import type { BatchWorker } from '../../../../catalogue/systems/batch/worker-state.ts'
import { formatTime, ms } from '../../../../simulator/kernel/time.ts'
import type { ViewedNode, ViewStatus } from './protocol-view.ts'
import { type GridCell, type GridRow, StateGrid, type Tone } from './state-grid.tsx'

/** Rows beyond these are only counted. */
const maxRows = 40

/** A table, or nothing when it has no rows. */
export function Table({
  columns,
  rows,
}: {
  columns: readonly string[]
  rows: readonly GridRow[]
}): JSX.Element | null {
  if (rows.length === 0) return null
  return <StateGrid headings={columns} rows={rows} maxRows={maxRows} />
}

export const progressColumns = ['done', 'running', 'idle']

export function createProgressRow(set: TaskSet): GridRow {
  return { id: set.name, cells: listProgressCells(set) }
}

/** The cells below `progressColumns`. By default, the first is coloured by the progress. */
export function listProgressCells(
  { counts: { completed, inProgress, idle }, tasks }: TaskSet,
  tone?: Tone,
): GridCell[] {
  tone ??= completed === tasks.length ? 'good' : inProgress > 0 ? 'open' : ''
  return [[`${completed}/${tasks.length}`, tone], inProgress, idle]
}

/** A worker's number of running tasks, in any framework. A master is emphasized. */
export function getWorkerStatus(state: unknown): ViewStatus {
  const node = state as { readonly scheduler: Scheduler } | TaskRunner
  if ('scheduler' in node) return { role: 'master', isEmphasized: true }
  const { length } = Object.keys(node.attempts)
  return { role: length === 0 ? 'idle' : `runs ${length}` }
}

/** Finished jobs or applications, most recent first. `took` is the duration in µs. */
export function Outcomes({ master }: { master: BatchMaster }): JSX.Element {
  const rows = master.outcomes.toReversed().map(
    ({ name, took, error }): GridRow => ({
      id: name,
      cells: [
        error === null
          ? [`succeeded in ${formatTime(ms(Math.round(took / ms(1))))}`, 'good']
          : [error, 'bad'],
      ],
    }),
  )
  return <Table columns={['ended', 'how']} rows={rows} />
}

/**
 * A worker's running tasks and its number of map outputs. A reading task has `slots` inputs, of
 * which `missing` are still to be fetched.
 */
export function createWorkerRow({ id, up, state }: ViewedNode): GridRow {
  const { attempts, mapOutputs } = state as BatchWorker
  const activities = Object.values(attempts).map(
    ({ task: { name, slots }, phase, missing }) =>
      `${name}: ${phase}${phase === 'reading' ? ` ${slots - missing}/${slots}` : ''}`,
  )
  const tone = activities.length > 0 ? 'open' : ''
  return {
    id,
    up,
    cells: [[up ? activities.join(', ') : 'down', tone], Object.keys(mapOutputs).length],
  }
}
