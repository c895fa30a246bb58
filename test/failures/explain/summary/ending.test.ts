import { expect, test } from 'vitest'
import { describeComparison } from '../../../../src/failures/explain/summary/ending.ts'

const actual = { id: 7, token: 'a'.repeat(100) }
const compareWith = (expected: unknown) =>
  describeComparison({ actual, expected, message: 'expected { id: 7, …(1) } to match' })

test.for([null, undefined, false, 0, 'text'])(
  'a long object is printed if %s was expected',
  (expected) => {
    expect(compareWith(expected)).toEqual([expect.stringContaining('The actual value is {id: 7')])
  },
)

test('only the differences of two long objects are printed', () => {
  expect(compareWith({ ...actual, id: 8 })).toEqual(['The two values differ in [7, 8].'])
})
