import {
  allEqual,
  always,
  alwaysWithMemory,
  at,
  chaos,
  cluster,
  crash,
  crashes,
  defineNode,
  defineProgram,
  eventually,
  eventuallyAlways,
  ms,
  partitions,
  pauses,
  percent,
  permanentFaults,
  scenario,
  seconds,
  simulate,
  sometimes,
  verify,
  wipe,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'

/** The verdicts of a run and of a search. */
function verdicts(parts) {
  const subject = scenario({ title: 'A world', until: seconds(1), verify: {}, ...parts })
  const { verdict, violations } = verify(subject)
  for (const { replays } of violations) expect(replays).toBe(true)
  return [simulate(subject, { seed: 1 }).verdict, verdict]
}

const pass = ['passed', 'verified']
const fail = ['violated', 'violated']

describe('liveness in run and verify', () => {
  /** Takes the values in turn; after the last it goes back to the one at `loop`, if given. */
  const player = defineNode('player', {
    initial: ({ values }) => ({ at: 0, value: values[0] }),
    boot: (_state, ctx) => ctx.after(ms(10), 'next'),
    timeout: {
      next(state, ctx) {
        const { values, loop } = ctx.options
        state.at = state.at + 1 < values.length ? state.at + 1 : (loop ?? state.at)
        state.value = values[state.at]
        if (loop !== undefined || state.at + 1 < values.length) ctx.after(ms(10), 'next')
      },
    },
  })
  // One run passes, but a goal that is lost again has not been checked.
  const relapse = ['passed', 'undecided']
  const isOne = ([{ value }]) => value === 1
  const play = (property, values, { loop, ...parts } = {}) =>
    verdicts({
      nodes: { n1: player({ values, loop }) },
      holds: [property('is one', player, isOne)],
      ...parts,
    })

  it.each([
    { values: [1, 0], once: fail, healed: fail, stays: fail },
    { values: [1, 1, 0], once: fail, healed: fail, stays: fail },
    { values: [0, 1, 0], once: pass, healed: fail, stays: fail },
    { values: [1, 0, 1, 0], once: relapse, healed: fail, stays: fail },
    { values: [1, 0, 1], once: pass, healed: pass, stays: pass },
    { values: [1, 1], once: pass, healed: pass, stays: pass },
  ])('agree on the values $values', ({ values, once, healed, stays }) => {
    expect(play(eventually, values)).toEqual(once)
    expect(play(eventually, values, { healAt: ms(500) })).toEqual(healed)
    expect(play(eventuallyAlways, values)).toEqual(stays)
  })

  it('distinguish a goal that recurs forever from one that stays true', () => {
    expect(play(eventually, [0, 1], { loop: 0, healAt: ms(500) })).toEqual(pass)
    expect(play(eventuallyAlways, [0, 1], { loop: 0 })).toEqual(fail)
    expect(play(eventuallyAlways, [0, 1, 1], { loop: 1 })).toEqual(pass)
  })

  it.each([eventually, eventuallyAlways])('find replicas that swap their values', (property) => {
    const replica = defineNode('replica', {
      initial: () => ({ value: null }),
      boot: (_state, ctx) => ctx.after(ms(10), 'write'),
      timeout: {
        write(state, ctx) {
          state.value = ctx.self
          ctx.broadcast({ type: 'set', value: ctx.self })
        },
      },
      on: { set: (state, { value }) => (state.value = value) },
    })
    const converge = allEqual(({ value }) => value)
    const parts = { nodes: cluster(2, replica()), holds: [property('converge', replica, converge)] }
    // They are equal for a moment, when one has received the other's value.
    expect(verdicts(parts)).toEqual(property === eventually ? relapse : fail)
    expect(verdicts({ ...parts, healAt: ms(500) })).toEqual(fail)
  })

  it('let an fsync complete', () => {
    const writer = defineNode('writer', {
      initial: () => ({ isDurable: false }),
      boot(_state, ctx) {
        ctx.disk.append('log', Uint8Array.of(1))
        ctx.disk.fsync('log', 'done')
      },
      disk: { done: (state) => (state.isDurable = true) },
    })
    const holds = [eventually('durable', writer, ([{ isDurable }]) => isDurable)]
    expect(verdicts({ nodes: { n1: writer() }, holds })).toEqual(pass)
  })
})

describe('messages from a node to itself', () => {
  const worker = defineNode('worker', {
    initial: () => ({ done: '' }),
    boot(_state, ctx) {
      for (const letter of 'aab') ctx.send(ctx.self, { type: 'do', letter })
    },
    on: { do: (state, { letter }) => (state.done += letter) },
  })

  it.each([
    { network: 'unordered', drops: 1, duplicates: 1 },
    { network: 'ordered', drops: 1, duplicates: 1 },
    { network: 'set' },
    { network: 'duplicating', drops: 1 },
  ])('arrive once and in order in the network $network', (bounds) => {
    const holds = [
      always('in order', worker, ([{ done }]) => 'aab'.startsWith(done)),
      eventually('all arrive', worker, ([{ done }]) => done === 'aab'),
    ]
    const network = { loss: percent(50), duplication: percent(50) }
    expect(verdicts({ nodes: { n1: worker() }, network, holds, verify: bounds })).toEqual(pass)
  })

  it('keep a search finite when a set network redelivers their cause', () => {
    const relay = defineNode('relay', {
      initial: () => ({ hasWorked: false }),
      boot: (_state, ctx) => ctx.broadcast({ type: 'ask' }),
      on: {
        ask: (_state, _message, ctx) => ctx.send(ctx.self, { type: 'work' }),
        work: (state) => (state.hasWorked = true),
      },
    })
    const holds = [always('anything', relay, () => true)]
    expect(
      verdicts({ nodes: cluster(2, relay()), holds, verify: { network: 'set', states: 100 } }),
    ).toEqual(['passed', 'undecided'])
  })
})

it('an invariant is checked between the boots of nodes', () => {
  const node = defineNode('node', {
    initial: () => ({ isUp: false }),
    boot: (state) => (state.isUp = true),
  })
  const holds = [always('same', node, ([a, b]) => a.isUp === b.isUp)]
  expect(verdicts({ nodes: cluster(2, node()), holds })).toEqual(fail)
})

it('a property does not observe a node that has no handler for a message', () => {
  const node = defineNode('node', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.broadcast({ type: 'noise' }),
  })
  const twice = alwaysWithMemory(
    'only boots',
    node,
    () => ({ count: 0 }),
    (memory) => ++memory.count <= 2,
  )
  const subject = scenario({
    title: 'Noise',
    nodes: cluster(2, node()),
    until: ms(50),
    holds: [twice],
    verify: {},
  })
  expect(simulate(subject, { seed: 1 }).verdict).toBe('passed')
  expect(verify(subject, { reductions: { unheard: false } }).verdict).toBe('verified')
})

