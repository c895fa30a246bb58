import {
  casRegisterModel,
  checkLinearizability,
  impossible,
  keyValueModel,
  queueModel,
  registerModel,
  setModel,
} from 'lightcone'
import { expect, test } from 'vitest'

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
  [registerModel(), 'write', ['read', undefined, 'a']],
  [casRegisterModel(), 'write', ['read', undefined, 'a']],
  [keyValueModel(), 'append', ['read', undefined, ['a']]],
  [queueModel(), 'enqueue', ['dequeue', undefined, 'a']],
  [setModel(), 'add', ['read', undefined, ['a']]],
])('a copy of a model uses its own step (%#)', ([base, update, read]) => {
  const step = (state, input, output) =>
    input.f === update && output === null ? impossible : base.step(state, input, output)
  const history = (output) => [[update, 'a', output], read]
  expect(isLinearizable(base, ...history(null))).toBe(true)
  expect(isLinearizable({ ...base, step }, ...history(null))).toBe(false)
  expect(isLinearizable({ ...base, step }, ...history(true))).toBe(true)
})

test.for([
  [registerModel(), 'a', 'read', 'a'],
  [keyValueModel(), ['a'], 'read', ['a']],
  [queueModel(), ['a'], 'dequeue', 'a'],
])('a copy of a model uses its own initial state (%#)', ([base, initial, f, output]) => {
  const copy = { ...base, initial: () => initial }
  expect(isLinearizable(copy, [f, undefined, output])).toBe(true)
  expect(isLinearizable(copy, [f, undefined, null])).toBe(false)
})

test('a model that was changed in place uses its own step', () => {
  const model = queueModel()
  model.step = () => impossible
  expect(isLinearizable(model, ['enqueue', 1], ['dequeue', undefined, 1])).toBe(false)
})
