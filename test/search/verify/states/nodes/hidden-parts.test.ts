import {
  always,
  cluster,
  defineNode,
  defineProgram,
  each,
  ms,
  scenario,
  seconds,
  simulate,
  verify,
} from 'lightcone'
import { describe, expect, test } from 'vitest'

const tag = Symbol('tag')

function throws(action) {
  try {
    action()
    return false
  } catch {
    return true
  }
}

const extend = (create, key) => [
  create,
  (x) => {
    x[key] = 1
  },
  (x) => x[key] === 1,
]
const overlap = (create, createView) => [
  () => ({ bytes: create(), view: null }),
  (x) => {
    x.view = createView(x.bytes)
  },
  (x) => {
    x.bytes[2] = 9
    return (x.view instanceof DataView ? x.view.getUint8(0) : x.view[0]) === 9
  },
]

/** A value, a step that gives it a hidden part, and a later step that observes that part. */
const parts = {
  'a seal': [() => ({ a: 1 }), Object.seal, (x) => throws(() => delete x.a)],
  'an array that cannot grow': [
    () => [1],
    Object.preventExtensions,
    (x) => throws(() => x.push(2)),
  ],
  'a read-only field': [
    () => ({ a: 1 }),
    (x) => Object.defineProperty(x, 'a', { writable: false }),
    (x) => throws(() => (x.a = 2)),
  ],
  'log.owner': extend(() => [1], 'owner'),
  'log[-1]': extend(() => [1], -1),
  'a symbol key of an array': extend(() => [1], tag),
  'a field of a Map': extend(() => new Map([[1, 1]]), 'version'),
  'a numeric field of a Set': extend(() => new Set([1]), 0),
  'a field of a Date': extend(() => new Date(0), 'zone'),
  'a field of a typed array': extend(() => new Uint8Array(2), 'used'),
  'a field that aliases an element': [
    () => [{ n: 0 }],
    (x) => {
      x.last = x[0]
    },
    (x) => ++x[0].n === x.last?.n,
  ],
  'the groups of a match': [
    () => ({}),
    (x) => {
      x.match = /(?<id>\d)/.exec('1')
    },
    (x) => x.match.groups?.id === '1',
  ],
  'a getter': [
    () => ({}),
    (x) => {
      x.list = {
        items: [],
        get size() {
          return this.items.length
        },
      }
    },
    ({ list }) => list.items.push(1) === list.size,
  ],
  'a non-enumerable field': [
    () => ({}),
    (x) => {
      x.entry = Object.defineProperty({}, 'id', { value: 1 })
    },
    (x) => x.entry.id === 1,
  ],
  'a DataView of an array': overlap(
    () => new Uint8Array(4),
    (bytes) => new DataView(bytes.buffer, 2),
  ),
  'a part of a Buffer': overlap(
    () => Buffer.from('abcd'),
    (bytes) => bytes.subarray(2),
  ),
}

const createScenario = (node, options = {}, count = 1) =>
  scenario({
    title: 'Hidden parts',
    nodes: cluster(count, node()),
    until: seconds(1),
    verify: { timeouts: 2, ...options },
    holds: [
      always(
        'unseen',
        node,
        each(({ isSeen }) => !isSeen),
      ),
    ],
  })

const createNode = ([create, hide, observe], isExpected = false) =>
  defineNode('node', {
    initial: () => ({ value: create(), isSeen: false }),
    boot: (_state, ctx) => ctx.after(ms(1), 'hide'),
    on: {},
    timeout: {
      hide(state, ctx) {
        hide(state.value)
        ctx.after(ms(1), 'observe')
      },
      observe(state) {
        state.isSeen = observe(state.value) !== isExpected
      },
    },
  })

describe.for(Object.entries(parts))('verify keeps %s between steps', ([, part]) => {
  test('and finds the violation that a run has', () => {
    const broken = createScenario(createNode(part))
    expect(simulate(broken, { seed: 1 }).verdict).toBe('violated')
    expect(verify(broken).verdicts).toEqual({ unseen: 'violated' })
  })

  test('and verifies code that relies on it', () => {
    expect(verify(createScenario(createNode(part, true))).verdict).toBe('verified')
  })
})

test.for(['breadth', 'depth'])('%s: states that differ only in a field stay apart', (order) => {
  for (const last of ['n2', 'n3']) {
    const node = defineNode('node', {
      initial: () => ({ log: [0], isSeen: false }),
      boot: (_state, ctx) => {
        if (ctx.self !== 'n1') ctx.send('n1', { type: 'claim' })
      },
      on: {
        claim(state, _message, ctx) {
          state.log.owner = ctx.from
          if (state.log[0]++ === 1) ctx.after(ms(1), 'observe')
        },
      },
      timeout: {
        observe: (state) => {
          state.isSeen = state.log.owner === last
        },
      },
    })
    expect(verify(createScenario(node, {}, 3), { order }).verdict).toBe('violated')
  }
})