it.each(['breadth', 'depth', 'random'])(
  'a search of no states is refused in the order %s',
  (order) => {
    const node = defineNode('node', { initial: () => ({ round: 0 }) })
    const subject = scenario({
      title: 'Nothing is within the bounds',
      nodes: { n1: node() },
      until: seconds(1),
      holds: [always('anything', node, () => true)],
      verify: { within: ({ n1 }) => n1.rounds < 3 },
    })
    expect(() => verify(subject, { order })).toThrow(
      expect.objectContaining({ code: 'invalid-value' }),
    )
  },
)

describe.each(['breadth', 'depth'])('the verdict on each property, in %s-first order', (order) => {
  const counter = defineNode('counter', {
    initial: () => ({ count: 0 }),
    boot: (_state, ctx) => ctx.after(ms(10), 'tick'),
    timeout: {
      tick(state, ctx) {
        state.count++
        ctx.after(ms(10), 'tick')
      },
    },
  })
  const below = (limit) => always(`below ${limit}`, counter, ([{ count }]) => count < limit)
  const passes = (limit) => sometimes(`passes ${limit}`, counter, ([{ count }]) => count > limit)
  const search = (properties, bounds = {}) =>
    verify(
      scenario({
        title: 'A counter',
        nodes: { n1: counter() },
        until: seconds(1),
        verify: { timeouts: 5 },
        ...properties,
      }),
      { order, bounds },
    )

  it('verifies an invariant beside an undecided goal', () => {
    const holds = [below(9), eventually('reaches 9', counter, ([{ count }]) => count >= 9)]
    expect(search({ holds })).toMatchObject({
      verdict: 'undecided',
      verdicts: { 'below 9': 'verified', 'reaches 9': 'undecided' },
    })
  })

  it('leaves the others undecided after an unexpected violation', () => {
    expect(search({ holds: [below(2), below(4)] })).toMatchObject({
      verdict: 'violated',
      verdicts: { 'below 2': 'violated', 'below 4': 'undecided' },
    })
  })

  it.each([
    ['violated', 'violated', { holds: [below(4)] }, {}],
    ['shown', 'verified', { holds: [below(9)] }, {}],
    ['undecided', 'undecided', { holds: [below(9)] }, { depth: 3 }],
    ['shown', 'shown', { reaches: [passes(4)] }, {}],
    ['violated', 'violated', { reaches: [passes(9)] }, {}],
  ])('is %s if another is %s after an expected violation', (verdict, other, properties, bounds) => {
    const verification = search({ violates: [below(2)], ...properties }, bounds)
    const { 'below 2': expected, ...others } = verification.verdicts
    expect([verification.verdict, expected, Object.values(others)]).toEqual([
      verdict,
      'shown',
      [other],
    ])
  })

  it('stops at the expected violation if nothing else is to be decided', () => {
    expect(search({ violates: [below(2)] })).toMatchObject({ verdict: 'shown', states: 3 })
  })
})

