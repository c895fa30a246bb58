// Shrinking and explaining make up runs that no seed has, and in which a handler may loop for ever.
// The command line stops such a loop by ending its thread. So those runs are numbered, the watchdog
// reads the number of one that stalls, and the work is repeated in a new thread, which rejects that
// run. A test cannot end its thread, and supplies a function that interrupts the loop instead.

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
  if (endless.includes(number)) throw createEndlessRunError()
  publishMadeUpRun(number)
}

export function createEndlessRunError(): UsageError {
  return new UsageError(
    'Expected a variation of the failing run to finish, but a handler or a property loops in it.',
  )
}

type LoopInterrupter = <Result>(handleEvents: () => Result) => Result

/** If this is set, each simulation handles its events through it. */
export let loopInterrupter: LoopInterrupter | null = null

export function withLoopInterrupter<Result>(
  next: LoopInterrupter | null,
  body: () => Result,
): Result {
  const outer = loopInterrupter
  loopInterrupter = next
  try {
    return body()
  } finally {
    loopInterrupter = outer
  }
}
