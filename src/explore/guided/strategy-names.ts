import { UsageError } from '../../simulator/kernel/errors.ts'
import { didYouMean } from '../../simulator/kernel/nearest.ts'

/**
 * Search strategies: `random` runs only seeds, and `adversary` adds guided runs, which choose
 * faults by observing the nodes.
 */
export const strategyNames = ['adversary', 'random'] as const

export type StrategyName = (typeof strategyNames)[number]

/** Removed strategies, accepted as aliases of `adversary`. */
const legacyNames = ['swarm', 'priorities', 'coverage']

/** @throws UsageError for an unknown strategy. */
export function parseStrategy(name: string): StrategyName {
  if (legacyNames.includes(name)) return 'adversary'
  const strategy = strategyNames.find((candidate) => candidate === name)
  if (strategy !== undefined) return strategy
  throw new UsageError(
    `Expected a strategy: ${strategyNames.join(', ')}, got '${name}'.${didYouMean(name, strategyNames)}`,
  )
}
