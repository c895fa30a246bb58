import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { minimize } from '../../../src/failures/plans/minimize.ts'

const never = () => false

describe('minimize', () => {
  it('keeps exactly the necessary items, at any position', async () => {
    const items = fc.integer({ min: 1, max: 60 }).chain((length) => {
      const all = Array.from({ length }, (_, index) => index)
      return fc.tuple(fc.constant(all), fc.subarray(all))
    })
    await fc.assert(
      fc.property(items, ([all, needed]) => {
        const fails = (subset: readonly number[]) => needed.every((item) => subset.includes(item))
        expect(minimize(all, fails, never)).toEqual(needed)
      }),
    )
  })

  it('returns a 1-minimal result even if the predicate is not monotonic', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 1, maxLength: 30 }),
        (items) => {
          const fails = (subset: readonly number[]) =>
            subset.reduce((sum, item) => sum + item, 0) % 3 === 1
          if (!fails(items)) return
          const kept = minimize(items, fails, never)
          expect(fails(kept)).toBe(true)
          for (const index of kept.keys()) expect(fails(kept.toSpliced(index, 1))).toBe(false)
        },
      ),
    )
  })

  it('needs a number of trials logarithmic in the unnecessary items', () => {
    let calls = 0
    const fails = (subset: readonly number[]) => {
      calls++
      return subset.includes(700) && subset.includes(123)
    }
    minimize(
      Array.from({ length: 1_000 }, (_, index) => index),
      fails,
      never,
    )
    expect(calls).toBeLessThan(100)
  })

  it('returns the best result so far when stopped', () => {
    let left = 5
    const kept = minimize(
      [1, 2, 3, 4, 5, 6, 7, 8],
      (subset) => subset.includes(8),
      () => left-- <= 0,
    )
    expect(kept).toContain(8)
    expect(kept.length).toBeLessThan(8)
  })
})
