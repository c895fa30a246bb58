import type { Micros } from '../kernel/time.ts'
import type { Chart, Curve } from './chart.ts'
import { dropWarmUp, type Measures, type Series } from './series.ts'

/** Number of time buckets per run. */
const bucketCount = 100
/** With up to this many nodes, each gets its own curve. */
const nodeCurvesMax = 6

/** The metric charts of a run, as plain data. */
export interface RunCharts {
  readonly overTime: readonly Chart[]
  readonly distributions: readonly Chart[]
}

/**
 * Creates the charts of a run's metrics (`measures`); `null` if there are none. Times are in µs.
 */
export function createRunCharts(
  measures: Measures,
  endedAt: Micros,
  warmUp?: Micros,
): RunCharts | null {
  if (Object.keys(measures).length === 0) return null
  return {
    overTime: createTimeCharts(measures, endedAt),
    distributions: createCdfCharts(dropWarmUp(measures, warmUp)),
  }
}

/** Creates one time-series chart per metric. */
export function createTimeCharts(measures: Measures, endedAt: Micros): Chart[] {
  return Object.values(measures).map((series) => ({
    title: series.name,
    x: { label: 'time', unit: 'µs' },
    y: { label: series.name, unit: series.unit },
    curves: createCurves(series, Math.max(1, Math.ceil(endedAt / bucketCount))),
  }))
}

/** Creates one cumulative distribution chart per metric. */
function createCdfCharts(measures: Measures): Chart[] {
  return Object.values(measures)
    .filter(({ count }) => count > 0)
    .map((series) => ({
      title: `${series.name}: cumulative distribution`,
      x: { label: series.name, unit: series.unit },
      y: { label: 'share', unit: '%' },
      curves: [
        {
          name: `${series.count} values`,
          points: wholePercents.map((percent) => ({ x: series.percentile(percent), y: percent })),
        },
      ],
    }))
}

const wholePercents = Array.from({ length: 101 }, (_, percent) => percent)

/** Plots each node's mean if there are few nodes, and otherwise the median and 99th percentile. */
function createCurves(series: Series, bucketWidth: Micros): Curve[] {
  const nodeIndexes = new Set(series.places)
  if (nodeIndexes.size > 1 && nodeIndexes.size <= nodeCurvesMax)
    return [...nodeIndexes]
      .sort((a, b) => a - b)
      .map((index) => series.nodes[index]!)
      .map((node) => createCurve(node, series.at(node), bucketWidth, (bucket) => bucket.mean))
  return [
    createCurve('median', series, bucketWidth, (bucket) => bucket.percentile(50)),
    createCurve('99th percentile', series, bucketWidth, (bucket) => bucket.percentile(99)),
  ]
}

function createCurve(
  name: string,
  series: Series,
  bucketWidth: Micros,
  statistic: (bucket: Series) => number,
): Curve {
  const points = []
  for (let from = 0; from < bucketCount * bucketWidth; from += bucketWidth) {
    const bucket = series.between(from, from + bucketWidth)
    if (bucket.count > 0) points.push({ x: from + bucketWidth / 2, y: statistic(bucket) })
  }
  return { name, points }
}
