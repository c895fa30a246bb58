import { writeFileSync } from 'node:fs'
import { UsageError } from '../../kernel/errors.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { type PageTask, runPage } from '../reports/run-page.ts'
import { type ThreadTask, threadWork } from '../threads/thread-task.ts'

export interface ReportTask extends PageTask {
  /** Where to write the page. */
  readonly target: string
}

/** Why the page carries no code; `null` when it does. */
export type ReportAnswer = string | null

/** How long a failure may be shrunk for its page, ms of real time. */
const budget = 5_000

/** Runs a plan, and writes its page. */
export default threadWork(async (task: ReportTask & ThreadTask): Promise<ReportAnswer> => {
  const { file, target, pulse } = task
  const vitals = new Int32Array(pulse)
  const { html, problem } = await runPage(await loadScenario(file), task, { vitals, budget })
  try {
    writeFileSync(target, html)
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new UsageError(
      `Expected --report to name a file that can be written, got '${target}': ${(error as Error).message}.`,
    )
  }
  return problem
})
