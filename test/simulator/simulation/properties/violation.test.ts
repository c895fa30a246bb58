import { expect, it } from 'vitest'
import {
  getInitialMessage,
  type Violation,
  withLazyMessage,
} from '../../../../src/simulator/simulation/properties/violation.ts'

it("a violation's message is computed once, on first access", () => {
  let times = 0
  const known: Violation = { property: 'calm', node: null, at: 5, event: 2, message: 'not calm' }
  const later = withLazyMessage(known, () => `not calm, asked ${++times} times`)
  expect([later.property, times]).toEqual(['calm', 0])
  expect({ ...later }).toEqual({ ...known, message: 'not calm, asked 1 times' })
  expect(later.message).toBe('not calm, asked 1 times')
})

it('replacing a lazy message does not compute it', () => {
  let times = 0
  const known: Violation = { property: 'calm', node: null, at: 5, event: 2, message: 'not calm' }
  const inner = withLazyMessage(known, () => `asked ${++times} times`)
  const outer = withLazyMessage(inner, () => `${inner.message}, and more`)
  expect(times).toBe(0)
  expect({ ...outer }).toEqual({ ...known, message: 'asked 1 times, and more' })
})

it('the initial message of a violation is read without computing a later one', () => {
  const known: Violation = { property: 'calm', node: null, at: 5, event: 2, message: 'not calm' }
  const compute = () => expect.unreachable()
  expect(getInitialMessage(known)).toBe('not calm')
  expect(getInitialMessage(withLazyMessage(withLazyMessage(known, compute), compute))).toBe(
    'not calm',
  )
})
