import { describe, expect, it } from 'vitest'
import * as lightcone from '../../../src/engine.ts'
import { annotateRun } from '../../../src/failures/explain/annotator.ts'
import { recordRun } from '../../../src/failures/recording/recording.ts'
import { Rewinder } from '../../../src/failures/recording/rewinder.ts'
import { failureFormat, parseFailure } from '../../../src/failures/replay/failure-record.ts'
import { computeTrail } from '../../../src/failures/replay/prefix-hashes.ts'
import { formatFailureJson } from '../../../src/platform/corpus/failure-json.ts'
import { encodeToken, parseToken } from '../../../src/platform/corpus/token.ts'
import { verify } from '../../../src/search/verify/verify.ts'
import { identical } from '../../../src/simulator/data/equal.ts'
import { measureJson } from '../../../src/simulator/data/json-size.ts'
import { deserialize, serialize } from '../../../src/simulator/data/serialize.ts'
import { createCorruptedCopy } from '../../../src/simulator/simulation/faults/corruption.ts'
import { chromeTrace } from '../../../src/simulator/trace/exporters/chrome.ts'
import { traceJsonLines } from '../../../src/simulator/trace/exporters/json-lines.ts'
import { formatChange } from '../../../src/simulator/trace/state-changes.ts'
import { formatTranscript } from '../../../src/simulator/trace/transcript.ts'

const {
  always,
  at,
  constant,
  crash,
  defineNode,
  diskFault,
  ms,
  planOf,
  Simulation,
  scenario,
  simulate,
} = lightcone

function cycle(label: number) {
  const node: Record<string, unknown> = { label }
  return Object.assign(node, { next: node })
}

/** For each type of value, two different values of it. */
const samples: Record<string, (second: boolean) => unknown> = {
  Set: (second) => new Set(['a', { deep: second }]),
  Map: (second) => new Map([[1, [second]]]),
  bigint: (second) => (second ? 2n ** 64n : 1n),
  bytes: (second) => Uint8Array.of(1, Number(second)),
  Float64Array: (second) => Float64Array.of(second ? Number.NaN : 0.5),
  infinities: (second) => (second ? Infinity : -Infinity),
  NaN: (second) => [second ? Number.NaN : null],
  undefined: (second) => (second ? undefined : null),
  'a sparse array': (second) => Object.assign([], second ? { 2: 'c' } : { 0: 'a', 2: 'c' }),
  Date: (second) => new Date(Number(second)),
  'a __proto__ key': (second) => JSON.parse(`{"__proto__":{"second":${second}}}`),
  'a cycle': (second) => cycle(Number(second)),
}

type Put = { type: 'put'; value: unknown }

/** A writer sends one operation to a keeper, which persists it and then crashes. */
function createScenario(make: (second: boolean) => unknown, overrides: object = {}) {
  const writer = defineNode<object, Put>('writer', {
    initial: () => ({}),
    operations: () => [{ value: make(true) }],
    boot: (_, ctx) =>
      ctx.send('keeper', { type: 'put', ...(ctx.operations[0] as { value: unknown }) }),
  })
  const keeper = defineNode<{ value: unknown; puts: number }, Put>('keeper', {
    initial: () => ({ value: make(false), puts: 0 }),
    persistent: ['value', 'puts'],
    on: {
      put(state, { value }) {
        structuredClone(state)
        state.value = value
        state.puts = 1
      },
    },
  })
  return scenario({
    title: 'A value is sent, persisted and recovered',
    nodes: { writer: writer(), keeper: keeper() },
    network: { latency: constant(ms(1)) },
    faults: [at(ms(10), crash('keeper', { lasts: ms(5) }))],
    until: ms(20),
    holds: [always('intact', keeper, ([one]) => identical(one!.value, make(one!.puts > 0)))],
    verify: { crashes: 1 },
    ...overrides,
  })
}

