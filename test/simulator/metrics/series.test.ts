import { expect, it } from 'vitest'
import { MetricRecorder } from '../../../src/simulator/simulation/recording/metric-recorder.ts'

function series(values: readonly number[]) {
  const recorder = new MetricRecorder(['n1', 'n2'])
  for (const [index, value] of values.entries())
    recorder.add(10 * index, index % 2, 'latency', value, 'µs')
  return recorder.toMetrics().latency!
}

it('summarizes a distribution', () => {
  const thousand = series(Array.from({ length: 1_000 }, (_, index) => 1_000 - index))
  expect(thousand.summary()).toEqual({
    count: 1_000,
    mean: 500.5,
    min: 1,
    median: 500,
    p90: 900,
    p99: 990,
    max: 1_000,
  })
  expect(thousand.percentile(99.9)).toBe(999)
  expect(series([7]).summary()).toMatchObject({ min: 7, median: 7, max: 7 })
})

it('can be filtered by time and by node', () => {
  const all = series([1, 2, 3, 4, 5])
  expect([...all.between(10, 40).values]).toEqual([2, 3, 4])
  expect([...all.between(41).values]).toEqual([])
  expect([...all.at('n2').values]).toEqual([2, 4])
  expect([...all.at('n2').times]).toEqual([10, 30])
})

it('throws for an empty series or invalid arguments', () => {
  const none = series([1]).between(5)
  expect(() => none.percentile(99)).toThrow(
    "Expected a percentile of 'latency' to have at least one value, got none",
  )
  expect(() => none.mean).toThrow("Expected a mean of 'latency'")
  expect(() => series([1]).percentile(101)).toThrow(
    'Expected a percentile from 0 to 100, such as 99, got 101.',
  )
  expect(() => series([1]).at('n3')).toThrow('Expected \'latency\' at a node (n1, n2), got "n3".')
})

it('stores a million values compactly', () => {
  const recorder = new MetricRecorder(['n1'])
  for (let index = 0; index < 1_000_000; index++) recorder.add(index, 0, 'latency', index, '')
  const million = recorder.toMetrics().latency!
  const bytes = [million.times, million.values, million.places].map(
    ({ buffer }) => buffer.byteLength,
  )
  expect(bytes.reduce((sum, size) => sum + size)).toBeLessThan(25_000_000)
  expect(million.count).toBe(1_000_000)
})
