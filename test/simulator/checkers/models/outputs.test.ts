import {
  casRegisterModel,
  checkLinearizability,
  counterModel,
  keyValueModel,
  multiRegisterModel,
  mutexModel,
  queueModel,
  registerModel,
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

const write = { f: 'write', value: 1 }
const read = { f: 'read' }
const txn = (f, value) => ({ f: 'txn', value: [[f, 'x', value]] })

it.for([
  ['a write', registerModel(), write, [read, 1]],
  ['a write beside a cas', casRegisterModel(), write, [read, 1]],
  ['a write of a list', keyValueModel(), { f: 'write', value: [1] }, [read, [1]]],
  ['an append', keyValueModel(), { f: 'append', value: 1 }, [read, [1]]],
  ['an enqueue', queueModel(), { f: 'enqueue', value: 1 }, [{ f: 'dequeue' }, 1]],
  ['a txn', multiRegisterModel(), txn('w', 1), [txn('r', null), txn('r', 1).value]],
])('%s that returns false does not count as applied', ([, model, update, observation]) => {
  expect(() => check(model, [update, false], observation)).toThrow('ctx.fail')
  for (const output of [undefined, null, true, 'OK', 0, { version: 1 }])
    expect(check(model, [update, output], observation)).toBe('linearizable')
})

it('a write of false may repeat its argument', () => {
  const operations = [
    [{ f: 'write', value: false }, false],
    [read, false],
  ]
  expect(check(registerModel(), ...operations)).toBe('linearizable')
})

it('a copy of a model may define what false from a write means', () => {
  const base = registerModel()
  const step = (value, input, output) =>
    input.f === 'write' && output === false ? value : base.step(value, input, output)
  expect(check({ ...base, step }, [write, false], [read, null])).toBe('linearizable')
  expect(check({ ...base, step }, [write, false], [read, 1])).toBe('not-linearizable')
})
