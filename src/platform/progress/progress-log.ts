import { writeSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { isMainThread } from 'node:worker_threads'

export const stderrDescriptor = 2

const intervalMinMs = 10_000
export const intervalMaxMs = 300_000
/** Between those limits, the interval is this fraction of the time so far. */
const intervalFraction = 0.1

/** A failure is announced only if its report takes longer than this, so that it appears once. */
export const announcementDelayMs = 1_000

const { nodeTiming } = performance

/**
 * The time since the process started. Simulations and fake timers replace `performance.now`, and the
 * check for saved references puts a breakpoint on the original, so this must not call either.
 */
export function readRealClockMs(): number {
  return nodeTiming.duration
}

/** The stream of a busy worker thread holds back every write but the first. */
export const immediateStderr = {
  write(text: string): void {
    if (isMainThread) process.stderr.write(text)
    else writeToDescriptor(stderrDescriptor, text)
  },
}

export function writeToDescriptor(descriptor: number, text: string): void {
  try {
    writeSync(descriptor, text)
  } catch {
    // A closed or full pipe must not fail a test.
  }
}

/**
 * Returns a function that now and then reports on stderr how far some long work is. A test runner
 * shows nothing while a test is busy, and holds back `console`; and a pipe has no status line.
 * @param firstDelayMs Shorter work prints nothing.
 */
export function createProgressLog(
  readClockMs: () => number = readRealClockMs,
  output: { write(text: string): unknown } = immediateStderr,
  firstDelayMs: number = intervalMinMs,
): (describe: (elapsedMs: number) => string) => void {
  const startedAt = readClockMs()
  let dueAfterMs = firstDelayMs
  return (describe) => {
    const elapsedMs = readClockMs() - startedAt
    if (elapsedMs < dueAfterMs) return
    dueAfterMs =
      elapsedMs + Math.min(intervalMaxMs, Math.max(intervalMinMs, intervalFraction * elapsedMs))
    output.write(`lightcone: ${describe(elapsedMs)}\n`)
  }
}
