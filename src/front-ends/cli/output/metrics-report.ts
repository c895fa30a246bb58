import type { ScenarioOutcome } from '../../../platform/runner/campaign/parallel-campaign.ts'
import type { Batch } from '../../../search/campaign/batch.ts'
import { evaluateBatch } from '../../../search/campaign/batch-verdict.ts'
import { aggregateMetric, type MetricOverview } from '../../../search/campaign/metric-summary.ts'
import { mapValues } from '../../../simulator/data/collections.ts'
import { getField } from '../../../simulator/data/kind.ts'
import { formatCount } from '../../../simulator/kernel/number-format.ts'
import { formatQuantity } from '../../../simulator/metrics/format-quantity.ts'
import { formatEstimate } from '../../../simulator/properties/distribution.ts'
import type { DistributionVerdict } from '../../../simulator/properties/property.ts'
import { expectsViolation } from '../../../simulator/simulation/scenario/scenario.ts'
import { formatMark } from './colors.ts'
import { formatColumns } from './columns.ts'

/** Formats each scenario's metrics and the results of its statistical properties. */
export function formatMetricsReport(outcomes: readonly ScenarioOutcome[]): string[] {
  return outcomes.flatMap(({ scenario, batch, file, complete }) => {
    // Statistical properties cannot be decided if the run was interrupted.
    const statisticalVerdicts = complete ? evaluateBatch(scenario, batch).statisticalVerdicts : {}
    const rows = Object.entries(summarizeMetrics(batch)).map(([name, overview]) => [
      `  ${name}`,
      ...formatAverages(overview),
      formatQuantity(overview.max, overview.unit),
      formatCount(overview.count),
    ])
    if (rows.length + Object.keys(statisticalVerdicts).length === 0) return []
    return [
      '',
      ...formatColumns([[file.name, 'mean', 'median', '90 %', '99 %', 'max', 'count'], ...rows]),
      ...Object.entries(statisticalVerdicts).map(([name, verdict]) =>
        formatPropertyResult(name, verdict, expectsViolation(scenario, name)),
      ),
    ]
  })
}

/** Lists the statistical properties that are undecided or contradict the scenario. */
export function formatStatisticalProblems({
  scenario,
  batch,
  file,
  complete,
}: ScenarioOutcome): string[] {
  if (!complete) return []
  const { statisticalVerdicts, violated, notShown, open } = evaluateBatch(scenario, batch)
  return [...violated, ...notShown, ...open].flatMap((name) => {
    const verdict = getField(statisticalVerdicts, name)
    if (verdict === undefined) return []
    const mark = formatMark(open.includes(name) ? 'undecided' : 'failed')
    return `${mark} ${file.name}, '${name}': ${verdict.sentence}`
  })
}

/** Summarizes the distribution of every metric, by name. */
export function summarizeMetrics({ measures }: Batch): Record<string, MetricOverview> {
  return mapValues(measures, aggregateMetric)
}

/** The mean and percentiles. Each is computed per seed, and then averaged over the seeds. */
export function formatAverages({ unit, mean, median, p90, p99 }: MetricOverview): string[] {
  return [
    formatEstimate(mean, unit),
    ...[median, p90, p99].map((statistic) => formatQuantity(statistic.mean, unit)),
  ]
}

/** Formats a statistical property's verdict (`answer`) and its message (`sentence`). */
function formatPropertyResult(
  name: string,
  { answer, sentence }: DistributionVerdict,
  isExpectedToFail: boolean,
): string {
  const isAsExpected = answer === (isExpectedToFail ? 'violated' : 'holds')
  const mark = formatMark(answer === 'undecided' ? answer : isAsExpected ? 'passed' : 'failed')
  return `  ${mark} ${name}${isExpectedToFail && isAsExpected ? ' (expected failure)' : ''}: ${sentence}`
}
