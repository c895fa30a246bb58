import { expect, it } from 'vitest'
import {
  cartesianProduct,
  parseSweepParameter,
} from '../../../../src/front-ends/cli/options/sweep-parameters.ts'
import {
  createSweepCharts,
  type SweepPoint,
} from '../../../../src/front-ends/cli/pages/sweep-charts.ts'
import { aggregateMetric } from '../../../../src/search/campaign/metric-summary.ts'

const summary = (mean: number) => ({
  count: 1,
  mean,
  min: 0,
  median: mean / 2,
  p90: 0,
  p99: 2 * mean,
  max: 0,
})
const overview = (mean: number) =>
  aggregateMetric({ unit: 'µs', runs: [{ seed: '1', ...summary(mean) }] })
const createPoints = (texts: readonly string[]): SweepPoint[] =>
  cartesianProduct(texts.map(parseSweepParameter)).map((parameters) => ({
    parameters,
    measures: { latency: overview(10 * Number(parameters.load)), stay: overview(1) },
  }))
const getCurves = (
  texts: readonly string[],
  measures: readonly string[],
  statistic: 'all' | 'mean',
) =>
  createSweepCharts(createPoints(texts), texts.map(parseSweepParameter), measures, statistic).map(
    ({ curves }) =>
      Object.fromEntries(
        curves.map(({ name, points }) => [name, points.map(({ x, y }) => [x, y])]),
      ),
  )

it('plots several statistics of one metric', () => {
  expect(getCurves(['load=1..2'], ['latency'], 'all')).toEqual([
    {
      mean: [
        [1, 10],
        [2, 20],
      ],
      median: [
        [1, 5],
        [2, 10],
      ],
      '99th percentile': [
        [1, 20],
        [2, 40],
      ],
    },
  ])
})

it('has one curve per value of a second parameter', () => {
  expect(getCurves(['load=1..2', 'policy=a,b'], ['latency'], 'all')).toEqual([
    {
      'policy a': [
        [1, 10],
        [2, 20],
      ],
      'policy b': [
        [1, 10],
        [2, 20],
      ],
    },
  ])
})

it('compares one statistic of metrics with the same unit', () => {
  expect(getCurves(['load=1..1'], ['latency', 'stay'], 'mean')).toEqual([
    { latency: [[1, 10]], stay: [[1, 1]] },
  ])
})

it('still compares them if a second parameter has a single value', () => {
  expect(getCurves(['load=1..1', 'duration=9'], ['latency', 'stay'], 'mean')).toEqual([
    { latency: [[1, 10]], stay: [[1, 1]] },
  ])
})
