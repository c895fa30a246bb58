import { expect, it } from 'vitest'
import { willOutlast } from '../../../src/runner/verify/main-thread-attempt.ts'

const after = (levels: number[]) => ({ levels, states: levels.reduce((sum, size) => sum + size) })
/** The first of 40 levels in the shape of a bell. */
const bell = (depth: number) =>
  after(Array.from({ length: depth }, (_, at) => Math.ceil(1e5 * Math.exp(-((at - 20) ** 2) / 50))))

it('an attempt is given up when most of the search is still to come', () => {
  expect(willOutlast(bell(12), 200, 1_000)).toBe(true)
  expect(willOutlast(bell(20), 200, 1_000)).toBe(false)
})

it('an attempt goes on while nobody can tell', () => {
  expect(willOutlast(bell(12), 149, 200)).toBe(false)
  expect(willOutlast(after([1, 2, 5, 15, 60, 300]), 900, 1_000)).toBe(false)
})
