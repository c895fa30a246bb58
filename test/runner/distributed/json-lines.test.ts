import { expect, it } from 'vitest'
import { fromJson, toJson } from '../../../src/runner/distributed/json-lines.ts'

it('round-trips NaN and infinities', () => {
  const value = { all: [Number.NaN, Number.NEGATIVE_INFINITY, 0.1, null, 'NaN'] }
  expect(fromJson(toJson(value))).toEqual(value)
})
