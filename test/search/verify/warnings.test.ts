import {
  allEqual,
  always,
  alwaysStep,
  cluster,
  convergent,
  defineNode,
  eventuallyAlways,
  linearizable,
  noCrash,
  parts,
  registerModel,
  scenario,
  serializable,
  simulate,
  traceProperty,
  verify,
} from 'lightcone'
import { expect, test } from 'vitest'

const replica = defineNode('replica', {
  client: true,
  initial: () => ({ id: null, values: new Set(), read: null }),
  boot(state, ctx) {
    state.id = ctx.self
    state.read = ctx.invoke({ f: 'read' })
    for (const node of ctx.nodes) ctx.send(node, { type: 'value', value: ctx.self })
  },
  on: {
    value(state, { value }, ctx) {
      state.values.add(value)
      ctx.output({ type: 'added' })
      if (ctx.options.completes && state.values.size === 2) ctx.complete(state.read, null)
    },
  },
})

function search(property, { completes = true, order = 'breadth' } = {}) {
  const nodes = cluster(2, replica({ completes }))
  const world = scenario({ title: 'replicas', nodes, until: 1e6, verify: {}, holds: [property] })
  const { verdict, warnings = [] } = verify(world, { order })
  return [verdict, ...warnings]
}

const neverExercised = (name) =>
  expect.stringContaining(`'${name}' was never exercised in the search`)

const outputs = (type) =>
  traceProperty('outputs', {
    memory: () => ({}),
    onOutput: (_, { value }) => (value.type === type ? true : null),
  })

test.for(['breadth', 'depth'])('a property over outputs that never occur (%s)', (order) => {
  expect(search(outputs('added'), { order })).toEqual(['verified'])
  expect(search(outputs('add'), { order })).toEqual(['undecided', neverExercised('outputs')])
})

test('a history without a completed read, also after a search that had one', () => {
  const property = linearizable(registerModel())
  expect(search(property)).toEqual(['verified'])
  expect(search(property, { completes: false })).toEqual([
    'undecided',
    neverExercised('linearizability'),
  ])
})

test('transactions that never run', () => {
  const nodes = { n1: defineNode('idle', { initial: () => ({}) })() }
  const { warnings } = verify(
    scenario({
      title: 'idle',
      nodes,
      until: 1e6,
      verify: {},
      holds: [serializable('list-append')],
    }),
  )
  expect(warnings).toEqual([neverExercised('serializable')])
})

test('a property with a memory that never compares two replicas', () => {
  const create = (updates) => convergent('same', replica, { updates, state: () => 0 })
  expect(search(create(({ values }) => values))).toEqual(['verified'])
  for (const updates of [({ id }) => [id], () => [], () => ({ n1: 0 })])
    expect(search(create(updates))).toEqual(['undecided', neverExercised('same')])
})

test("a final check that reads an operation's time", () => {
  const atEnd = (_, { history }) => !history.some(({ invokedAt }) => invokedAt >= 0)
  expect(search(traceProperty('late', { memory: () => ({}), atEnd }))).toEqual([
    'verified',
    expect.stringContaining("the times in 'late'"),
  ])
})

test.for([
  ['eventuallyAlways', (view) => eventuallyAlways('view', replica, allEqual(view))],
  ['alwaysStep', (view) => alwaysStep('view', replica, view, () => true)],
])('a view that is always undefined or empty: %s', ([, create]) => {
  expect(search(create(({ values }) => values.size))).toEqual(['verified'])
  expect(search(create(({ values }) => JSON.stringify([values.size, {}])))).toEqual(['verified'])
  for (const read of [
    (set) => set.length,
    Object.keys,
    (set) => ({ ...set }),
    (set) => JSON.stringify({ set }),
  ])
    expect(search(create(({ values }) => read(values)))).toEqual([
      'undecided',
      expect.stringContaining('Its view was always undefined or empty'),
    ])
})

