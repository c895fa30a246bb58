import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { requireWritable } from '../../../platform/corpus/atomic-write.ts'
import { runInWorker } from '../../../platform/runner/threads/thread-task.ts'
import type { ReportResult, ReportTask } from '../../../platform/runner/workers/report-worker.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { requireReplaceable } from '../options/output-file.ts'

export interface ReportOptions {
  readonly scenario: Pick<Scenario, 'nodes'>
  /** Watchdog timeout for one handler, in ms. */
  readonly stall: number
}

/** Writes a run as an HTML report. Returns the message to print. */
export async function writeReport(...args: Parameters<typeof writePage>): Promise<string> {
  return `HTML report: ${await writePage(...args)}`
}

/** Returns the URL of the page, and what it lacks. */
export async function writePage(
  task: Omit<ReportTask, 'target'>,
  target: string,
  { scenario, stall }: ReportOptions,
): Promise<string> {
  const problem = await runInWorker<ReportTask, never, ReportResult>(
    'report-worker',
    { ...task, target: resolve(target) },
    { stall, nodes: Object.keys(scenario.nodes) },
  )
  return describeWrittenReport(target, problem)
}

export function describeWrittenReport(target: string, problem: ReportResult): string {
  const written = pathToFileURL(target).href
  return problem === null ? written : `${written}\n${problem} It shows the recording only.`
}

/** @throws UsageError unless it names a new HTML file or an earlier report. */
export function requireReportFile(target: string | undefined): void {
  if (target === undefined) return
  if (!/\.html?$/i.test(target))
    throw new UsageError(
      `Expected --report to name an HTML file, such as run.html, got '${target}'.`,
    )
  requireReplaceable(target, '--report', 'report')
}

/**
 * Checks the report's path, so that a bad one is found before the runs rather than after them.
 * @throws UsageError if `target` is not a writable HTML file.
 */
export function requireWritableReport(target: string | undefined): void {
  requireReportFile(target)
  if (target !== undefined) requireWritable(target, '--report')
}

export function formatReportLink(target: string): string {
  return `HTML report: ${pathToFileURL(target)}`
}
