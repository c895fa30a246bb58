// Summarizes the metrics of runs across seeds.

import { sumBy } from '../../simulator/data/collections.ts'
import { type Estimate, estimateMean } from '../../simulator/metrics/estimate.ts'
import type { Measures, Summary } from '../../simulator/metrics/series.ts'

/** Summary statistics of one metric in one seed. */
interface SeedSummary extends Summary {
  readonly seed: string
}

/**
 * Per-seed summaries of one metric. Values within a run are correlated, so each run counts as one
 * sample.
 */
export interface MetricTally {
  readonly unit: string
  readonly runs: readonly SeedSummary[]
}

/** Statistics of one metric across seeds, with confidence intervals. */
export interface MetricOverview {
  readonly unit: string
  /** Total number of values. */
  readonly count: number
  readonly mean: Estimate
  readonly median: Estimate
  readonly p90: Estimate
  readonly p99: Estimate
  readonly max: number
}

/** Summarizes each metric of one seed, omitting empty ones. */
export function summarizeMetrics(seed: string, measures: Measures): Record<string, MetricTally> {
  const tallies: Record<string, MetricTally> = {}
  for (const [name, series] of Object.entries(measures))
    if (series.count > 0)
      tallies[name] = { unit: series.unit, runs: [{ seed, ...series.summary() }] }
  return tallies
}

export function aggregateMetric({ unit, runs }: MetricTally): MetricOverview {
  const estimate = (statistic: keyof Summary) => estimateMean(runs.map((run) => run[statistic]))

  return {
    unit,
    count: sumBy(runs, ({ count }) => count),
    mean: estimate('mean'),
    median: estimate('median'),
    p90: estimate('p90'),
    p99: estimate('p99'),
    max: runs.reduce((most, { max }) => Math.max(most, max), -Infinity),
  }
}
