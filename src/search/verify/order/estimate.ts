import { sum } from '../../../simulator/data/collections.ts'
import { exp } from '../../../simulator/kernel/exponential.ts'
import { ln } from '../../../simulator/kernel/logarithm.ts'

/** The number of recent levels used for the fit; few, so that it follows the current trend. */
const windowSize = 5
/** Estimates above this multiple of the known states are too unreliable to report. */
const extrapolationMax = 100

/**
 * Estimates the total number of states from the sizes of the completed breadth-first levels. Level
 * sizes tend to form a bell curve (Pelánek & Šimeček 2008), so the logarithm of the growth factor
 * falls about linearly; this fits a line to the last factors and extrapolates. Returns `null` if
 * they fall too slowly or not at all.
 *
 * At 25, 50 and 75 % of the states, it was off by factors of 1.17, 1.12 and 1.02 for two-phase
 * commit with 8 managers; 1.02, 1.01 and 1.05 for Raft with 3 servers; and 0.99, 1.84 and 1.33 for
 * Stateright's Paxos. If the levels have two peaks, as with two proposers and three acceptors, it
 * returns `null` or far too much.
 */
export function estimateStateCount(levels: readonly number[]): number | null {
  const recentLevels = levels.slice(-windowSize)
  if (levels.length <= windowSize) return null
  const logGrowthFactors = recentLevels
    .slice(1)
    .map((size, index) => ln(size / recentLevels[index]!))
  const middle = (logGrowthFactors.length - 1) / 2
  const mean = sum(logGrowthFactors) / logGrowthFactors.length
  let products = 0
  let squares = 0
  for (const [index, logGrowthFactor] of logGrowthFactors.entries()) {
    products += (index - middle) * (logGrowthFactor - mean)
    squares += (index - middle) * (index - middle)
  }
  const slope = products / squares
  if (slope >= 0) return null
  const known = sum(levels)
  let total = known
  let size = recentLevels.at(-1)!
  let logGrowthFactor = mean + slope * (logGrowthFactors.length - middle)
  for (; size >= 1; logGrowthFactor += slope) {
    size *= exp(logGrowthFactor)
    total += size
    if (total > extrapolationMax * known) return null
  }
  return Math.floor(total)
}
