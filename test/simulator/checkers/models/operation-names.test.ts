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

const check = (model, ...inputs) =>
  checkLinearizability(
    inputs.map(({ output, ...input }, index) => ({
      output,
      process: 'c',
      input,
      outcome: 'ok',
      invoked: 2 * index,
      returned: 2 * index + 1,
    })),
    model(),
  ).verdict

it.for([
  ['register get', registerModel, 'write', 'get'],
  ['key-value get', keyValueModel, 'append', 'get'],
  ['cas register get', casRegisterModel, 'write', 'get'],
  ['set read', setModel, 'add', 'read'],
  ['counter get', counterModel, 'add', 'get'],
  ['queue pop', queueModel, 'enqueue', 'pop'],
  ['queue poll', queueModel, 'enqueue', 'poll'],
  ['register lookup', registerModel, 'write', 'lookup'],
])('another name hides no lost update: %s', ([, model, update, read]) => {
  expect(check(model, { f: read }, { f: update, value: 1 })).toBe('linearizable')
  expect(check(model, { f: update, value: 1 }, { f: read })).toBe('not-linearizable')
  expect(() => check(model, { f: 'put', value: 1 }, { f: read })).toThrow(update)
})

it.for([
  ['val for value', registerModel, { f: 'write', val: 1 }, { f: 'read' }, 'named value'],
  [
    'mixed keys of a register',
    registerModel,
    { f: 'write', key: 1, value: 1 },
    { f: 'read', key: '1' },
    'a string elsewhere',
  ],
  [
    'mixed keys of a queue',
    queueModel,
    { f: 'enqueue', key: '1', value: 1 },
    { f: 'dequeue', key: 1 },
    'a string elsewhere',
  ],
  [
    'a read without a key',
    registerModel,
    { f: 'write', key: 'x', value: 1 },
    { f: 'read' },
    'missing',
  ],
  [
    'a write without a key',
    registerModel,
    { f: 'write', value: 1 },
    { f: 'read', key: 'x' },
    'missing',
  ],
  [
    'mixed keys of a counter',
    counterModel,
    { f: 'add', key: 1, value: 1 },
    { f: 'read', key: '1' },
    'a number elsewhere',
  ],
  ['increment', counterModel, { f: 'increment' }, { f: 'read' }, 'rename it'],
  ['set', registerModel, { f: 'read' }, { f: 'set', value: 1, output: null }, 'rename it'],
  ['a string to add', counterModel, { f: 'add', value: '1' }, { f: 'read' }, 'the value of an add'],
])('a misrecorded operation is refused: %s', ([, model, update, read, message]) => {
  expect(() => check(model, update, read)).toThrow(message)
})

it("1 and '1' are the key of one set", () => {
  const add = { f: 'add', key: 1, value: 'a' }
  expect(check(setModel, add, { f: 'read', key: '1', output: [] })).toBe('not-linearizable')
  expect(check(setModel, add, { f: 'read', key: '1', output: ['a'] })).toBe('linearizable')
})

it("a model's own key may be empty", () => {
  const model = () => ({ ...registerModel(), key: ({ path }) => path })
  expect(check(model, { f: 'write', path: 'a', value: 1 }, { f: 'read', path: '' })).toBe(
    'linearizable',
  )
})

it('refuses a removal from a register, but reads a queue by it', () => {
  for (const f of ['remove', 'unset', 'erase', 'evict'])
    expect(() => check(registerModel, { f, key: 'x' })).toThrow('rename it')
  expect(check(queueModel, { f: 'enqueue', value: 1 }, { f: 'remove', output: 1 })).toBe(
    'linearizable',
  )
})

it('reads a set as a Set', () => {
  const read = (...elements) =>
    check(setModel, { f: 'add', value: 1 }, { f: 'read', output: new Set(elements) })
  expect([read(1), read(), read(1, 2)]).toEqual([
    'linearizable',
    'not-linearizable',
    'not-linearizable',
  ])
})

it('lets a lock refuse a release by another owner, and stay held', () => {
  const held = [
    { f: 'acquire', owner: 'a' },
    { f: 'release', owner: 'b', output: false },
  ]
  expect(check(mutexModel, ...held)).toBe('linearizable')
  expect(check(mutexModel, ...held, { f: 'acquire', owner: 'b' })).toBe('not-linearizable')
})

it('refuses a read that it would take for another, unless a copy implements it', () => {
  const peek = [
    { f: 'enqueue', value: 1 },
    { f: 'peek', output: 1 },
  ]
  expect(() => check(queueModel, ...peek)).toThrow('rename it')
  expect(() => check(setModel, { f: 'add', value: 1 }, { f: 'get' })).toThrow('rename it')
  const base = queueModel()
  const step = (queued, input, output) =>
    input.f === 'peek' ? queued : base.step(queued, input, output)
  expect(check(() => ({ ...base, step }), ...peek, { f: 'dequeue', output: 1 })).toBe(
    'linearizable',
  )
})

