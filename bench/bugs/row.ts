import type { StrategyName } from '../../src/search/guided/strategy-names.ts'
import type { Target } from './targets.ts'

/** The results of one strategy on one bug, as medians over the repeats. */
export interface Row {
  readonly protocol: string
  readonly id: string
  readonly bug: string
  readonly world: Target['world']
  readonly strategy: StrategyName
  readonly repeats: number
  /** Number of repeats that found a violation. */
  readonly found: number
  /** Seeds and events until the first violation; `null` if most repeats found none. */
  readonly seeds: number | null
  readonly events: number | null
  /** CPU time per repeat in ms, whether or not it found a violation. */
  readonly time: number
  /** The violated property in the first repeat that found one. */
  readonly property: string | null
}

/** The size of a bug's failing plan after shrinking. */
export interface ShrunkPlan {
  readonly protocol: string
  readonly id: string
  readonly bug: string
  readonly world: Target['world']
  readonly strategy: StrategyName
  readonly property: string
  /** Faults, armed conditions and pinned messages. */
  readonly anomalies: number
  /** The same count when shrinking does not consider other failures. */
  readonly anomaliesAlone: number
  readonly operations: number
  readonly nodes: number
  readonly minimal: boolean
  /** CPU time in ms. */
  readonly time: number
  readonly script: readonly string[]
}

/**
 * The lower median. A repeat that found nothing counts as infinity, and an infinite median is
 * `null`.
 */
export function median(values: readonly number[]): number | null {
  const middle = [...values].sort((a, b) => a - b)[(values.length - 1) >> 1]
  return middle === undefined || middle === Number.POSITIVE_INFINITY ? null : middle
}
