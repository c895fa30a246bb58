import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { checkSynchronously } from '../../../../src/front-ends/testing/fast-check/compatibility.ts'
import { scaledIntegers } from '../../../../src/front-ends/testing/fast-check/scaled-integers.ts'

it('values are roughly log-uniform between the minimum and the maximum', async () => {
  const drawn = await fc.sample(scaledIntegers(1, 1_000), { numRuns: 2_000 })
  expect(drawn.every((value) => value >= 1 && value <= 1_000)).toBe(true)
  const below = (limit: number) => drawn.filter((value) => value < limit).length / drawn.length
  expect(below(8)).toBeGreaterThan(0.2)
  expect(below(8)).toBeLessThan(0.45)
  expect(below(512)).toBeGreaterThan(0.8)
})

it('a failing value shrinks to the smallest that fails', () => {
  const { counterexample } = checkSynchronously(scaledIntegers(1, 1_000), (value) => value < 300, {
    seed: 1,
    numRuns: 1_000,
  })
  expect(counterexample).toEqual([300])
})
