import type { Micros } from '../../kernel/time.ts'

/** The default of a scenario's `continuations`. */
export const defaultContinuations = 1_000_000

/** What a run knows about the long loops of its real code: of `setImmediate`, and of promises. */
export class RealCodeLoops {
  /** After how many iterations a loop of `setImmediate` slows down. */
  readonly throttleAfter: number
  /** The most continuations that a node may run at one virtual time. */
  readonly continuationsMax: number
  /** Whether a node has exceeded `continuationsMax`. */
  hasEndlessLoop = false
  /** The long loop of `setImmediate` that ran last, and the time of its next iteration in µs. */
  latest: { readonly iterations: number; readonly dueAt: Micros } | null = null
  hasFilledHeap = false
  private checker!: { stopped: boolean }

  constructor(throttleAfter = Infinity, continuationsMax = defaultContinuations) {
    this.continuationsMax = continuationsMax
    this.throttleAfter = throttleAfter
  }

  attach(checker: { stopped: boolean }): void {
    this.checker = checker
  }

  /** Returns 0 unless a long loop is still running. */
  countIterationsAt(now: Micros): number {
    return this.latest !== null && this.latest.dueAt >= now ? this.latest.iterations : 0
  }

  /** Ends the run as undecided, before a loop makes the process run out of memory. */
  abandonRun(): void {
    this.hasFilledHeap = true
    this.checker.stopped = true
  }
}
