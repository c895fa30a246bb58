import { estimateStateCount } from '../../../search/verify/order/estimate.ts'
import type { VerifyProgress } from '../../../search/verify/progress.ts'

/** A search's speed is not representative until V8 has optimized its code. */
const WARM_UP_MS = 2_000

/**
 * Minimum remaining time for workers to pay off. Each needs about three seconds of CPU time to
 * load, compile and rerun handlers, and then runs slower than a single thread.
 */
const MIN_REMAINING_MS = 10_000

/** Threads synchronize at every depth, which costs about as much as a few hundred states. */
const MIN_QUEUED_STATES = 2_000

/**
 * Predicts whether a model-checking search would finish sooner on several threads. `statesFound`
 * counts the states found within `elapsedMs`, and so excludes those of a checkpoint. The size of
 * the state space is estimated from `levels`, the state count at each depth. Without an estimate,
 * assumes that a third of it has been visited.
 */
export function isParallelFaster(
  { states, queued, levels }: Pick<VerifyProgress, 'states' | 'queued' | 'levels'>,
  statesFound: number,
  elapsedMs: number,
): boolean {
  if (elapsedMs < WARM_UP_MS || queued < MIN_QUEUED_STATES) return false
  const remainingStates = (estimateStateCount(levels ?? []) ?? 3 * states) - states
  return remainingStates * elapsedMs >= MIN_REMAINING_MS * statesFound
}