it('advises a generator to sleep for a range, and verifies one that does', () => {
  const search = (getDelay) => {
    const sleeper = defineProgram('sleeper', {
      initial: () => ({}),
      *run(_state, ctx) {
        yield* ctx.sleep(getDelay(ctx))
      },
    })
    const nodes = { n1: sleeper() }
    return verify(scenario({ title: 'A sleep', nodes, until: seconds(1), verify: { timeouts: 1 } }))
  }
  expect(() => search((ctx) => ctx.random.int(1, 9_000))).toThrow('yield* ctx.sleep([min, max])')
  expect(search(() => [1, 9])).toMatchObject({ verdict: 'verified', states: 2 })
})

describe('the faults of the scenario', () => {
  const counter = defineNode('counter', {
    initial: () => ({ count: 0 }),
    boot: (_state, ctx) => ctx.after(ms(1), 'add'),
    timeout: { add: (state) => state.count++ },
  })
  const create = (parts) =>
    scenario({
      title: 'Counters',
      nodes: { a: counter(), b: counter(), c: counter() },
      until: ms(100),
      holds: [always('at most 1', counter, (all) => all.every(({ count }) => count <= 1))],
      verify: {},
      ...parts,
    })
  const every = ms(10)

  it.for([
    ['crashes()', crashes({ every, downFor: [1, 2] })],
    ['chaos()', chaos({ every, lastFor: [1, 2] })],
    ['a timed crash', at(1, crash('a'))],
    ['a wipe', at(1, wipe('a'))],
    ['a conditional crash', { when: () => true, fault: crash('a') }],
    ['a permanent crash', permanentFaults({ kinds: ['crash'], atMost: 1 })],
  ] as const)('a search is undecided until it has a bound for %s', ([, fault]) => {
    const subject = create({ faults: [fault] })
    const { verdict, diagnostics } = verify(subject)
    expect([verdict, listKeys(diagnostics!)]).toEqual(['undecided', ['not-exercised:crashes']])
    expect(verify(subject, { bounds: { crashes: 1 } }).verdict).toBe('verified')
    expect(verify({ ...subject, verify: { crashes: 0 } }).diagnostics).toBeUndefined()
  })

  it('pauses and partitions need no bound', () => {
    const timing = { every, lastFor: [1, 2] } as const
    expect(verify(create({ faults: [pauses(timing), partitions(timing)] })).verdict).toBe(
      'verified',
    )
  })

  it('a search that ends at its expected violation needs no bound', () => {
    const violates = [always('at most 0', counter, (all) => all.every(({ count }) => count === 0))]
    expect(verify(create({ faults: [at(1, crash('a'))], holds: [], violates })).verdict).toBe(
      'shown',
    )
  })
})
