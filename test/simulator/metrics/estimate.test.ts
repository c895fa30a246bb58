import { expect, it } from 'vitest'
import { estimateMean } from '../../../src/simulator/metrics/estimate.ts'

// Half-widths of the values ±1 around 0 are t · s / √n; t from the tables of Student's
// distribution.
it.each([
  [2, 12.706],
  [3, 4.303],
  [4, 3.182],
  [6, 2.571],
  [11, 2.228],
  [31, 2.042],
  [121, 1.98],
])('computes the confidence interval for %i seeds', (seeds, t) => {
  const values = Array.from({ length: seeds }, (_, index) => index)
  const mean = (seeds - 1) / 2
  const deviation = Math.sqrt(
    values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (seeds - 1),
  )
  const estimate = estimateMean(values)
  expect(estimate.mean).toBe(mean)
  expect(estimate.error! / ((t * deviation) / Math.sqrt(seeds))).toBeCloseTo(1, 2)
})

it('has no interval for a single seed', () => {
  expect(estimateMean([5])).toEqual({ mean: 5, error: null, seeds: 1 })
})