describe.each(Object.entries(samples))('%s in messages and persistent fields', (_, make) => {
  const slowDisk = { storage: { persist: ms(1) } }

  it('gives the same run in every simulation mode', () => {
    const durable = createScenario(make, slowDisk)
    const { hash } = simulate(durable, { seed: 1, deepHash: 'exact' })
    for (const options of [
      {},
      { record: true },
      { states: 'immutable' },
      { freeze: true },
      { messages: 'copied' },
    ] as const) {
      const simulation = new Simulation(durable, { seed: 1, deepHash: 'exact', ...options })
      expect(simulation.run()).toMatchObject({ verdict: 'passed', hash })
      expect(identical(simulation.states.keeper, { value: make(true), puts: 1 })).toBe(true)
    }
  })

  it('survives limited bandwidth and duplication', () => {
    const network = { latency: constant(ms(1)), bandwidth: 1_000_000, duplication: 1_000_000 }
    const simulation = new Simulation(createScenario(make, { network }), { seed: 1 })
    expect(simulation.run().verdict).toBe('passed')
    expect(simulation.states.keeper).toHaveProperty('puts', 1)
  })

  it('is rolled back after a lying fsync', () => {
    const faults = [
      at(0, diskFault('keeper', 'fsync-lies')),
      at(ms(10), crash('keeper', { lasts: ms(5) })),
    ]
    const simulation = new Simulation(createScenario(make, { faults }), { seed: 1 })
    simulation.run()
    expect(identical(simulation.states.keeper, { value: make(false), puts: 0 })).toBe(true)
  })

  it('is verified', () => {
    expect(verify(createScenario(make)).verdict).toBe('verified')
  })

  it('is explained, rewound, recorded and exported', () => {
    const plain = createScenario(make)
    const plan = planOf(plain, 1)
    const { events, run } = annotateRun(plain, plan)
    expect(
      events.flatMap(({ changes }) => changes.map((change) => formatChange(change))),
    ).toContainEqual(expect.stringMatching(/^value/))
    const message = { type: 'put', value: make(true) }
    const recording = deserialize(serialize(recordRun(plain, plan))) as ReturnType<typeof recordRun>
    expect(recording.details).toContainEqual(message)
    expect(new Rewinder(plain, plan).getSnapshots(recording.steps.length)[1]!.state).toEqual({
      value: make(true),
      puts: 1,
    })
    expect([...traceJsonLines(run.trace!.events)].map(deserialize)).toContainEqual(
      expect.objectContaining({ detail: message }),
    )
    expect([...chromeTrace(run.trace!.events, ['writer', 'keeper'])].join()).toContain(
      serialize(message),
    )
    expect([...formatTranscript(run.trace!.events)].join()).toContain('put {value: ')
  })

  it('is kept by saved failures and tokens', () => {
    const { plan, hash, trace } = simulate(createScenario(make), { seed: 1, record: true })
    const failure = {
      format: failureFormat,
      engine: '0',
      scenario: 's',
      property: 'p',
      plan,
      hash,
      trail: computeTrail(trace!.events),
    } as const
    expect(parseFailure(formatFailureJson(failure), 'a test').plan).toEqual(plan)
    expect(parseToken(encodeToken(failure)).plan).toEqual(plan)
  })
})

it.each(['Set', 'Map', 'bigint', 'bytes', 'infinities', 'a cycle'])(
  'silent corruption changes %s and keeps its type',
  (name) => {
    const message = { type: 'put', value: samples[name]!(true) }
    const { value } = createCorruptedCopy(message, 7) as Put
    expect(value).not.toEqual(message.value)
    expect(Object.getPrototypeOf(value)).toBe(Object.getPrototypeOf(message.value))
    expect(message.value).toEqual(samples[name]!(true))
  },
)

