import { expect, it } from 'vitest'
import { willExceedLimit } from '../../../src/runner/verify/main-thread-attempt.ts'

const progressAfter = (levels: number[]) => ({
  levels,
  states: levels.reduce((sum, size) => sum + size),
})
/** The first `depth` levels of a bell-shaped state space with 40 levels. */
const bell = (depth: number) =>
  progressAfter(
    Array.from({ length: depth }, (_, at) => Math.ceil(1e5 * Math.exp(-((at - 20) ** 2) / 50))),
  )

it('a search is abandoned if most of the state space remains', () => {
  expect(willExceedLimit(bell(12), 200, 1_000)).toBe(true)
  expect(willExceedLimit(bell(20), 200, 1_000)).toBe(false)
})

it('a search continues while there is no reliable estimate', () => {
  expect(willExceedLimit(bell(12), 149, 200)).toBe(false)
  expect(willExceedLimit(progressAfter([1, 2, 5, 15, 60, 300]), 900, 1_000)).toBe(false)
})
