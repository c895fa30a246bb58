import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { checkSynchronously } from '../../../../src/front-ends/testing/fast-check/compatibility.ts'
import {
  largeSubsequences,
  shrinkableLists,
} from '../../../../src/front-ends/testing/fast-check/lists.ts'

const numbers = fc.array(fc.nat({ max: 1_000 }), { minLength: 200, maxLength: 200 })

it('a long list shrinks to the few necessary items, at any position', () => {
  let tried = 0
  const { counterexample } = checkSynchronously(
    shrinkableLists(numbers, { accepts: () => true }),
    (list) => {
      tried++
      return !(list.some((number) => number > 950) && list.some((number) => number < 50))
    },
    { seed: 1 },
  )
  const [high, low] = [...counterexample![0]!].sort((a, b) => b - a)
  expect(counterexample![0]).toHaveLength(2)
  expect(high).toBeGreaterThan(950)
  expect(low).toBeLessThan(50)
  expect(tried).toBeLessThan(1_000)
})

it('the remaining items are simplified while the list stays valid', () => {
  const large = numbers.map((list) => list.filter((number) => number > 10))
  const half = (number: number) => (number > 1 ? [number >> 1] : [])
  const accepts = (list: readonly unknown[]) => list.every((number) => Number(number) > 10)
  const { counterexample } = checkSynchronously(
    shrinkableLists(large, { simplify: half, accepts }),
    (list) => !list.some((number) => number > 10),
    { seed: 1 },
  )
  expect(counterexample![0]).toHaveLength(1)
  expect(counterexample![0]![0]).toBeLessThanOrEqual(21)
})

it('large subsequences keep their order, and an empty list gives an empty one', async () => {
  const drawn = await fc.sample(largeSubsequences([1, 2, 3, 4, 5, 6, 7, 8, 9]), { numRuns: 50 })
  expect(drawn.every((list) => list.join() === [...list].sort().join())).toBe(true)
  expect(drawn.reduce((sum, { length }) => sum + length, 0)).toBeGreaterThan(50 * 9 * 0.7)
  expect(new Set(drawn.map(String)).size).toBeGreaterThan(5)
  expect(await fc.sample(largeSubsequences([]), { numRuns: 2 })).toEqual([[], []])
})
