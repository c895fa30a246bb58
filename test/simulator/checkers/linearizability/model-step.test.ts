import { checkLinearizability, impossible, registerModel } from 'lightcone'
import { expect, it } from 'vitest'
import { listEmitted } from '../../kernel/emitted-diagnostics.ts'

/** Checks a write of 1, and then one more operation. */
function check(model, f, output) {
  const history = [
    { process: 'c', input: { f: 'write', value: 1 }, outcome: 'ok', invoked: 0, returned: 1 },
    { process: 'c', input: { f }, output, outcome: 'ok', invoked: 2, returned: 3 },
  ]
  return checkLinearizability(history, model).verdict
}

const createRegister = (initial, rejection) => ({
  name: 'register',
  initial: () => initial,
  step(state, { f, value }, output) {
    if (f !== 'read') return value
    return output === state ? state : rejection
  },
})

it.for([
  ['starts with a number', createRegister(0)],
  ['starts with null', createRegister(null)],
  ['copies a built-in model', { ...registerModel(), step: createRegister().step }],
])('a model that %s may not return nothing for a wrong read', ([, model]) => {
  expect(check(model, 'read', 1)).toBe('linearizable')
  expect(() => check(model, 'read', 99)).toThrow(expect.objectContaining({ code: 'invalid-value' }))
})

it('a result that may be the state after a deletion gets a warning', () => {
  const keys = ['checker-assumption:register/undefined-state']
  expect(listEmitted(() => check(createRegister(undefined), 'read', 99))).toEqual(keys)
  expect(listEmitted(() => check(createRegister(0, impossible), 'delete'))).toEqual(keys)
})

it('a deletion may restore an undefined initial state', () => {
  const model = createRegister(undefined, impossible)
  expect(listEmitted(() => expect(check(model, 'delete')).toBe('linearizable'))).toEqual([])
})

const refusal = expect.objectContaining({ code: 'invalid-value' })

it.for([[false], [null], [Symbol('impossible')], [new Error('wrong')], [[false, 1]]])(
  'a model may not return %s for a wrong read',
  ([rejection]) => {
    expect(check(createRegister(null, rejection), 'read', 1)).toBe('linearizable')
    const rejecting = {
      ...createRegister(null),
      step: (state, input, output) =>
        createRegister(null, rejection).step(state, input, output ?? state),
    }
    expect(() => check(rejecting, 'read', 99)).toThrow(refusal)
    expect(check(createRegister(null, impossible), 'read', 99)).toBe('not-linearizable')
  },
)

it('a model may not return true for a right read', () => {
  const step = (state, { f, value }, output) => (f === 'read' ? output === state : value)
  expect(() => check({ ...createRegister(0), step }, 'read', 1)).toThrow(refusal)
})

it('false is no rejection even if it is the output', () => {
  const step = (state, { f, value }, output) =>
    f === 'read' ? (output ?? state) === state && state : value
  expect(() => check({ ...createRegister(0), step }, 'read', false)).toThrow(refusal)
})

it.for([
  ['false, if it is the initial state', false, { f: 'reset' }, false],
  ['false, if it is written', null, { f: 'reset', value: false }, false],
  ['null, after a deletion', 0, { f: 'reset' }, null],
  ['a list of two booleans', [], { f: 'reset' }, [true, false]],
])('a state may be %s', ([, initial, input, next]) => {
  const model = {
    ...createRegister(initial),
    step: (_state, { f, value }) => (f === 'reset' ? next : value),
  }
  const history = [{ f: 'write', value: 1 }, input].map((input, index) => ({
    ...{ process: 'c', input, output: 'done', outcome: 'ok' },
    ...{ invoked: 2 * index, returned: 2 * index + 1 },
  }))
  expect(checkLinearizability(history, model).verdict).toBe('linearizable')
})
