import { estimatedStates } from '../../verify/order/estimate.ts'
import type { VerifyProgress } from '../../verify/progress.ts'

/** Until then a search's speed says nothing, ms of real time. */
const coldest = 150
/** How many times faster than in its first moments a search becomes, as its code is compiled. */
const speedUp = 3

/** Ends an attempt at a search that would be cut off anyway. */
export class GivenUp extends Error {}

/** Whether a search that has come so far in so many ms will outlast a limit, ms; in doubt it will not. */
export function willOutlast(
  { states, levels }: Pick<VerifyProgress, 'states' | 'levels'>,
  took: number,
  limit: number,
): boolean {
  if (took < coldest) return false
  const toCome = (estimatedStates(levels ?? []) ?? states) - states
  return took + (toCome * took) / (states * speedUp) > limit
}
