import { sum, sumBy } from '../data/collections.ts'

/** A mean over several seeds, with its confidence interval. */
export interface Estimate {
  readonly mean: number
  /** Half-width of the 95 % confidence interval; `null` for a single seed. */
  readonly error: number | null
  readonly seeds: number
}

/**
 * Computes the mean and its Student's t confidence interval. Pass one value per seed, and at least
 * one: seeds are independent, whereas values within a run are correlated.
 */
export function estimateMean(values: readonly number[]): Estimate {
  const seeds = values.length
  const mean = sum(values) / seeds
  if (seeds < 2) return { mean, error: null, seeds }
  // Avoids a spurious interval from rounding errors.
  if (values.every((value) => value === values[0])) return { mean: values[0]!, error: 0, seeds }
  const squaredDeviations = sumBy(values, (value) => (value - mean) * (value - mean))
  return {
    mean,
    error: studentQuantile(seeds - 1) * Math.sqrt(squaredDeviations / (seeds - 1) / seeds),
    seeds,
  }
}

/**
 * The 97.5th percentile of Student's t distribution. From 3 degrees of freedom on, it uses the
 * Cornish-Fisher expansion, with a relative error below 0.2 %.
 */
function studentQuantile(degreesOfFreedom: number): number {
  if (degreesOfFreedom === 1) return 12.7062
  if (degreesOfFreedom === 2) return 4.30265
  const x = 1 / degreesOfFreedom
  return 1.959964 + x * (2.372271 + x * (2.822501 + x * (2.555852 + x * 1.589535)))
}
