import * as fc from 'fast-check'
import type { Micros } from '../../../simulator/kernel/time.ts'

/**
 * Integers from `min` (1 or more) to `max` with a roughly log-uniform distribution, so that every
 * order of magnitude is tested. Shrinks towards `min`.
 */
export function scaledIntegers(min: number, max: number): fc.Arbitrary<number> {
  const ranges: fc.Arbitrary<number>[] = []
  for (let low = min; low <= max; low *= 2)
    ranges.push(fc.integer({ min, max: Math.min(max, low * 2 - 1) }))
  return fc.oneof(...ranges)
}

/**
 * Durations from `min` (1 or more) to `max` µs: multiples of `unit`, if there are any in that
 * range.
 */
export function scaledDurations(min: Micros, max: Micros, unit: Micros): fc.Arbitrary<Micros> {
  const countMin = Math.ceil(min / unit)
  const countMax = Math.floor(max / unit)
  return countMin <= countMax
    ? scaledIntegers(countMin, countMax).map((count) => count * unit)
    : scaledIntegers(min, max)
}