test('nodes are members, as in a run', () => {
  const property = always('no member', replica, (_, nodes) => !nodes.some(({ isThere }) => isThere))
  expect(search(property)).toEqual(['violated'])
})

test('warnings do not depend on earlier runs and searches', () => {
  const holds = [outputs('added')]
  const create = (nodes) => scenario({ title: 'shared', nodes, until: 1e6, verify: {}, holds })
  simulate(create(cluster(2, replica({}))), { seed: 1 })
  const idle = create({ n1: defineNode('idle', { initial: () => ({}) })() })
  for (const _ of [1, 2]) expect(verify(idle).warnings).toEqual([neverExercised('outputs')])
})

const compactor = defineNode('compactor', {
  initial: () => ({}),
  boot(_state, ctx) {
    ctx.after(10, 'beat')
    ctx.after(100, 'compact')
  },
  timeout: { beat: (_state, ctx) => ctx.after(10, 'beat'), compact() {} },
})

test.for([
  [{}, []],
  [{ synchronous: true }, ["the timer 'compact'"]],
  [{ synchronous: true, mayFire: ['beat'] }, []],
  [{ network: 'duplicating' }, ['needs the bound drops']],
  [{ network: 'duplicating', drops: 0 }, []],
])('the bounds %j', ([bounds, texts]) => {
  const subject = scenario({
    title: 'Timers',
    nodes: { a: compactor() },
    until: 1e6,
    verify: bounds,
  })
  for (const order of ['breadth', 'depth'])
    expect(verify(subject, { order }).warnings ?? []).toEqual(
      texts.map((text) => expect.stringContaining(text)),
    )
})

test.for(['breadth', 'depth'])('an expected violation leaves no-crash undecided (%s)', (order) => {
  const counter = defineNode('counter', {
    initial: () => ({ count: 0 }),
    boot: (_, ctx) => ctx.after(1, 'tick'),
    timeout: {
      tick(state, ctx) {
        if (++state.count === 3) throw new Error('too many')
        ctx.after(1, 'tick')
      },
    },
  })
  const violates = [always('zero', counter, ([n1]) => n1.count === 0)]
  const parts = { title: 'counter', nodes: cluster(1, counter()), until: 1e6, verify: {}, violates }
  const check = (more) => verify(scenario({ ...parts, ...more }), { order })
  expect(check({})).toMatchObject({
    verdict: 'shown',
    warnings: [expect.stringContaining("undecided: 'no-crash'")],
  })
  expect(check({ holds: [noCrash] }).verdict).toBe('violated')
  expect(check({ holds: [noCrash], verify: { timeouts: 2 } }).warnings).toEqual([
    expect.stringContaining("periodic timer 'tick'"),
  ])
})

test.for([
  [{ crashes: 1 }, [expect.stringContaining('not exercised: crashes')]],
  [{ crashes: 1, mayCrash: ['a'] }, []],
])('the bounds %j with only clients', ([bounds, warnings]) => {
  const nodes = { a: defineNode('user', { client: true, initial: () => ({}) })() }
  const subject = scenario({ title: 'Clients', nodes, until: 1e6, verify: bounds })
  expect(verify(subject).warnings ?? []).toEqual(warnings)
})

test.for([
  ['always', always],
  ['eventuallyAlways', eventuallyAlways],
])('names a property whose part is never created: %s', ([, create]) => {
  const job = defineNode('job', { initial: () => ({}) })
  const jobs = parts('jobs', job)
  const findWarnings = (boot) =>
    verify(
      scenario({
        title: 'Jobs',
        nodes: { a: defineNode('host', { initial: () => ({}), parts: [jobs], boot })() },
        until: 1000,
        verify: {},
        holds: [create('done', job, () => true)],
      }),
    ).warnings ?? []
  expect(findWarnings(() => {})).toEqual([neverExercised('done')])
  expect(findWarnings((state, ctx) => jobs.add(state, ctx, 'a'))).toEqual([])
})
