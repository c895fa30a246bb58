import { expect, it } from 'vitest'
import { checkConvergence } from '../../../../src/simulator/properties/replicas/check-convergence.ts'

const checkReads = (...outputs: readonly unknown[]) =>
  checkConvergence(
    outputs.map((output, place) => ({
      process: `c${place}`,
      input: { f: 'read' },
      outcome: 'ok',
      output,
      invoked: 2 * place,
      returned: 2 * place + 1,
    })),
  )

it('after the same updates, in whatever order, replicas show the same state', () => {
  expect(
    checkReads({ updates: ['a', 'b'], state: 2 }, { updates: ['b', 'a', 'b'], state: 2 }).verdict,
  ).toBe('valid')
  expect(
    checkReads({ updates: { a: 1, b: 2 }, state: 2 }, { updates: { b: 2, a: 1 }, state: 2 })
      .verdict,
  ).toBe('valid')
  const { verdict, explanation } = checkReads(
    { updates: ['a', 'b'], state: 2 },
    { updates: ['b', 'a'], state: 3 },
  )
  expect(verdict).toBe('invalid')
  expect(explanation).toBe(
    'After the same updates, "a","b", operation 0 (process c0) read 2, and operation 1 (process c1) read 3.',
  )
})

it('states may differ after different updates, which gives unknown', () => {
  expect(checkReads({ updates: ['a'], state: 1 }, { updates: ['a', 'b'], state: 2 }).verdict).toBe(
    'unknown',
  )
})

it('a read must return the applied updates', () => {
  expect(() => checkReads(7)).toThrow("{ updates: ['a1', 'b1'], state: 2 }, got 7")
})

it('[1, 0] and [0, 1] are different version vectors, or may be', () => {
  const reads = [
    { updates: [1, 0], state: 'a' },
    { updates: [0, 1], state: 'b' },
  ]
  const merged = (state) => ({ updates: [1, 1], state })
  expect(checkReads(...reads).verdict).toBe('unknown')
  expect(checkReads(...reads, merged('ab'), merged('ab')).verdict).toBe('valid')
  expect(checkReads(...reads, merged('ab'), merged('ba')).verdict).toBe('invalid')
  expect(checkReads(...reads, { updates: [0], state: 'a' }).verdict).toBe('invalid')
})

it('an id 0 that arrived twice does not turn lists of ids into version vectors', () => {
  const empty = { updates: [], state: '' }
  const twice = { updates: [0, 1, 0], state: 'a' }
  expect(checkReads(empty, empty, twice, { updates: [1, 0], state: 'b' }).verdict).toBe('unknown')
  expect(checkReads(empty, { updates: [0, 0], state: 'a' }).verdict).toBe('unknown')
})

it('reads of different keys are not compared', () => {
  const checkKeys = (...keys: string[]) =>
    checkConvergence(
      keys.map((key, index) => ({
        process: 'c',
        input: { f: 'read', key },
        outcome: 'ok',
        output: { updates: { a: 1 }, state: index },
        invoked: 2 * index,
        returned: 2 * index + 1,
      })),
    ).verdict
  expect([checkKeys('x', 'y'), checkKeys('x', 'x')]).toEqual(['unknown', 'invalid'])
})

it('nested lists are read like those at the top', () => {
  const compare = (...all) =>
    checkReads(...all.map((updates, state) => ({ updates, state }))).verdict
  expect(compare({ adds: ['a', 'b'], removes: [] }, { adds: ['b', 'a'] })).toBe('invalid')
  expect(compare({ adds: ['a'], removes: [] }, { adds: [], removes: ['a'] })).toBe('unknown')
  expect(compare({ up: [1, 1, 2] }, { up: [2, 1, 1] })).toBe('unknown')
  expect(compare([['a'], []], [[], ['a']])).toBe('unknown')
})
