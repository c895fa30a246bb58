import { inspect } from 'node:util'
import {
  always,
  alwaysStep,
  alwaysWithMemory,
  cluster,
  defineNode,
  eventually,
  ms,
  scenario,
  seconds,
  simulate,
  uniform,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { describeLayout } from '../../../../src/search/verify/audit/layouts.ts'
import { createShardedSearch } from '../../../../src/search/verify/verify.ts'
import { Shards } from '../shards/in-process.ts'

const createScenario = (parts) =>
  scenario({
    title: 'A world',
    network: { latency: uniform(ms(1), ms(10)) },
    until: seconds(1),
    verify: {},
    ...parts,
  })

/** Sends one message at boot. */
const sender = (to, message, kind = 'sender') =>
  defineNode(kind, { initial: () => ({}), boot: (_state, ctx) => ctx.send(to, message) })()

/** Both modes find the violation, and the counterexample replays. */
function expectViolated(subject, options = {}) {
  const seeds = Array.from({ length: 30 }, (_, seed) => seed + 1)
  expect(seeds.some((seed) => simulate(subject, { seed }).verdict === 'violated')).toBe(true)
  const verification = verify(subject, options)
  expect(verification).toMatchObject({ verdict: 'violated', violations: [{ replays: true }] })
  return verification
}

/**
 * Collects a key from each sender in the order of arrival, and then calls `close` in a later step.
 */
const collector = (count, close = () => {}, add = (state, from) => (state.seen[from] = true)) =>
  defineNode('collector', {
    initial: () => ({ seen: {}, count: 0, result: null }),
    on: {
      offer(state, _message, ctx) {
        add(state, ctx.from)
        if (++state.count === count) ctx.send(ctx.self, { type: 'close' })
      },
      close,
    },
  })

const offers = (count) => cluster(count, sender('collector', { type: 'offer' }))

/** Searches to a depth, and goes on from a checkpoint. */
function resume(subject, depth, savedFields = {}, options = {}) {
  const follow = ({ shard }, course) => {
    let next = course.next()
    while (!next.done) next = course.next([shard.execute(next.value[0])])
    return next.value
  }
  const before = createShardedSearch(subject, { bounds: { depth } })
  before.shard.begin()
  follow(before, before.levels.rounds())
  const parts = [follow(before, before.levels.snapshot())]
  const saved = structuredClone({ parts, levels: before.levels.save() })
  const after = createShardedSearch(subject, options)
  after.levels.restore({ ...saved.levels, ...savedFields }, saved.parts)
  follow(after, after.levels.rounds())
  return after.conclude()
}

describe('a search in which the order of keys matters', () => {
  const firstKeys = {
    'Object.keys': (record) => Object.keys(record)[0],
    'for-in': (record) => {
      for (const key in record) return key
    },
    'JSON.stringify': (record) => JSON.stringify(record).slice(2, 4),
    'a spread': (record) => Object.keys({ ...record })[0],
    structuredClone: (record) => Object.keys(structuredClone(record))[0],
    'util.inspect': (record) => inspect(record).slice(2, 4),
  }

  describe.each(['n1', 'n2'])('finds that %s can come first', (first) => {
    it.each(Object.entries(firstKeys))('where a handler uses %s', (_how, firstKey) => {
      const kind = collector(2, (state) => (state.result = firstKey(state.seen)))
      const holds = [always('not first', kind, ([{ result }]) => result !== first)]
      expectViolated(createScenario({ nodes: { ...offers(2), collector: kind() }, holds }))
    })

    it.each(['breadth', 'depth', 'deepening'])('in the order %s', (order) => {
      const kind = collector(2, (state) => (state.result = Object.keys(state.seen)[0]))
      const holds = [always('not first', kind, ([{ result }]) => result !== first)]
      expectViolated(createScenario({ nodes: { ...offers(2), collector: kind() }, holds }), {
        order,
      })
    })

    const isFine = ({ seen, count }) => count < 2 || Object.keys(seen)[0] !== first
    it.each([
      ['always', (kind) => always('not first', kind, ([state]) => isFine(state))],
      ['alwaysStep', (kind) => alwaysStep('not first', kind, isFine, (before) => before)],
      [
        'alwaysWithMemory',
        (kind) =>
          alwaysWithMemory(
            'not first',
            kind,
            () => ({}),
            (_memory, state) => isFine(state),
          ),
      ],
    ])('where only a property made by %s reads the order', (_name, property) => {
      const kind = collector(2)
      expectViolated(
        createScenario({ nodes: { ...offers(2), collector: kind() }, holds: [property(kind)] }),
      )
    })

    it('where the order travels in a message', () => {
      const kind = collector(2, (state, _message, ctx) => {
        ctx.send('judge', { type: 'list', seen: { ...state.seen } })
        state.seen = {}
      })
      const judge = defineNode('judge', {
        initial: () => ({ result: null }),
        on: { list: (state, { seen }) => (state.result = Object.keys(seen)[0]) },
      })
      const holds = [always('not first', judge, ([{ result }]) => result !== first)]
      expectViolated(
        createScenario({ nodes: { ...offers(2), collector: kind(), judge: judge() }, holds }),
      )
    })

    it.each([
      ['itself', (seen) => seen, (content) => content],
      ['in an array', (seen) => [seen], ([seen]) => seen],
      ['in a Map', (seen) => new Map([[1, seen]]), (map) => map.get(1)],
      ['in a Set', (seen) => new Set([seen]), ([seen]) => seen],
    ])(
      'where the sender passes on the record %s without listing its keys',
      (_how, pack, unpack) => {
        const kind = collector(2, (state, _message, ctx) => {
          ctx.send('judge', { type: 'list', content: pack(state.seen) })
          state.seen = {}
        })
        const judge = defineNode('judge', {
          initial: () => ({ result: null }),
          on: { list: (state, { content }) => (state.result = Object.keys(unpack(content))[0]) },
        })
        const holds = [always('not first', judge, ([{ result }]) => result !== first)]
        expectViolated(
          createScenario({ nodes: { ...offers(2), collector: kind(), judge: judge() }, holds }),
        )
      },
    )

    it('where only a guard reads the order in a message', () => {
      const kind = collector(2, (state, _message, ctx) => {
        ctx.send('judge', { type: 'list', seen: state.seen })
        state.seen = {}
      })
      const judge = defineNode('judge', {
        initial: () => ({ got: 0 }),
        on: { list: (state) => state.got++ },
      })
      const holds = [always('nothing admitted', judge, ([{ got }]) => got === 0)]
      const receives = { judge: (_state, { seen }) => Object.keys(seen)[0] === first }
      const nodes = { ...offers(2), collector: kind(), judge: judge() }
      expect(verify(createScenario({ nodes, holds, verify: { receives } })).verdict).toBe(
        'violated',
      )
    })

    it.each([2, 3])(
      'where the layouts are seen before a checkpoint at depth %i, and matter after it',
      (depth) => {
        const kind = collector(depth, (state) => (state.result = Object.keys(state.seen).join()))
        const ids = Object.keys(offers(depth))
        const order = (first === 'n1' ? ids : ids.toReversed()).join()
        const holds = [always('not that order', kind, ([{ result }]) => result !== order)]
        const subject = createScenario({ nodes: { ...offers(depth), collector: kind() }, holds })
        expect(resume(subject, depth)).toMatchObject({
          verdict: 'violated',
          violations: [{ replays: true }],
        })
      },
    )
  })

  it.each([0, 2, 4])(
    'finds any key at position %i when there are too many orders to keep them all',
    { tags: 'slow' },
    (position) => {
      const kind = collector(5, (state) => (state.result = Object.keys(state.seen)[position]))
      for (const key of ['n1', 'n5']) {
        const holds = [always('not there', kind, ([{ result }]) => result !== key)]
        expect(
          verify(createScenario({ nodes: { ...offers(5), collector: kind() }, holds })).verdict,
        ).toBe('violated')
      }
    },
  )

  it.each(['n4,n3,n2,n1', 'n3,n1,n4,n2'])(
    'finds %s if only one of two threads lists keys',
    (order) => {
      const kind = collector(4, (state) => (state.result = Object.keys(state.seen).join()))
      const holds = [always('not that order', kind, ([{ result }]) => result !== order)]
      const shards = new Shards(
        2,
        createScenario({ nodes: { ...offers(4), collector: kind() }, holds }),
        {},
        {},
        [],
      )
      shards.levels.statesPerRound = 1
      shards.run(shards.levels.rounds())
      expect(shards.conclude().verdict).toBe('violated')
    },
  )

  it.each(['n2,n4,n1,n5,n3', 'n4,n5,n2,n3,n1'])('finds the one order %s among 120', (order) => {
    const kind = collector(5, (state) => (state.result = Object.keys(state.seen).join()))
    const holds = [always('another order', kind, ([{ result }]) => result !== order)]
    expect(
      verify(createScenario({ nodes: { ...offers(5), collector: kind() }, holds })),
    ).toMatchObject({
      verdict: 'violated',
      violations: [{ replays: true }],
    })
  })

  const unordered = (
    count,
    close = (state) => (state.result = Object.keys(state.seen).length),
    bounds = {},
  ) => {
    const kind = collector(count, close)
    const holds = [always('few', kind, ([state]) => state.count <= count)]
    return verify(createScenario({ nodes: { ...offers(count), collector: kind() }, holds }), {
      bounds,
    })
  }

  it('keeps the counts of the first search if a second one with all orders agrees', () => {
    const verification = unordered(5)
    expect(verification).toMatchObject({ verdict: 'verified', states: 33 })
  })

  it('needs no second search for orders that no code reads', () => {
    expect(unordered(7, () => {}, { states: 200 }).verdict).toBe('verified')
  })

  it('searches without merging for as long as it takes', { tags: 'slow' }, () => {
    const kind = collector(
      7,
      (state) => (state.result = Object.keys(state.seen).slice(0, 3).join()),
    )
    const holds = [always('another order', kind, ([{ result }]) => result !== 'n5,n2,n7')]
    expect(
      verify(createScenario({ nodes: { ...offers(7), collector: kind() }, holds })).verdict,
    ).toBe('violated')
  })

  it('is undecided if the search without merging exhausts a bound', () => {
    expect(unordered(5, undefined, { states: 100 })).toMatchObject({
      verdict: 'undecided',
      verdicts: { few: 'undecided' },
      exhausted: 'states',
      repeated: expect.stringContaining('order of keys'),
    })
  })

  it.each(['n1', 'n2'])('finds that %s can come first in the memory of a property', (first) => {
    const kind = defineNode('ticker', {
      initial: () => ({ ticks: 0 }),
      boot: (_state, ctx) => ctx.after([1, ms(9)], 'tick'),
      timeout: { tick: (state, ctx) => ++state.ticks < 2 && ctx.after(ms(20), 'tick') },
    })
    const observe = (seen, { ticks }, { id }) => {
      if (ticks > 0) seen[id] = ticks
      return seen.n1 !== 2 || seen.n2 !== 2 || Object.keys(seen)[0] !== first
    }
    const holds = [alwaysWithMemory('not first', kind, () => ({}), observe)]
    const subject = createScenario({ nodes: cluster(2, kind()), holds })
    expectViolated(subject)
    const shards = new Shards(2, subject, {}, {}, [])
    shards.levels.statesPerRound = 1
    shards.run(shards.levels.rounds())
    expect(shards.conclude().verdict).toBe('violated')
  })

  it.each([
    { isAudited: true, verdict: 'verified' },
    { isAudited: undefined, verdict: 'undecided' },
  ])('repeats a resumed search only if its checkpoint was not audited: %o', (expected) => {
    const kind = collector(4, undefined, () => {})
    const holds = [always('few', kind, ([{ count }]) => count <= 4)]
    const subject = createScenario({ nodes: { ...offers(4), collector: kind() }, holds })
    // Only a repeated search polls `stop`.
    const { verdict } = resume(
      subject,
      2,
      { isAudited: expected.isAudited },
      { stop: () => 'time' },
    )
    expect(verdict).toBe(expected.verdict)
  })

  it.each([2, 3])('finds it, and merges what may be merged, in %i threads', (count) => {
    const search = (pick) => {
      const kind = collector(4, (state) => (state.result = pick(Object.keys(state.seen))))
      const holds = [always('not n4', kind, ([{ result }]) => result !== 'n4')]
      const subject = createScenario({ nodes: { ...offers(4), collector: kind() }, holds })
      const shards = new Shards(count, subject, {}, {}, [])
      shards.levels.statesPerRound = 1
      shards.run(shards.levels.rounds())
      expect(shards.sizes.filter((size) => size > 0).length).toBeGreaterThan(1)
      return shards.conclude()
    }
    expect(search((keys) => keys[1])).toMatchObject({
      verdict: 'violated',
      violations: [{ replays: true }],
    })
    expect(search((keys) => keys.sort()[1])).toMatchObject({ verdict: 'verified', states: 17 })
  })

  it('takes each step in one order only, if no code lists keys', () => {
    const runsPerStep = (close) => {
      let runs = 0
      const add = (state, from) => {
        runs++
        state.seen[from] = true
      }
      const kind = collector(5, close, add)
      const holds = [always('at most five', kind, ([{ count }]) => count <= 5)]
      const { verdict, handlerRuns } = verify(
        createScenario({ nodes: { ...offers(5), collector: kind() }, holds }),
      )
      expect(verdict).toBe('verified')
      return runs / handlerRuns
    }
    // Once in the search and once under the probe; a few more for samples and for sharing.
    expect(runsPerStep(() => {})).toBeLessThan(2.5)
    expect(runsPerStep((state) => (state.result = Object.keys(state.seen).length))).toBeGreaterThan(
      3,
    )
  })

  it('distinguishes an undefined field from an absent one', () => {
    const kind = collector(
      2,
      (state) => (state.result = 'n1' in state.seen),
      (state, from) => (from === 'n1' ? (state.seen.n1 = undefined) : delete state.seen.n1),
    )
    for (const result of [true, false]) {
      const holds = [always('not that', kind, ([state]) => state.result !== result)]
      expectViolated(createScenario({ nodes: { ...offers(2), collector: kind() }, holds }))
    }
  })

  it('verifies a protocol that is correct in every order, and says that it searched twice', () => {
    const kind = collector(2, (state) => (state.result = Object.keys(state.seen)[0]))
    const holds = [
      always('an offer wins', kind, ([{ result, seen }]) => result === null || result in seen),
    ]
    const { verdict, repeated } = verify(
      createScenario({ nodes: { ...offers(2), collector: kind() }, holds }),
    )
    expect(verdict).toBe('verified')
    expect(repeated).toContain('order of keys')
  })

  it('merges the orders where nothing depends on them', () => {
    const kind = collector(3, (state) => (state.result = Object.keys(state.seen).sort()[0]))
    const holds = [
      always('the least wins', kind, ([{ result }]) => result === null || result === 'n1'),
    ]
    const verification = verify(
      createScenario({ nodes: { ...offers(3), collector: kind() }, holds }),
    )
    // One state for each subset of the offers, and one after `close`.
    expect(verification).toMatchObject({ verdict: 'verified', states: 9 })
    expect(verification.repeated).toBeUndefined()
  })
})

describe('the layout of a value', () => {
  it('says which record has an undefined field', () => {
    expect(describeLayout({ a: { b: undefined } })).not.toBe(
      describeLayout({ a: {}, b: undefined }),
    )
  })
})

describe('a search in which objects are shared', () => {
  it.each(['n1', 'n2'])('follows two fields that hold one record only if %s comes last', (last) => {
    const store = defineNode('collector', {
      initial: () => ({ committed: { x: 0 }, working: null, count: 0 }),
      on: {
        offer(state, _message, ctx) {
          state.working = ctx.from === last ? state.committed : { ...state.committed }
          if (++state.count === 2) ctx.send(ctx.self, { type: 'write' })
        },
        write: (state) => (state.working.x = 1),
      },
    })
    const holds = [always('no dirty write', store, ([{ committed }]) => committed.x === 0)]
    expectViolated(createScenario({ nodes: { ...offers(2), collector: store() }, holds }))
  })

  /** Stores the list of a message, and appends to it in a later step. */
  const appender = defineNode('appender', {
    initial: () => ({ list: [] }),
    on: {
      list(state, { list }, ctx) {
        state.list = list
        ctx.after(ms(1), 'append')
      },
    },
    timeout: { append: (state, ctx) => state.list.push(ctx.self) },
  })
  const source = (boot) => defineNode('source', { initial: () => ({ list: [] }), boot })()
  const ownOnly = always('own entries only', appender, (all) =>
    all.every(({ list }) => list.length <= 1),
  )

  it.each([
    ['is broadcast', (_state, ctx) => ctx.broadcast({ type: 'list', list: [] }, ['n1', 'n2'])],
    ['stays in the state of its sender', ({ list }, ctx) => ctx.send('n1', { type: 'list', list })],
  ])('refuses a handler that mutates a received list that %s', (_how, boot) => {
    const subject = createScenario({
      nodes: { source: source(boot), ...cluster(2, appender()) },
      holds: [ownOnly],
    })
    expect(() => verify(subject)).toThrow(/mutated state\.list, which is shared/)
  })

  it('accepts that a node mutates a list that was made for it, unless that can arrive twice', () => {
    const boot = (_state, ctx) => ctx.send('n1', { type: 'list', list: [] })
    const subject = createScenario({
      nodes: { source: source(boot), n1: appender() },
      holds: [ownOnly],
    })
    expect(verify(subject).verdict).toBe('verified')
    expect(() => verify(subject, { bounds: { duplicates: 1 } })).toThrow(/which is shared/)
  })

  it('refuses a sender that mutates what it has sent', () => {
    const eager = defineNode('source', {
      initial: () => ({ set: new Set() }),
      boot(state, ctx) {
        ctx.send('n1', { type: 'set', set: state.set })
        ctx.after(1, 'add')
      },
      timeout: { add: (state) => state.set.add(1) },
    })
    const subject = createScenario({ nodes: { source: eager(), n1: appender() }, holds: [ownOnly] })
    expect(() => verify(subject)).toThrow(/source mutated state\.set/)
  })

  const empty = []
  it.each([
    ['a constant in its initial state', () => ({ list: empty }), () => {}],
    ['its options', ({ list }) => ({ list }), () => {}],
    ['a constant that a handler stored', () => ({ list: null }), (state) => (state.list = empty)],
  ])('refuses a handler that mutates %s', (_what, initial, store) => {
    const kind = defineNode('appender', {
      initial,
      boot(state, ctx) {
        store(state)
        ctx.after(ms(1), 'append')
      },
      timeout: { append: (state, ctx) => state.list.push(ctx.self) },
    })
    const holds = [
      always('own entries only', kind, (all) => all.every(({ list }) => !(list?.length > 1))),
    ]
    expect(() => verify(createScenario({ nodes: cluster(2, kind({ list: [] })), holds }))).toThrow(
      /which is shared/,
    )
  })

  it('refuses handlers that agree through a module variable', () => {
    let isTaken = false
    const kind = defineNode('taker', {
      initial: () => ({ holds: false }),
      boot: (_state, ctx) => ctx.after(ms(1), 'take'),
      timeout: {
        take(state) {
          state.holds = !isTaken
          isTaken = true
        },
      },
    })
    const holds = [always('one holder', kind, (all) => all.filter((one) => one.holds).length <= 1)]
    expect(() => verify(createScenario({ nodes: cluster(2, kind()), holds }))).toThrow(
      /module variable/,
    )
  })

  const idle = { name: 'idle' }
  it.each([
    ['a constant, in a handler', (state) => state.mode === idle, ({ isSame }) => !isSame],
    ['part of a message', (state, { job }) => state.jobs.includes(job), ({ isSame }) => !isSame],
    ['a constant, in a property', () => true, ({ isSame, mode }) => !isSame || mode !== idle],
  ])('refuses a comparison by identity with %s', (_what, compare, isFine) => {
    const kind = defineNode('worker', {
      initial: () => ({ mode: idle, jobs: [{ id: 1 }], isSame: false }),
      boot: ({ jobs }, ctx) => ctx.send(ctx.self, { type: 'run', job: jobs[0] }),
      on: { run: (state, message) => (state.isSame = compare(state, message)) },
    })
    const subject = createScenario({
      nodes: { n1: kind() },
      holds: [always('fine', kind, ([one]) => isFine(one))],
    })
    expect(simulate(subject, { seed: 1 }).verdict).toBe('violated')
    expect(() => verify(subject)).toThrow(/depends on the identity of an object/)
  })

  it('refuses a counterexample that depends on a received object being a copy', () => {
    const kind = defineNode('echo', {
      initial: () => ({ request: { id: 1 }, isLost: false }),
      boot: ({ request }, ctx) => ctx.send(ctx.self, { type: 'echo', request }),
      on: { echo: (state, { request }) => (state.isLost = request !== state.request) },
    })
    const subject = createScenario({
      nodes: { n1: kind() },
      holds: [always('found', kind, ([one]) => !one.isLost)],
    })
    expect(simulate(subject, { seed: 1 }).verdict).toBe('passed')
    expect(() => verify(subject)).toThrow(/depends on the identity of an object/)
  })
})

it('with healAt 0, requires a goal only once, as a run does', () => {
  const kind = collector(1, (state) => state.count++)
  const holds = [eventually('in passing', kind, ([{ count }]) => count === 1)]
  const subject = createScenario({ nodes: { ...offers(1), collector: kind() }, healAt: 0, holds })
  expect([simulate(subject, { seed: 1 }).verdict, verify(subject).verdict]).toEqual([
    'passed',
    'verified',
  ])
})

it('is undecided if it drops a third copy of a self-addressed message', () => {
  const kind = defineNode('collector', {
    initial: () => ({ isDone: false }),
    on: {
      offer: (_state, _message, ctx) => ctx.send(ctx.self, { type: 'work' }),
      work: (state) => (state.isDone = true),
    },
  })
  const subject = createScenario({
    nodes: { ...offers(1), collector: kind() },
    holds: [always('any', kind, () => true)],
  })
  expect(verify(subject).verdict).toBe('verified')
  expect(verify(subject, { bounds: { network: 'set' } })).toMatchObject({
    verdict: 'undecided',
    exhausted: 'loopback',
  })
})

describe.each(['c1', 'c2'])('a search under a symmetry that singles out %s', (id) => {
  const server = defineNode('server', {
    initial: () => ({ isGiven: false }),
    on: {
      ask(state, _message, ctx) {
        if (!state.isGiven) ctx.reply({ type: 'grant' })
        state.isGiven = true
      },
    },
  })
  const client = defineNode('client', {
    initial: () => ({ isGranted: false, boots: 0 }),
    persistent: ['boots', 'isGranted'],
    boot(state, ctx) {
      state.boots++
      ctx.send('server', { type: 'ask' })
    },
    on: { grant: (state) => (state.isGranted = true) },
  })
  const symmetric = (property, bounds = {}) =>
    createScenario({
      nodes: { server: server(), ...cluster(2, client(), 'c') },
      holds: [property],
      verify: { symmetry: [['c1', 'c2']], ...bounds },
    })
  const isFine = ({ isGranted }, node) => !isGranted || node.id !== id

  it.each([
    [
      'always',
      always('fine', client, (states, nodes) => states.every((one, at) => isFine(one, nodes[at]))),
    ],
    [
      'alwaysStep',
      alwaysStep(
        'fine',
        client,
        (state) => ({ ...state }),
        (_before, after, node) => isFine(after, node),
      ),
    ],
    [
      'alwaysWithMemory',
      alwaysWithMemory(
        'fine',
        client,
        () => ({}),
        (_memory, state, node) => isFine(state, node),
      ),
    ],
  ])('in a property made by %s finds the violation at that node', (_name, property) => {
    const { violations, repeated, reductions } = expectViolated(symmetric(property))
    expect(violations[0].steps.at(-1).node).toBe(id)
    expect(repeated).toContain("'fine'")
    expect(reductions).not.toContain('symmetry')
  })

  const anything = always('anything', client, () => true)
  it.each([
    ['mayCrash', { crashes: 1, mayCrash: [id] }],
    ['timeouts', { timeouts: { [id]: 1 } }],
    ['within', { within: (states) => !states[id].isGranted }],
    ['receives', { receives: { [id]: () => false } }],
  ])('in the bound %s visits the states that it does without symmetry', (name, bounds) => {
    const subject = symmetric(anything, bounds)
    const { states, repeated } = verify(subject)
    expect(repeated).toContain(`'${name}'`)
    expect(states).toBe(verify(subject, { reductions: { symmetry: false } }).states)
  })
})

it('a comparison by identity is refused in a search that depends on the order of keys too', () => {
  const job = { id: 1 }
  const createJobs = (isSame) => {
    const kind = defineNode('collector', {
      initial: () => ({ seen: {}, first: null, job, isMine: false }),
      on: {
        offer(state, message, ctx) {
          state.seen[ctx.from] = true
          state.isMine = isSame(message.job, state.job)
          if (Object.keys(state.seen).length === 2) ctx.send(ctx.self, { type: 'close' })
        },
        close: (state) => (state.first = Object.keys(state.seen)[0]),
      },
    })
    const sender = defineNode('sender', {
      initial: () => ({}),
      boot: (_state, ctx) => ctx.send('collector', { type: 'offer', job }),
    })
    const holds = [always('foreign', kind, ([{ isMine }]) => !isMine)]
    return createScenario({ nodes: { ...cluster(2, sender()), collector: kind() }, holds })
  }
  const broken = createJobs((a, b) => a === b)
  expect(simulate(broken, { seed: 1 }).verdict).toBe('violated')
  expect(() => verify(broken)).toThrow('identity')
  expect(verify(createJobs((a, b) => a.id !== b.id))).toMatchObject({
    verdict: 'verified',
    repeated: expect.stringContaining('order of keys'),
  })
})
