import { performance } from 'node:perf_hooks'

/** A test or hook that its test runner has started. */
export interface RunningTest {
  /**
   * When a turn of the event loop would make it time out, by `readRealTimeMs`. `Infinity` if it has
   * no timeout, or if its runner fails a late test even when the timer could not fire.
   */
  readonly deadline: number
  getStatus(): 'running' | 'ended' | 'cancelled'
}

/** Bound before a test's fake timers can replace it. */
export const readRealTimeMs: () => number = performance.now.bind(performance)
