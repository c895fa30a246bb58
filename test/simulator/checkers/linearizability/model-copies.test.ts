import * as fc from 'fast-check'
import {
  casRegisterModel,
  checkLinearizability,
  counterModel,
  impossible,
  keyValueModel,
  queueModel,
  registerModel,
  setModel,
} from 'lightcone'
import { expect, test } from 'vitest'
import { cases } from '../../../cases.ts'
import { histories, subjects } from './random-histories.ts'

/** Checks operations that do not overlap, each `[f, value, output]`. */
const isLinearizable = (model, ...operations) =>
  checkLinearizability(
    operations.map(([f, value, output], index) => ({
      process: 'c',
      input: { f, value },
      outcome: 'ok',
      output,
      invoked: 2 * index,
      returned: 2 * index + 1,
    })),
    model,
  ).verdict === 'linearizable'

test.for([
  ['register', registerModel(), 'write', ['read', undefined, 'a']],
  ['cas register', casRegisterModel(), 'write', ['read', undefined, 'a']],
  ['key-value', keyValueModel(), 'append', ['read', undefined, ['a']]],
  ['queue', queueModel(), 'enqueue', ['dequeue', undefined, 'a']],
  ['set', setModel(), 'add', ['read', undefined, ['a']]],
])('a copy of a model uses its own step: %s', ([, base, update, read]) => {
  const step = (state, input, output) =>
    input.f === update && output === null ? impossible : base.step(state, input, output)
  const history = (output) => [[update, 'a', output], read]
  expect(isLinearizable(base, ...history(null))).toBe(true)
  expect(isLinearizable({ ...base, step }, ...history(null))).toBe(false)
  expect(isLinearizable({ ...base, step }, ...history(true))).toBe(true)
})

test.for([
  ['register', registerModel(), 'a', 'read', 'a'],
  ['key-value', keyValueModel(), ['a'], 'read', ['a']],
  ['queue', queueModel(), ['a'], 'dequeue', 'a'],
])('a copy of a model uses its own initial state: %s', ([, base, initial, f, output]) => {
  const copy = { ...base, initial: () => initial }
  expect(isLinearizable(copy, [f, undefined, output])).toBe(true)
  expect(isLinearizable(copy, [f, undefined, null])).toBe(false)
})

test('a model that was changed in place uses its own step', () => {
  const model = queueModel()
  model.step = () => impossible
  expect(isLinearizable(model, ['enqueue', 1], ['dequeue', undefined, 1])).toBe(false)
})

test('a copy may add operations that its original refuses or takes for reads', () => {
  const extend = (base, f, next) => ({
    ...base,
    step: (state, input, output) => (input.f === f ? next : base.step(state, input, output)),
  })
  for (const f of ['remove', 'delete', 'clear', 'reset']) {
    const removable = extend(registerModel(), f, null)
    const removal = [['write', 1], [f]]
    expect(isLinearizable(removable, ...removal, ['read', undefined, null])).toBe(true)
    expect(isLinearizable(removable, ...removal, ['read', undefined, 1])).toBe(false)
  }
  expect(isLinearizable(extend(queueModel(), 'peek', []), ['peek', null, 1])).toBe(true)
  expect(isLinearizable(extend(setModel(), 'lookup', []), ['lookup', 2])).toBe(true)
  expect(
    isLinearizable(
      extend(counterModel(), 'write', 0),
      ['add', 1],
      ['write', 0, true],
      ['read', undefined, 0],
    ),
  ).toBe(true)
})

test('a copy may inherit its members', () => {
  const model = Object.assign(Object.create(queueModel()), { step: () => impossible })
  expect(isLinearizable(model, ['enqueue', 1], ['dequeue', undefined, 1])).toBe(false)
})

test.for(subjects)(
  'a copy of $name with the same behaviour has the same verdicts',
  async (subject) => {
    const { model } = subject
    const copy = { ...model, step: (...step) => model.step(...step) }
    const check = (history, each) => checkLinearizability(history, each, { explain: false }).verdict
    await fc.assert(
      fc.property(
        histories(subject, { most: 7, lies: true }),
        (history) => check(history, copy) === check(history, model),
      ),
      { numRuns: cases(100) },
    )
  },
)

test('a copy that accepts the order of its original needs no search', () => {
  const base = queueModel()
  const values = Array.from({ length: 30 }, (_, index) => index)
  const history = [
    ...values.map((value) => ({
      process: `p${value}`,
      input: { f: 'enqueue', value },
      outcome: 'ok',
      invoked: value,
      returned: 30 + value,
    })),
    ...values.map((index) => ({
      process: 'c',
      input: { f: 'dequeue' },
      outcome: 'ok',
      output: 29 - index,
      invoked: 60 + 2 * index,
      returned: 61 + 2 * index,
    })),
  ]
  const copy = { ...base, step: (...step) => base.step(...step) }
  expect(checkLinearizability(history, copy, { budget: 1000 }).verdict).toBe('linearizable')
})

