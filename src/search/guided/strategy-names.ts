import { parseName } from '../../simulator/kernel/nearest.ts'

/**
 * Search strategies: `random` runs only seeds, and `adversary` adds guided runs, which choose
 * faults by observing the nodes.
 */
export const strategyNames = ['adversary', 'random'] as const

export type StrategyName = (typeof strategyNames)[number]

/** @throws UsageError for an unknown strategy. */
export function parseStrategy(name: string): StrategyName {
  return parseName(name, strategyNames, `a strategy: ${strategyNames.join(', ')}`)
}
