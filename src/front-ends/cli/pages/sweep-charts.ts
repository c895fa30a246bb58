import type { MetricOverview } from '../../../search/campaign/metric-summary.ts'
import type { Chart, Curve } from '../../../simulator/metrics/chart.ts'
import type { Parameters } from '../../../simulator/simulation/scenario/scenario.ts'
import { cartesianProduct, type SweepParameter } from '../options/sweep-parameters.ts'

/** The metrics for one combination of parameter values. */
export interface SweepPoint {
  readonly parameters: Parameters
  readonly measures: Readonly<Record<string, MetricOverview>>
}

/** The statistics that can be plotted. `all` means the mean, median and 99th percentile. */
export const STATISTICS = ['all', 'mean', 'median', 'p90', 'p99'] as const
type Statistic = (typeof STATISTICS)[number]

const titles: Readonly<Record<Exclude<Statistic, 'all'>, string>> = {
  mean: 'mean',
  median: 'median',
  p90: '90th percentile',
  p99: '99th percentile',
}

/**
 * Creates one chart per metric. The x axis is the first parameter, and there is one curve per
 * combination of the other parameters or, if there are none, per statistic.
 */
export function createSweepCharts(
  points: readonly SweepPoint[],
  [first, ...rest]: readonly SweepParameter[],
  metricNames: readonly string[],
  statistic: Statistic,
): Chart[] {
  const { name, values } = first!
  // A parameter with a single value does not distinguish curves.
  const others = rest.filter((varied) => varied.values.length > 1)
  const categoryLabels = values.every((value) => typeof value === 'number')
    ? undefined
    : values.map(String)
  const plotted: readonly Exclude<Statistic, 'all'>[] =
    statistic !== 'all' ? [statistic] : others.length > 0 ? ['mean'] : ['mean', 'median', 'p99']
  const charts = metricNames.map((metricName): Chart => {
    const measuredPoints = points.flatMap(({ parameters, measures: all }) =>
      all[metricName] === undefined ? [] : [{ parameters, overview: all[metricName] }],
    )
    const curves = cartesianProduct(others).flatMap((fixed) => {
      const curvePoints = measuredPoints.filter(({ parameters }) =>
        Object.keys(fixed).every((key) => parameters[key] === fixed[key]),
      )
      return plotted.map((plottedStatistic): Curve => {
        const label = Object.entries(fixed).map(([key, value]) => `${key} ${value}`)
        return {
          name: label.length === 0 ? titles[plottedStatistic] : label.join(', '),
          points: curvePoints.map(({ parameters, overview }) => ({
            x: categoryLabels
              ? categoryLabels.indexOf(String(parameters[name]))
              : (parameters[name] as number),
            // The statistic's mean over the seeds, and its error bar.
            y: overview[plottedStatistic].mean,
            error: overview[plottedStatistic].error,
          })),
        }
      })
    })
    return {
      title: plotted.length === 1 ? `${metricName}: ${titles[plotted[0]!]}` : metricName,
      x: { label: name, unit: '', ...(categoryLabels && { words: categoryLabels }) },
      y: { label: metricName, unit: measuredPoints[0]?.overview.unit ?? '' },
      curves,
    }
  })
  const [firstChart] = charts
  const isComparable = charts.every(({ y }) => y.unit === firstChart?.y.unit)
  if (firstChart === undefined || statistic === 'all' || others.length > 0 || !isComparable)
    return charts
  // One statistic of several metrics with the same unit: plot them in one chart for comparison.
  const title = titles[statistic]
  const curves = charts.map((chart, index) => ({
    name: metricNames[index]!,
    points: chart.curves[0]!.points,
  }))
  return [{ ...firstChart, title, y: { ...firstChart.y, label: title }, curves }]
}
