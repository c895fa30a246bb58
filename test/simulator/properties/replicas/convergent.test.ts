import { at, crash } from 'lightcone'
import { expect, it } from 'vitest'
import { verify } from '../../../../src/search/verify/verify.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { uniform } from '../../../../src/simulator/network/latency.ts'
import { cluster, defineNode } from '../../../../src/simulator/node/define-node.ts'
import { convergent } from '../../../../src/simulator/properties/replicas/convergent.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'

interface Add {
  readonly type: 'add'
  readonly amount: number
}

/** Sums the amounts that it receives. With `bad`, an amount of 2 doubles the sum instead. */
const replica = defineNode<{ taken: number[]; sum: number }, Add, { bad: boolean }, 'add'>(
  'replica',
  {
    initial: () => ({ taken: [], sum: 0 }),
    boot: (_state, ctx) => ctx.after([ms(1), ms(50)], 'add'),
    timeout: {
      add(_state, ctx) {
        ctx.broadcast({ type: 'add', amount: Number(ctx.self.slice(1)) }, ctx.nodes)
      },
    },
    on: {
      add(state, { amount }, ctx) {
        state.taken.push(amount)
        state.sum = ctx.options.bad && amount === 2 ? state.sum * 2 : state.sum + amount
      },
    },
  },
)

const runReplicas = (bad: boolean) => {
  const sums = convergent('sums agree', replica, {
    updates: ({ taken }) => taken,
    state: ({ sum }) => sum,
  })
  const world = scenario({
    title: 'Sums',
    nodes: cluster(3, replica({ bad })),
    network: { latency: uniform(ms(1), ms(50)) },
    until: seconds(1),
    holds: [sums],
  })
  return simulate(world, { seed: 2 })
}

it('the same updates in another order leave the same state', () => {
  const { violations, properties } = runReplicas(false)
  expect(violations).toEqual([])
  expect(properties[0]!.exercised).toBeGreaterThan(3)
})

it("non-commuting updates are reported with both replicas' states", () => {
  expect(runReplicas(true).violations[0]?.message).toMatch(
    /^after the same updates, [\d,]+, n\d had \d+, and n\d has \d+$/,
  )
})

/** Returns the verdicts of a run and a search in which two replicas show these views. */
function compareViews(...views) {
  const numbered = defineNode('numbered', {
    initial: (_options, self) => ({ replica: Number(self.slice(1)) - 1 }),
  })
  const view = ({ replica: index }) => views[index]
  const subject = scenario({
    title: 'Two views',
    nodes: cluster(2, numbered()),
    until: seconds(1),
    verify: {},
    holds: [
      convergent('same', numbered, {
        updates: (all) => view(all)[0],
        state: (all) => view(all)[1],
      }),
    ],
  })
  return [simulate(subject, { seed: 1 }).verdict, verify(subject).verdict]
}

it.each([
  [{ a: 1, b: 0 }, { a: 1 }],
  [
    { up: { a: 0 }, down: { a: 1 } },
    { up: {}, down: { a: 1 } },
  ],
  [
    new Map([
      ['a', 1],
      ['b', 2],
      ['c', 0],
    ]),
    new Map([
      ['b', 2],
      ['a', 1],
    ]),
  ],
  [new Set([1, 2]), new Set([2, 1])],
  [
    [1, 2],
    [2, 1],
  ],
  [
    [1, 0],
    [1, 0],
  ],
])('%o and %o are the same updates', (first, second) => {
  expect(compareViews([first, 'x'], [second, 'y'])).toEqual(['violated', 'violated'])
})

it('compares an array of counts by position, and refuses one that changes its length', () => {
  expect(compareViews([[1, 0], 'x'], [[0, 1], 'y'])).toEqual(['passed', 'undecided'])
  expect(() => compareViews([[1, 0], 'x'], [[0, 1, 2], 'y'])).toThrow('version vector')
})

it.each([
  [true, ['passed', 'verified']],
  [false, ['violated', 'violated']],
])(
  'a crashed replica is compared after its restart (rebuilds its state: %s)',
  (rebuilds, verdicts) => {
    const logging = defineNode('logging', {
      initial: () => ({ log: [] as string[], count: 0 }),
      persistent: ['log'],
      boot(state, ctx) {
        if (state.log.length === 0) state.count = state.log.push(ctx.self)
        else if (rebuilds) state.count = state.log.length
      },
    })
    const subject = scenario({
      title: 'A restart',
      nodes: cluster(1, logging()),
      faults: [at(ms(10), crash('n1', { lasts: ms(10) }))],
      until: seconds(1),
      verify: { crashes: 1 },
      // Only a comparison of two replicas counts as exercising the property.
      diagnostics: { 'not-exercised:same': 'off' },
      holds: [
        convergent('same', logging, { updates: ({ log }) => log, state: ({ count }) => count }),
      ],
    })
    expect([simulate(subject, { seed: 1 }).verdict, verify(subject).verdict]).toEqual(verdicts)
  },
)

/** Each replica applies its own write and then the others'; the last to arrive wins. */
const createWriters = (updates, view) => {
  const writer = defineNode('writer', {
    initial: () => ({ value: null, ids: [] }),
    boot(state, ctx) {
      const id = Number(ctx.self.slice(1))
      state.value = id
      state.ids.push(id)
      ctx.broadcast({ type: 'set', id })
    },
    on: {
      set(state, { id }) {
        state.value = id
        state.ids.push(id)
      },
    },
  })
  return scenario({
    title: 'Writers',
    nodes: cluster(3, writer()),
    until: seconds(1),
    verify: {},
    holds: [convergent('agree', writer, { updates: ({ ids }) => updates(ids), state: view })],
  })
}

it.for([
  ['numbers in a record', (ids) => ({ adds: ids, removes: [] })],
  ['strings, two levels deep', (ids) => ({ x: { adds: ids.map(String) } })],
  ['tuples in a Map', (ids) => new Map([['x', ids.map((id) => [id, 1])]])],
  ['a pair of lists', (ids) => [ids, []]],
  ['version vectors', (ids) => ({ up: [1, 2, 3].map((id) => +ids.includes(id)), down: [0, 0, 0] })],
])('updates may be nested: %s', ([, updates]) => {
  const last = createWriters(updates, ({ value }) => value)
  expect(simulate(last, { seed: 1 }).verdict).toBe('violated')
  expect(verify(last).verdict).toBe('violated')
  const all = createWriters(updates, ({ ids }) => ids.toSorted())
  expect(simulate(all, { seed: 1 }).verdict).toBe('passed')
  expect(verify(all).verdict).toBe('verified')
})
