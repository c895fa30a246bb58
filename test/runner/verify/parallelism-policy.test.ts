import { describe, expect, it } from 'vitest'
import { isSharingFaster } from '../../../src/runner/verify/parallelism-policy.ts'

/** How two-phase commit with 7 and 8 managers begins: of 296,448 and 1,745,408 states. */
const small = [1, 15, 105, 462, 1_456, 3_570, 7_259, 12_861, 20_449, 29_372, 37_772]
const large = [1, 17, 136, 688, 2_500, 7_056, 16_408, 32_972, 59_254, 96_816]
const growing = [1, 2, 4, 8, 16, 32, 64]

describe('a search is shared unasked', () => {
  const isShared = (states: number, levels: number[], took: number, queued = 30_000) =>
    isSharingFaster({ states, levels, queued }, states, took)

  it('only where it has seconds to go, be it for many states or for slow ones', () => {
    expect(isShared(113_322, small, 600)).toBe(false)
    expect(isShared(113_322, small, 6_000)).toBe(true)
    expect(isShared(215_848, large, 600)).toBe(true)
  })

  it('after a second and a half, where no end is in sight', () => {
    expect([1_000, 1_500].map((took) => isShared(100_000, growing, took))).toEqual([false, true])
  })

  it('neither before it is warm, nor while its depths have few states', () => {
    expect(isShared(215_848, large, 400)).toBe(false)
    expect(isShared(215_848, large, 6_000, 100)).toBe(false)
  })
})
