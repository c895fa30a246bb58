import {
  casRegisterModel,
  checkLinearizability,
  counterModel,
  mutexModel,
  setModel,
} from 'lightcone'
import { expect, it } from 'vitest'

/** Checks operations that follow each other, each given as an input and an output. */
const check = (model, ...operations) =>
  checkLinearizability(
    operations.map(([input, output], index) => ({
      ...{ process: 'c', input, output, outcome: 'ok' },
      ...{ invoked: 2 * index, returned: 2 * index + 1 },
    })),
    model,
  ).verdict

const cas = (to) => ({ f: 'cas', value: [null, to] })
const acquire = (owner) => ({ f: 'acquire', owner })
const add = { f: 'add', value: 1 }

it.for([
  ['cas', casRegisterModel(), cas('a'), cas('b')],
  ['acquire', mutexModel(), acquire('a'), acquire('b')],
  ['release', mutexModel(), acquire('a'), { f: 'release', owner: 'b' }],
  ['add to a set', setModel(), add, add],
])('a refused %s returns false, and no other output is guessed at', ([, model, first, second]) => {
  expect(check(model, [first, true], [second, false])).toBe('linearizable')
  expect(check(model, [first, true], [second, true])).toBe('not-linearizable')
  expect(() => check(model, [first, true], [second, { ok: false }])).toThrow('got {"ok":false}')
  for (const output of [0, 'refused', { ok: true }])
    expect(() => check(model, [first, output])).toThrow('to be true, false or nothing')
})

it.for([
  [casRegisterModel(), cas('a'), [null, 'a']],
  [mutexModel(), acquire('a'), 'a'],
])('nothing, or the echo of an argument, means success (%#)', ([model, input, echo]) => {
  for (const output of [undefined, null, echo, { ...input }]) {
    expect(check(model, [input, output], [input, false])).toBe('linearizable')
    expect(check(model, [input, output], [input, output])).toBe('not-linearizable')
  }
})

it('an add to a counter returns the sum or nothing', () => {
  expect(check(counterModel(), [add, 1], [add], [add, 3])).toBe('linearizable')
  expect(() => check(counterModel(), [add, { ok: true }])).toThrow('the new sum or nothing')
})

it.for([
  ['specialized to a history', setModel()],
  ['itself', { ...setModel(), fit: undefined }],
])('the set model %s rejects a read with a duplicate', ([, model]) => {
  expect(check(model, [add], [{ f: 'read' }, [1]])).toBe('linearizable')
  expect(check(model, [add], [{ f: 'read' }, [1, 1]])).toBe('not-linearizable')
})