test('a message keeps its fields, also for a generator', () => {
  const node = defineProgram('node', {
    initial: () => ({ isSeen: false }),
    *run(state, ctx) {
      ctx.broadcast({ type: 'log', log: Object.assign([1], { owner: ctx.self }) })
      const { message } = yield* ctx.receive()
      state.isSeen = message.log.owner !== undefined
    },
  })
  expect(verify(createScenario(node, {}, 2)).verdict).toBe('violated')
})

test('a symmetric model with a hidden part is verified, not refused', () => {
  const node = createNode(parts['log.owner'], true)
  expect(verify(createScenario(node, { timeouts: 4, symmetry: [['n1', 'n2']] }, 2))).toMatchObject({
    verdict: 'verified',
    repeated: expect.stringContaining('log.owner'),
  })
})

test('frozen objects and whole buffers need no second search', () => {
  const create = () => [
    Buffer.alloc(1),
    new Uint8Array(1),
    Object.freeze([Object.freeze({ a: 1 })]),
  ]
  const verification = verify(createScenario(createNode([create, () => {}, () => false])))
  expect(verification.verdict).toBe('verified')
  expect(verification.repeated).toBeUndefined()
})

test("a view's position in Node's pool of buffers does not distinguish states", () => {
  const node = defineNode('reader', {
    initial: () => ({ frame: null, header: null }),
    boot: (_state, ctx) => ctx.broadcast({ type: 'frame' }),
    on: {
      frame(state) {
        state.frame = Buffer.from('abc')
        state.header = state.frame.subarray(0, 1)
      },
    },
  })
  const result = verify(
    scenario({
      title: 'pooled buffers',
      nodes: cluster(2, node()),
      until: seconds(1),
      verify: { network: 'set', states: 100 },
      holds: [
        always(
          'the header has one byte',
          node,
          each(({ header }) => header === null || header.length === 1),
        ),
      ],
    }),
  )
  expect(result).toMatchObject({ verdict: 'verified', states: 4 })
})

test.for([
  ['a subarray', () => new Uint8Array([99, 7]).subarray(1)],
  ['a DataView', () => new DataView(new Uint8Array([99, 7]).buffer, 1)],
  ['a pooled Buffer', () => Buffer.from([99, 7]).subarray(1)],
])('a receiver that forgets the byteOffset of %s reads other bytes', ([, createBody]) => {
  const createFrames = (getOffset) => {
    const node = defineNode('node', {
      initial: () => ({ term: 7 }),
      boot: (_state, ctx) => ctx.broadcast({ type: 'frame', body: createBody() }),
      on: {
        frame(state, { body }) {
          state.term = new DataView(body.buffer).getUint8(getOffset(body))
        },
      },
    })
    const holds = [
      always(
        'the term is 7',
        node,
        each(({ term }) => term === 7),
      ),
    ]
    return scenario({
      title: 'Frames',
      nodes: cluster(2, node()),
      until: seconds(1),
      verify: {},
      holds,
    })
  }
  expect(verify(createFrames(() => 0)).verdict).toBe('violated')
  expect(verify(createFrames(({ byteOffset }) => byteOffset)).verdict).toBe('verified')
})

test.for([
  ['a Buffer from the pool', () => Buffer.from('a')],
  ['a seal', () => Object.seal({ a: 1 })],
])('a module variable is refused beside %s', ([, create]) => {
  let hasVoted = false
  const vote = (value) => {
    value.isFirst = !hasVoted
    hasVoted = true
  }
  const node = createNode([() => ({ part: create() }), vote, () => false])
  expect(() => verify(createScenario(node))).toThrow('module variable')
})

describe('a getter', () => {
  const createCounter = (createView, options = {}) => {
    const node = defineNode('node', {
      initial: () => ({ count: 0, view: null, isSeen: false }),
      boot(state, ctx) {
        state.view = createView(state, ctx.options)
        ctx.after(ms(1), 'count')
      },
      timeout: {
        count(state) {
          state.count++
          state.isSeen = state.view.count > 0
        },
      },
    })
    return { ...createScenario(node), nodes: { n1: node(options) } }
  }

  test('is refused if it reads only what it has captured', () => {
    const broken = createCounter((state) => ({
      get count() {
        return state.count
      },
    }))
    expect(simulate(broken, { seed: 1 }).verdict).toBe('violated')
    expect(() => verify(broken)).toThrow("the getter 'count'")
  })

  test('is accepted in the options', () => {
    const limits = {
      get count() {
        return 0
      },
    }
    const correct = createCounter((_state, options) => options.limits, { limits })
    expect(verify(correct).verdict).toBe('verified')
  })
})
