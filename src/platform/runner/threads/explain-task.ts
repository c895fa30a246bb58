import { endlessRunsMax } from '../reports/budgeted-explanation.ts'
import type { ExplainTask } from '../workers/explain-worker.ts'
import { StallError } from './thread-task.ts'

/** Even when the searches have ended, an explanation makes up a few runs. */
const attemptsMax = 3 * endlessRunsMax

/**
 * Runs a task of the explain worker, and repeats it without each made-up run that stalls.
 * @param signal The one that interrupts its shrinking, if any.
 * @throws StallError if the failure's own run stalls.
 */
export async function explainWithoutEndlessRuns<Result>(
  first: ExplainTask,
  execute: (task: ExplainTask) => Promise<Result>,
  signal?: AbortSignal,
): Promise<Result> {
  let task = first
  for (let attempt = 1; ; attempt++) {
    const wasInterrupted = signal?.aborted
    try {
      return await execute(task)
    } catch (error) {
      const number = error instanceof StallError ? error.stall.madeUpRun : 0
      if (number === 0 || attempt === attemptsMax) throw error
      // Where real time has ended a search, the next attempt would number its runs differently.
      const isRepeatable = task.budget === undefined && signal?.aborted === wasInterrupted
      const endlessRuns = isRepeatable ? [...(task.endlessRuns ?? []), number] : []
      task = { ...task, budget: undefined, endlessRuns }
    }
  }
}
