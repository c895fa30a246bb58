import { describe, expect, it } from 'vitest'
import { isParallelFaster } from '../../../../src/platform/runner/verify/parallelism-policy.ts'

/**
 * The first levels of two-phase commit with 7 and 8 managers (296,448 and 1,745,408 states in
 * total).
 */
const small = [1, 15, 105, 462, 1_456, 3_570, 7_259, 12_861, 20_449, 29_372, 37_772]
const large = [1, 17, 136, 688, 2_500, 7_056, 16_408, 32_972, 59_254, 96_816]
const growing = [1, 2, 4, 8, 16, 32, 64]

describe('by default, a search runs in parallel', () => {
  const isParallel = (states: number, levels: number[], elapsedMs: number, queued = 30_000) =>
    isParallelFaster({ states, levels, queued }, states, elapsedMs)

  it('only if seconds of work remain, because states are many or slow', () => {
    expect(isParallel(113_322, small, 2_000)).toBe(false)
    expect(isParallel(113_322, small, 20_000)).toBe(true)
    expect(isParallel(215_848, large, 2_000)).toBe(true)
  })

  it('after 5 s if the state space cannot be estimated', () => {
    expect([4_000, 5_000].map((elapsedMs) => isParallel(100_000, growing, elapsedMs))).toEqual([
      false,
      true,
    ])
  })

  it('not during warm-up or while few states are queued', () => {
    expect(isParallel(215_848, large, 1_900)).toBe(false)
    expect(isParallel(215_848, large, 6_000, 100)).toBe(false)
  })
})