describe('class instances', () => {
  class Counter {
    count: number
    constructor(count: number) {
      this.count = count
    }
  }
  class Hidden {
    #count = 0
    next() {
      return ++this.#count
    }
  }
  const counter = (second: boolean) => new Counter(Number(second))

  it('come back from the disk as instances', () => {
    expect(
      simulate(createScenario(counter, { storage: { persist: ms(1) } }), { seed: 1 }).verdict,
    ).toBe('passed')
  })

  it('are refused by verify, with the node and the path', () => {
    expect(() => verify(createScenario(counter))).toThrow(
      /keeper, got an instance of Counter at value/,
    )
  })

  class Bound {
    count = 0
    next = () => ++this.count
  }

  /** Restarts a node from its disk, and passes its persistent value to `use`. */
  function restartWith(make, use) {
    const keeper = defineNode('keeper', {
      initial: () => ({ value: { ids: make() }, boots: 0 }),
      persistent: ['value', 'boots'],
      boot(state) {
        if (++state.boots === 2) use(state.value.ids)
      },
    })
    const faults = [at(ms(10), crash('n1', { lasts: ms(5) }))]
    const parts = { nodes: { n1: keeper() }, storage: { persist: ms(1) }, faults, until: ms(20) }
    return simulate(scenario({ title: 'A restart', ...parts }), { seed: 1 })
  }

  it.each([
    ['private fields', () => Object.assign(new Hidden(), { count: 0 })],
    ['arrow functions', () => new Bound()],
  ])('with %s keep their public fields on a disk, and refuse the use of the rest', (_, make) => {
    const seen = []
    expect(restartWith(make, (ids) => seen.push({ ...ids })).verdict).toBe('passed')
    expect(seen).toEqual([{ count: 0 }])
    expect(restartWith(make, (ids) => ids.next()).violations[0].message).toMatch(
      /persistent fields of n1 .* at value\.ids, .* lost 'next'/,
    )
  })

  it('with private fields come back from a disk as the result of their toJSON', () => {
    class Clock {
      #time = 7
      toJSON() {
        return { time: this.#time }
      }
    }
    const seen = []
    restartWith(
      () => new Clock(),
      (ids) => seen.push(ids),
    )
    expect(seen).toStrictEqual([{ time: 7 }])
  })

  it('with private fields are rewound by re-execution', () => {
    const ticker = defineNode<{ ids: Hidden; last: number }, never, object, 'tick'>('ticker', {
      initial: () => ({ ids: new Hidden(), last: 0 }),
      boot: (_, ctx) => ctx.after(1, 'tick'),
      timeout: {
        tick(state, ctx) {
          state.last = state.ids.next()
          ctx.after(1, 'tick')
        },
      },
    })
    const ticking = scenario({ title: 'Ticks', nodes: { n1: ticker() }, until: ms(5) })
    const rewinder = new Rewinder(ticking, planOf(ticking, 1))
    for (const step of [4_000, 2_000])
      expect(rewinder.getSnapshots(step)[0]!.state).toHaveProperty('last', step)
  })
})

it.each([0, ms(1)])(
  'an object in two persistent fields is one object after a restart (persist: %d)',
  (persist) => {
    type Job = { done: boolean }
    const queue = defineNode<{ byId: Map<string, Job>; waiting: Job[] }, never>('queue', {
      initial: () => ({ byId: new Map(), waiting: [] }),
      persistent: ['byId', 'waiting'],
      boot({ byId, waiting }) {
        if (waiting.length > 0) waiting[0]!.done = true
        else byId.set('a', waiting[waiting.push({ done: false }) - 1]!)
      },
    })
    const faults = [at(ms(10), crash('n1', { lasts: ms(5) }))]
    const simulation = new Simulation(
      scenario({
        title: 'A queue',
        nodes: { n1: queue() },
        storage: { persist },
        faults,
        until: ms(20),
      }),
      { seed: 1 },
    )
    simulation.run()
    expect(simulation.states.n1).toHaveProperty('byId', new Map([['a', { done: true }]]))
  },
)

it('immutable states stay intact, and share what has not changed', () => {
  const simulation = new Simulation(createScenario(samples.Set!), { seed: 1, states: 'immutable' })
  const { writer, keeper } = simulation.states
  simulation.run()
  expect(keeper).toEqual({ value: samples.Set!(false), puts: 0 })
  expect(simulation.states.writer).toBe(writer)
})

describe('the deep hash', () => {
  const hash = (value, deepHash) =>
    simulate(
      createScenario(() => value),
      { seed: 1, deepHash },
    ).hash
  const pairs = [
    [new Set([1]), {}],
    [new Map([[1, 2]]), {}],
    [new Date(1), {}],
    [5n, null],
    [Infinity, null],
    [Number.NaN, null],
  ]

  it.each(pairs)('covers %s as stored hashes do, unless it is exact', (value, json) => {
    expect(hash(value, true)).toBe(hash(json, true))
    expect(hash(value, 'exact')).not.toBe(hash(json, 'exact'))
  })

  it.each(Object.keys(samples).filter((name) => name !== 'undefined'))(
    'if exact, distinguishes two values of %s',
    (name) => {
      expect(hash(samples[name](true), 'exact')).not.toBe(hash(samples[name](false), 'exact'))
    },
  )
})

it('the size of a message includes the contents of maps and sets', () => {
  const members = ['a', { b: {} }]
  expect(measureJson({ members: new Set(members) })).toBe(JSON.stringify({ members }).length)
  expect(measureJson([new Map([['k', 12n]])])).toBe('[[["k","12"]]]'.length)
  expect(measureJson({ empty: {}, text: '{}' })).toBe('{"empty":{},"text":"{}"}'.length)
})

it.each([
  ['NaN', Number.NaN, Infinity],
  ['a bigint', 1n, 1],
  ['a Set', new Set([1]), new Set([2])],
])('a transaction may append %s', (_, value, other) => {
  const check = (read) => {
    const history = [[['append', 'x', value]], [['r', 'x', [read]]]].map((steps, index) => ({
      process: 'p',
      input: { f: 'txn', value: steps },
      output: steps,
      outcome: 'ok' as const,
      invoked: 2 * index,
      returned: 2 * index + 1,
    }))
    return lightcone.checkListAppend(history).verdict
  }
  expect([check(structuredClone(value)), check(other)]).toEqual(['valid', 'invalid'])
})
