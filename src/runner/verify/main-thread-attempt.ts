// A model-checking search starts on the main thread. This decides when to give up there and restart
// it in a worker thread.

import { estimateStateCount } from '../../verify/order/estimate.ts'
import type { VerifyProgress } from '../../verify/progress.ts'

/** A search's speed is not representative before this much wall-clock time has passed. */
const WARM_UP_MS = 150
/** Factor by which a search speeds up once V8 has optimized its code. */
const JIT_SPEEDUP = 3

/** Thrown to abandon a search that is predicted to exceed its time limit. */
export class SearchAbandonedError extends Error {}

/**
 * Returns a clock, in ms, that does not advance while the process waits for a core. Otherwise a
 * busy machine would abandon, and repeat, a search that an idle one finishes.
 */
export function startWorkClock(): () => number {
  const [startTime, startUsage] = [Date.now(), process.cpuUsage()]
  return () => {
    const { user, system } = process.cpuUsage(startUsage)
    // The CPU time includes V8's compiler threads, and so may be the greater.
    return Math.min(Date.now() - startTime, (user + system) / 1000)
  }
}

/**
 * Predicts from the progress so far (`levels` holds the state count at each depth) whether a search
 * will exceed `limitMs`. Returns false if it is too early to estimate.
 */
export function willExceedLimit(
  { states, levels }: Pick<VerifyProgress, 'states' | 'levels'>,
  elapsedMs: number,
  limitMs: number,
): boolean {
  if (elapsedMs < WARM_UP_MS) return false
  const remainingStates = (estimateStateCount(levels ?? []) ?? states) - states
  return elapsedMs + (remainingStates * elapsedMs) / (states * JIT_SPEEDUP) > limitMs
}
