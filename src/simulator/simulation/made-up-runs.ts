// Shrinking and explaining make up runs that no seed has, and in which a handler may loop for ever.
// Only ending its thread stops such a loop. So those runs are numbered, the watchdog reads the number
// of one that stalls, and the work is repeated in a new thread, which rejects that run.

import { publishMadeUpRun } from '../kernel/activity.ts'
import { UsageError } from '../kernel/errors.ts'

/** The numbers of the runs to reject; `null` while runs are not numbered. */
let endless: readonly number[] | null = null
let count = 0

/**
 * Numbers the simulations within `body`, from 1. It must create them in the same order each time.
 * @param rejected Those that throw a `UsageError`, like a run on which a predicate throws.
 */
export function withMadeUpRuns<Result>(rejected: readonly number[], body: () => Result): Result {
  endless = rejected
  count = 0
  try {
    return body()
  } finally {
    endless = null
    publishMadeUpRun(0)
  }
}

/** Returns the number of a new simulation, which is 0 outside of `withMadeUpRuns`. */
export function numberMadeUpRun(): number {
  return endless === null ? 0 : ++count
}

export function countMadeUpRuns(): number {
  return count
}

/** @throws UsageError if that run is rejected. */
export function enterMadeUpRun(number: number): void {
  if (endless === null) return
  if (endless.includes(number))
    throw new UsageError(
      'Expected a variation of the failing run to finish, but a handler or a property loops in it.',
    )
  publishMadeUpRun(number)
}
