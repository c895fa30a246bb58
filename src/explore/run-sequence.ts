/** Work that yields between its runs, where the caller may pause or abandon it. */
export type RunSequence<Result = void> = Generator<void, Result, void>

export function runToEnd<Result>(sequence: RunSequence<Result>): Result {
  let step = sequence.next()
  while (!step.done) step = sequence.next()
  return step.value
}

export function isRunSequence<Result>(value: unknown): value is RunSequence<Result> {
  return Object.prototype.toString.call(value) === '[object Generator]'
}
