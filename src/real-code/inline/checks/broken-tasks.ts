// Finds the tasks of `handle.run` that cannot work, such as one that calls a misspelt method. A
// `catch` or `Promise.allSettled` that is meant for crashes hides their errors too. A task is a new
// closure in each run, so it is known by its source.

import { types } from 'node:util'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { parseFrames } from '../../../simulator/kernel/stack-frames.ts'
import { definePerRun, type RunState } from '../run/run-state.ts'

/** For each task, the text of its error, or `null` if it has succeeded at least once. */
export type TaskOutcomes = ReadonlyMap<string, string | null>

/** The tasks that have returned, each with the outcome `null`. */
export const getSucceededTasks = definePerRun(() => new Map<string, null>())

/** The source of the task that threw each `TypeError` or `ReferenceError` that is not expected. */
export const getTaskErrors = definePerRun(() => new Map<Error, string>())

export function noteTaskError(run: RunState, task: string, error: unknown): void {
  const isMistake = types.isNativeError(error) && /^(?:Type|Reference)Error$/.test(error.name)
  if (isMistake) getTaskErrors(run).set(error, task)
}

export function listTaskOutcomes(run: RunState): TaskOutcomes {
  const outcomes = new Map<string, string | null>(getSucceededTasks(run))
  for (const [error, task] of getTaskErrors(run)) {
    if (outcomes.has(task)) continue
    // `fetch` reports a network error as a `TypeError` with a cause.
    const [frame] = 'cause' in error ? [] : parseFrames(error.stack)
    if (frame !== undefined && !frame.isAsync && run.testFiles?.includes(frame.path))
      outcomes.set(task, `${error.name}: ${error.message}`)
  }
  return outcomes
}

export class BrokenTasks {
  private readonly outcomes = new Map<string, string | null>()

  add(outcomes: TaskOutcomes): void {
    for (const [task, error] of outcomes)
      if (error === null || !this.outcomes.has(task)) this.outcomes.set(task, error)
  }

  describe(): Diagnostic[] {
    return [...this.outcomes.values()]
      .filter((error) => error !== null)
      .map((error) => ({
        code: 'hidden-failure',
        case: 'broken-task',
        subject: 'task',
        message: `a task of handle.run succeeded in no run, and a catch or Promise.allSettled hid an error of the test's own code (${error}). Correct the task, or expect its error with expect(…).rejects.`,
      }))
  }
}
