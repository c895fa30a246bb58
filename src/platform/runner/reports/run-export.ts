import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { formatRunName } from '../../../search/runs/run-name.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import { runInWorker } from '../threads/thread-task.ts'
import type { ReplayResult, ReplayTask } from '../workers/replay-worker.ts'
import type { ExportTarget } from './export-file.ts'

/** Which run to write to a file. */
interface ExportedRun extends LoadedScenario {
  readonly seed: string
  /** The run's inputs, if a guided search found it and so no seed reproduces it. */
  readonly guidedPlan: Plan | undefined
  /** End time in µs. Defaults to the scenario's. */
  readonly until: Micros | undefined
  /** Watchdog timeout for one handler, in ms. */
  readonly stall: number
}

/** Records a run and writes it to a file. Returns the message to print. */
export async function exportRun(
  { file, scenario, seed, guidedPlan, until, stall }: ExportedRun,
  exportTo: ExportTarget,
): Promise<string> {
  const stopPoint = until === undefined ? null : { at: until }
  const task: ReplayTask = {
    file,
    seed,
    failure: null,
    ...(guidedPlan && { planned: { plan: guidedPlan, property: null } }),
    until: stopPoint,
    exportTo,
  }
  const run = await runInWorker<ReplayTask, never, ReplayResult>('replay-worker', task, {
    stall,
    nodes: Object.keys(scenario.nodes),
  })
  return formatExportMessage(`${formatRunName(seed)} of ${file.name}`, run, exportTo)
}

export function formatExportMessage(
  runLabel: string,
  { lines, exportedAs }: ReplayResult,
  { path, isInferred }: ExportTarget,
): string {
  const message = `Exported ${runLabel} (${lines} events) as ${exportedAs}: ${path}`
  return isInferred && exportedAs === 'svg'
    ? `${message}\nIt shows the metrics. For a space-time diagram, add --format diagram.`
    : message
}

/** Writes the shrunk run of an explained failure to a file. Returns the message to print. */
export async function exportFailure(
  { file, scenario, stall }: Pick<ExportedRun, 'file' | 'scenario' | 'stall'>,
  failure: FailureRecord,
  exportTo: ExportTarget,
): Promise<string> {
  const run = await runInWorker<ReplayTask, never, ReplayResult>(
    'replay-worker',
    { file, seed: null, failure, exportTo },
    { stall, nodes: Object.keys(scenario.nodes) },
  )
  return formatExportMessage('the shrunk run', run, exportTo)
}
