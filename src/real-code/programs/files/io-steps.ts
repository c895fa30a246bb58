import type { Coroutine } from '../loop/coroutines.ts'

/**
 * An `fs` operation in progress. It yields each kind of I/O that it waits for; other events may run
 * in between.
 */
export type IoSteps<Result = unknown> = Generator<IoStep, Result, void>

export type IoKind = 'read' | 'write' | 'fsync'

/**
 * Only the functions of `node:fs/promises` have the last two. A `chunk` is a write that continues
 * an earlier one of the same call.
 */
export type IoStep = IoKind | 'chunk' | SourceStep

/** A wait for the program's own code, such as the stream that supplies the data. */
export interface SourceStep {
  readonly body: () => Coroutine
  /** Set before the operation continues. */
  failure?: { readonly error: unknown }
}

export function* waitForSource(body: () => Coroutine): IoSteps<void> {
  const step: SourceStep = { body }
  yield step
  if (step.failure) throw step.failure.error
}

/** Whether an operation still has data to write after its current step. */
export function isDataStep(step: IoStep): boolean {
  return step !== 'read' && step !== 'fsync'
}