const register = registerModel()

test.for([
  ['passed on', (...step) => register.step(...step)],
  ['passed to a new model', (...step) => registerModel().step(...step)],
  [
    'checked and passed on',
    (value, input, output) =>
      input.f === 'put' && input.value < 0 ? impossible : register.step(value, input, output),
  ],
  ['copied and passed on', (value, input, output) => register.step(value, { ...input }, output)],
  [
    'taken for a read',
    (value, input, output) =>
      input.f === 'write' ? input.value : (output ?? value) === value ? value : impossible,
  ],
  [
    'skipped',
    (value, input, output) =>
      input.f !== 'write' && output === undefined ? value : register.step(value, input, output),
  ],
])('a copy still refuses an update that it does not implement: %s', ([, step]) => {
  for (const f of ['put', 'delete'])
    expect(() => isLinearizable({ ...register, step }, [f, 1])).toThrow('rename it')
})

test('a copy cannot clear all keys while it checks them separately', () => {
  const step = (value, input, output) =>
    input.f === 'clear' ? null : register.step(value, input, output)
  const history = [{ f: 'write', key: 'x', value: 1 }, { f: 'clear' }].map((input, index) => ({
    process: 'c',
    input,
    outcome: 'ok',
    invoked: 2 * index,
    returned: 2 * index + 1,
  }))
  for (const key of [register.key, ({ value }) => value ?? ''])
    expect(() => checkLinearizability(history, { ...register, step, key })).toThrow('missing')
})

test.for([
  ['register', registerModel(), 'remove'],
  ['set', setModel(), 'discard'],
  ['queue', queueModel(), 'peek'],
])('a copy refuses what it passes on to its original: %s', ([, base, f]) => {
  const copy = { ...base, step: (...step) => base.step(...step) }
  expect(() => isLinearizable(copy, [f])).toThrow('rename it')
})

test.for(['put', 'incr'])('a copy with a step of its own may implement %s', (name) => {
  const step = (value, { f }, output) =>
    f === 'put' || f === 'incr' ? 1 : output === value ? value : impossible
  const read = (value) =>
    isLinearizable({ ...register, step }, [name, 1], ['read', undefined, value])
  expect([read(1), read(null)]).toEqual([true, false])
})

test('a copy may look its operations up in a table', () => {
  const table = {
    incr: (sum) => sum + 1,
    read: (sum, output) => (output === sum ? sum : impossible),
  }
  const copy = { ...counterModel(), step: (sum, { f }, output) => table[f](sum, output) }
  const read = (sum) => isLinearizable(copy, ['incr'], ['read', undefined, sum])
  expect([read(1), read(0)]).toEqual([true, false])
})

test('a copy may rename an update', () => {
  const base = registerModel()
  const step = (state, input, output) =>
    base.step(state, input.f === 'put' ? { ...input, f: 'write' } : input, output)
  const read = (value) => isLinearizable({ ...base, step }, ['put', 1], ['read', undefined, value])
  expect([read(1), read(null)]).toEqual([true, false])
})

test('an operation that a copy adds to a set sees all elements', () => {
  const base = setModel()
  const step = (elements, input, output) =>
    input.f !== 'size'
      ? base.step(elements, input, output)
      : output === elements.length
        ? elements
        : impossible
  expect(
    [0, 1].map((size) =>
      isLinearizable({ ...base, step }, ['add', 'a'], ['size', undefined, size]),
    ),
  ).toEqual([false, true])
})

test.for([
  ['delete', null],
  ['double', 2],
])(
  'a step of its own may implement %s, which leaves the initial state as it is',
  ([name, result]) => {
    const updates = {
      write: (_, value) => value,
      delete: () => null,
      double: (held) => held && 2 * held,
    }
    const step = (held, { f, value }, output) => {
      if (f in updates) return updates[f](held, value)
      return output === undefined || output === held ? held : impossible
    }
    const read = (value) =>
      isLinearizable({ ...register, step }, ['write', 1], [name, 1], ['read', undefined, value])
    expect([read(result), read(1)]).toEqual([true, false])
  },
)

test('accepts a new operation that has an effect only after several updates', () => {
  const step = (items, { f, value }) => {
    if (f === 'enqueue') return [...items, value]
    return f === 'trim' && items.length > value ? items.slice(1) : items
  }
  const copy = { ...queueModel(), step }
  expect(isLinearizable(copy, ['trim', 3])).toBe(true)
  expect(() => isLinearizable(copy, ['trin', 3])).toThrow('override isObservation')
})
