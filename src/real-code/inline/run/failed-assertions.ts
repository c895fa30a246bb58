import { isAssertionError } from '../../shared/swallowed-errors.ts'
import { definePerRun, type RunState } from './run-state.ts'

export interface FailedAssertion {
  readonly node: string
  /** That of its node when it failed. */
  readonly eventCount: number
  /** Whether it is known not to fail the run, as after a retry. */
  isExcused: boolean
  /** Whether another check may take its place, unlike that of `expect.fail`. */
  isReplaceable: boolean
  /** The source of the task of `handle.run` that has passed its error to the body. */
  task?: string
}

/** The assertions that have failed, except those whose errors the test expects. */
export const getFailedAssertions = definePerRun(() => new Map<Error, FailedAssertion>())

/** Whether an error fails the test even if its node has a listener for uncaught errors. */
export function isFailedCheck(run: RunState, error: unknown): boolean {
  if (typeof error !== 'object' || error === null) return false
  return (
    isAssertionError(error) ||
    ['InvariantError', 'UnfinishedError', 'UsageError'].includes((error as Error).name) ||
    getFailedAssertions(run).has(error as Error)
  )
}
