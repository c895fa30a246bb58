import { estimatedStates } from '../../verify/order/estimate.ts'
import type { VerifyProgress } from '../../verify/progress.ts'

/** Until then a search's speed says little, as its code is being compiled; ms of real time. */
const warming = 500

/**
 * How long a search must have to go for others to be worth starting, ms of real time. Each takes a second of processor
 * time or more to load, to compile and to run the handlers for itself: a search of two seconds gains nothing.
 */
const leastToCome = 3_000

/** Threads wait for each other at every depth, which takes as long as some hundred states. */
const fewestQueued = 2_000

/**
 * Whether a search that has found so many of its states in so many ms would end sooner in more threads. Where nobody can
 * tell how many are to come, twice as many are expected as there are.
 */
export function isSharingFaster(
  { states, queued, levels }: Pick<VerifyProgress, 'states' | 'queued' | 'levels'>,
  found: number,
  took: number,
): boolean {
  if (took < warming || queued < fewestQueued) return false
  const toCome = (estimatedStates(levels ?? []) ?? 3 * states) - states
  return toCome * took >= leastToCome * found
}
