import { expect, it } from 'vitest'
import { combinations, parseVaried } from '../../../src/cli/options/sweep-parameters.ts'
import { chartsOfSweep, type SweptPoint } from '../../../src/cli/pages/sweep-charts.ts'
import { overviewOf } from '../../../src/explore/measured.ts'

const summary = (mean: number) => ({
  count: 1,
  mean,
  min: 0,
  median: mean / 2,
  p90: 0,
  p99: 2 * mean,
  max: 0,
})
const overview = (mean: number) => overviewOf({ unit: 'µs', runs: [{ seed: '1', ...summary(mean) }] })
const pointsOf = (texts: readonly string[]): SweptPoint[] =>
  combinations(texts.map(parseVaried)).map((parameters) => ({
    parameters,
    measures: { latency: overview(10 * Number(parameters.load)), stay: overview(1) },
  }))
const drawn = (texts: readonly string[], measures: readonly string[], figure: 'all' | 'mean') =>
  chartsOfSweep(pointsOf(texts), texts.map(parseVaried), measures, figure).map(({ curves }) =>
    Object.fromEntries(curves.map(({ name, points }) => [name, points.map(({ x, y }) => [x, y])])),
  )

it('draws several figures of one measure', () => {
  expect(drawn(['load=1..2'], ['latency'], 'all')).toEqual([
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

it('has a curve for each value of a further parameter', () => {
  expect(drawn(['load=1..2', 'policy=a,b'], ['latency'], 'all')).toEqual([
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

it('compares measures of one unit by one figure', () => {
  expect(drawn(['load=1..1'], ['latency', 'stay'], 'mean')).toEqual([{ latency: [[1, 10]], stay: [[1, 1]] }])
})

it('still compares them where a further parameter has one value', () => {
  expect(drawn(['load=1..1', 'duration=9'], ['latency', 'stay'], 'mean')).toEqual([
    { latency: [[1, 10]], stay: [[1, 1]] },
  ])
})