it('takes unlock for a release', () => {
  expect(check(mutexModel, { f: 'lock' }, { f: 'unlock' }, { f: 'lock' })).toBe('linearizable')
  expect(check(mutexModel, { f: 'lock' }, { f: 'lock' })).toBe('not-linearizable')
})

it('finds a lost element by a test under another name that returns null', () => {
  const has = (output) => check(setModel, { f: 'add', value: 1 }, { f: 'has', value: 1, output })
  expect([has(true), has(null)]).toEqual(['linearizable', 'not-linearizable'])
})

it.for([
  ['get', setModel, 'add', { f: 'get', value: null, output: null }],
  ['members', setModel, 'add', { f: 'members', output: null }],
  ['discard', setModel, 'add', { f: 'discard', value: 1, output: null }],
  ['front', queueModel, 'enqueue', { f: 'front', output: 1 }],
  ['size', queueModel, 'enqueue', { f: 'size', output: 1 }],
])('refuses an operation that it would take for another: %s', ([, model, update, operation]) => {
  expect(() => check(model, { f: update, value: 1 }, operation)).toThrow('rename it')
})

it('takes a hole in a list for a missing element', () => {
  const appends = ['a', 'b'].map((value) => ({ f: 'append', value }))
  const read = (output) =>
    check(keyValueModel, ...appends, { f: 'read', output: ['a', 'b'] }, { f: 'read', output })
  expect([read(['a', 'b']), read(new Array(2))]).toEqual(['linearizable', 'not-linearizable'])
  expect(read({ 0: 'a', 1: 'b', length: 2 })).toBe('not-linearizable')
})

it('checks a dequeue under another name when values repeat', () => {
  const enqueues = [1, 1, 2].map((value) => ({ f: 'enqueue', value }))
  const pop = (...outputs) =>
    check(queueModel, ...enqueues, ...outputs.map((output) => ({ f: 'pop', output })))
  expect([pop(1, 1, 2), pop(2)]).toEqual(['linearizable', 'not-linearizable'])
})

it('reads appended values under another name', () => {
  const get = (output) => check(keyValueModel, { f: 'append', value: 1 }, { f: 'get', output })
  expect([get([1]), get([2])]).toEqual(['linearizable', 'not-linearizable'])
})

it('takes a number and its string for one register of a transaction', () => {
  const read = (value) =>
    check(
      multiRegisterModel,
      { f: 'txn', value: [['w', 1, 5]] },
      { f: 'txn', value: [['r', '1', null]], output: [['r', '1', value]] },
    )
  expect([read(5), read(null)]).toEqual(['linearizable', 'not-linearizable'])
})

const transaction = (f, key, value) => ({
  f: 'txn',
  value: [[f, key, value]],
  output: [[f, key, value]],
})

it.for([
  ['register', registerModel, (key) => ({ f: 'write', key, value: 1 }), { f: 'read', output: 1 }],
  [
    'cas register',
    casRegisterModel,
    (key) => ({ f: 'write', key, value: 1 }),
    { f: 'read', output: 1 },
  ],
  [
    'key-value',
    keyValueModel,
    (key) => ({ f: 'append', key, value: 1 }),
    { f: 'read', output: [1] },
  ],
  ['counter', counterModel, (key) => ({ f: 'add', key, value: 1 }), { f: 'read', output: 1 }],
  ['queue', queueModel, (key) => ({ f: 'enqueue', key, value: 1 }), { f: 'dequeue', output: 1 }],
  ['mutex', mutexModel, (key) => ({ f: 'acquire', key }), { f: 'acquire', output: false }],
  ['multi-register', multiRegisterModel, (key) => transaction('w', key, 1), null],
])('compares composite keys by their contents: %s', ([, model, update, observation]) => {
  const observe = (key) => (observation ? { ...observation, key } : transaction('r', key, 1))
  for (const createKey of [(id) => ['users', id], (id) => ({ id }), BigInt]) {
    expect(check(model, update(createKey(1)), observe(createKey(1)))).toBe('linearizable')
    expect(check(model, update(createKey(1)), observe(createKey(2)))).toBe('not-linearizable')
  }
})

it("accepts a register named 'NaN' in a transaction", () => {
  const steps = [transaction('w', 'NaN', 1), transaction('r', 'NaN', 1)]
  expect(check(multiRegisterModel, ...steps)).toBe('linearizable')
})

it.for([
  ['register', registerModel, 'write', 1],
  ['cas register', casRegisterModel, 'write', 1],
  ['key-value', keyValueModel, 'append', [1]],
  ['counter', counterModel, 'add', 1],
])('a name that returns a value elsewhere is a read of a %s', ([, model, f, output]) => {
  const found = [
    { f, value: 1 },
    { f: 'retrieve', output },
  ]
  expect(check(model, ...found, { f: 'retrieve' })).toBe('not-linearizable')
  expect(check(model, { f: 'retrieve' }, ...found, { f: 'flush' })).toBe('linearizable')
})
