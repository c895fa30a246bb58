import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { writeFileAtomically } from '../../corpus/atomic-write.ts'
import { type RenderTask, runAndRenderReport } from '../reports/run-page.ts'
import { defineScenarioWorker, type ThreadTask } from '../threads/worker-task.ts'

export interface ReportTask extends RenderTask {
  /** Output path. */
  readonly target: string
}

/** The reason why the scenario's code could not be embedded, or `null` if it was. */
export type ReportResult = string | null

/** Executes a run and writes its HTML report. */
export async function writeReportFile(
  scenario: Scenario,
  task: ReportTask & ThreadTask,
): Promise<ReportResult> {
  const { html, problem } = await runAndRenderReport(scenario, task)
  writeFileAtomically(task.target, html, 'the page of --report')
  return problem
}

export default defineScenarioWorker(writeReportFile)
