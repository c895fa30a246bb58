import {
  always,
  alwaysStep,
  alwaysWithMemory,
  at,
  clockJump,
  cluster,
  defineNode,
  each,
  eventually,
  eventuallyAlways,
  explain,
  ms,
  parts,
  pause,
  planOf,
  Simulation,
  scenario,
  shrink,
  simulate,
  sometimes,
  summed,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { findFailingNodes } from '../../../../src/simulator/properties/failing-nodes.ts'

/** Takes a lease of 100 ms at the time `from`, and forgets it 200 ms later. */
const holder = defineNode('holder', {
  initial: () => ({ expiresAt: null }),
  persistent: ['expiresAt'],
  steady: ['take', 'forget'],
  boot: (_state, ctx) => ctx.after(ctx.options.from ?? ms(50), 'take'),
  timeout: {
    take(state, ctx) {
      state.expiresAt = ctx.now + ms(100)
      ctx.after(ms(200), 'forget')
    },
    forget(state) {
      state.expiresAt = null
    },
  },
})
const isExpired = ({ state, now }) => state.expiresAt !== null && now >= state.expiresAt
const isValid = (node) => node.state.expiresAt !== null && !isExpired(node)
const hasExpired = (_states, nodes) => nodes.some(isExpired)
const isFresh = each((_state, node) => !isExpired(node))
const fresh = always('fresh', holder, isFresh)
const oneLease = always(
  'one lease',
  holder,
  summed(
    (_state, node) => ({ count: Number(isValid(node)) }),
    ({ count }) => count <= 1,
  ),
)
const inTurn = { n1: holder(), n2: holder({ from: ms(150) }) }
const host = defineNode('host', {
  initial: () => ({}),
  parts: [parts('leases', holder, { initial: ['a', 'b'] })],
})

const createScenario = (property, more = {}) =>
  scenario({ title: 'Leases', nodes: { n1: holder() }, until: ms(500), holds: [property], ...more })
const run = (property, more = {}) => simulate(createScenario(property, more), { seed: 1 })

describe('a predicate that reads a clock', () => {
  it('gets the readings of its node', () => {
    const reader = defineNode('reader', {
      initial: () => ({ readings: '' }),
      boot: (_state, ctx) => ctx.after(ms(10), 'read'),
      timeout: {
        read(state, ctx) {
          state.readings = `${ctx.now} ${ctx.steadyNow}`
        },
      },
    })
    const agrees = alwaysStep(
      'agrees',
      reader,
      ({ readings }) => readings,
      (_before, after, { now, steadyNow }) => after === '' || after === `${now} ${steadyNow}`,
    )
    const clocks = { n1: { offset: ms(7), drift: 50_000 } }
    expect(run(agrees, { nodes: cluster(2, reader()), clocks }).properties[0]).toMatchObject({
      violated: false,
      exercised: 4,
    })
  })

  it.each([
    ['before a step repairs it', {}, ms(150)],
    ['after the last event', { until: ms(150) }, ms(150)],
    [
      'while its node is paused',
      { faults: [at(ms(60), pause('n1', { lasts: ms(400) }))] },
      ms(150),
    ],
    ['at an unrelated event', { faults: [at(ms(150), pause('n1', { lasts: ms(1) }))] }, ms(150)],
    ['on a fast clock', { clocks: { n1: { drift: 250_000 } } }, ms(120)],
    ['in a nested protocol', { nodes: { n1: host() } }, ms(150)],
    ['once its state is durable', { storage: { persist: ms(120) } }, ms(170)],
  ])('is violated by time alone, %s', (_case, more, time) => {
    expect(run(fresh, more).violations).toMatchObject([{ property: 'fresh', at: time }])
  })

  it('is not checked beyond the end of the run', () => {
    expect(run(fresh, { until: ms(150) - 1 }).verdict).toBe('passed')
  })

  it('does not count the expired lease of a node that has taken no step since', () => {
    expect(run(oneLease, { nodes: inTurn }).verdict).toBe('passed')
  })

  it('sees a lease that a jump of the clock revives for a moment', () => {
    const faults = [at(ms(160), clockJump('n1', -ms(11)))]
    expect(run(oneLease, { nodes: inTurn, faults }).violations).toMatchObject([{ at: ms(160) }])
  })

  it('meets a goal at the exact time', () => {
    const check = (within) => run(eventually('expires', holder, hasExpired, { within })).verdict
    expect([check(ms(150)), check(ms(150) - 1)]).toEqual(['passed', 'violated'])
  })

  it('meets a goal that only the heal has evaluated', () => {
    expect(run(eventually('expires', holder, hasExpired), { healAt: ms(60) }).verdict).toBe(
      'passed',
    )
  })

  it('loses a goal that must stay true', () => {
    const { violations } = run(eventuallyAlways('fresh', holder, isFresh, { within: ms(10) }))
    expect(violations).toMatchObject([{ at: ms(150) }])
  })

  it('reaches a situation between two steps, and leaves the run as it was', () => {
    const timed = run(oneLease, { reaches: [sometimes('expired', holder, hasExpired)] })
    expect(timed.properties[1].exercised).toBe(1)
    expect(timed.hash).toBe(run(always('true', holder, () => true)).hash)
  })

  it('fails alike when the run is stepped', () => {
    const simulation = new Simulation(createScenario(fresh), { seed: 1, record: true })
    simulation.runUntil(ms(120))
    while (simulation.step());
    const { hash, violations } = run(fresh)
    expect(simulation.run()).toMatchObject({ hash, violations })
  })

  it('keeps its violation in the shrunk plan', () => {
    const leases = createScenario(fresh)
    const faults = [at(ms(60), pause('n1', { lasts: ms(1) }))]
    const { plan } = shrink(leases, { ...planOf(leases, 1), faults }, 'fresh')
    expect(plan.faults).toEqual([])
    expect(simulate(leases, { plan }).violations).toMatchObject([{ node: null }])
  })

  it('needs a run with an end', () => {
    expect(() => createScenario(oneLease, { until: Infinity })).toThrow('until')
    const simulation = new Simulation(createScenario(oneLease), { seed: 1 })
    simulation.runUntil(Infinity)
    expect(simulation.now).toBe(ms(500))
  })

  it('is explained with the readings', () => {
    const leases = createScenario(fresh)
    const { statesRead, overview } = explain(leases, planOf(leases, 1), 'fresh')
    expect(statesRead).toContain('now: 150000')
    expect(JSON.stringify(overview)).toContain('node.now: 150000')
  })

  it('blames the node whose lease has expired on its own clock', () => {
    const nodes = [
      { id: 'n1', now: 10, state: { expiresAt: 20 } },
      { id: 'n2', now: 900, state: { expiresAt: 800 } },
    ].map((node) => ({ ...node, kind: 'holder' }))
    expect(findFailingNodes(nodes, fresh.rule.begin)).toEqual(['n2'])
  })
})

describe('verify', () => {
  const clock = { tick: ms(50), until: ms(300) }
  const isEarly = (_first, _second, { now }) => now < ms(200)

  it.each([
    ['an invariant', fresh, {}],
    ['an invariant of parts', fresh, { nodes: { n1: host() } }],
    ['a step', alwaysStep('early', holder, (state) => state, isEarly), {}],
    ['a memory', alwaysWithMemory('early', holder, () => ({}), isEarly), {}],
  ])('gives a clock to %s', (_case, property, more) => {
    expect(verify(createScenario(property, { ...more, verify: { clock } })).verdict).toBe(
      'violated',
    )
  })

  it('checks the state after a tick, and the counterexample fails in a run', () => {
    const leases = createScenario(fresh, { verify: { clock: { ...clock, until: ms(150) } } })
    const [{ plan }] = verify(leases).violations
    expect(simulate(leases, { plan }).verdict).toBe('violated')
  })

  it('verifies leases that follow each other', () => {
    expect(verify(createScenario(oneLease, { nodes: inTurn, verify: { clock } })).verdict).toBe(
      'verified',
    )
  })

  it('refuses to read a clock without the bound', () => {
    const idle = defineNode('holder', { initial: () => ({ expiresAt: null }) })
    expect(() => verify(createScenario(fresh, { nodes: { n1: idle() }, verify: {} }))).toThrow(
      'the bound clock',
    )
  })
})

describe.each([
  ['always', (check) => always('copied', holder, (_, nodes) => nodes.every(check))],
  [
    'each',
    (check) =>
      always(
        'copied',
        holder,
        each((_, node) => check(node)),
      ),
  ],
  [
    'alwaysStep',
    (check) =>
      alwaysStep(
        'copied',
        holder,
        ({ expiresAt }) => expiresAt,
        (_a, _b, node) => check(node),
      ),
  ],
  [
    'alwaysWithMemory',
    (check) =>
      alwaysWithMemory(
        'copied',
        holder,
        () => ({}),
        (_a, _b, node) => check(node),
      ),
  ],
])('a copy of a node in %s', (_, createProperty) => {
  describe.each([
    ['a node', holder],
    ['a nested protocol', host],
  ])('of %s', (_kind, kind) => {
    const clock = { tick: ms(50), until: ms(300) }
    const createPair = (check, bounds) =>
      [(node) => check({ ...node }), check].map((each) =>
        createScenario(createProperty(each), { nodes: { n1: kind() }, verify: bounds }),
      )
    const isEarly = ({ now, steadyNow }) => !(now >= ms(200) && steadyNow > 0)
    const ignoresClocks = ({ id, up, isThere, state }) =>
      id === 'n1' && up !== undefined && isThere && state.expiresAt !== 1

    it.each([
      [isEarly, 'violated'],
      [ignoresClocks, 'passed'],
    ])('gives the results of the node itself: %o', (check, verdict) => {
      const [copied, direct] = createPair(check, { clock }).map((world) => {
        const { hash, verdict } = simulate(world, { seed: 1 })
        const { states, violations } = verify(world)
        return { hash, verdict, states, violations: violations.length }
      })
      expect(copied).toEqual({ ...direct, verdict })
    })

    it('needs the bound clock only if it uses a clock', () => {
      const timeless = defineNode('holder', {
        initial: () => ({ expiresAt: null }),
        boot(state) {
          state.expiresAt = 0
        },
      })
      const outer = defineNode('host', {
        initial: () => ({}),
        parts: [parts('leases', timeless, { initial: ['a'] })],
      })
      const nodes = { n1: kind === host ? outer() : timeless() }
      const check = (predicate) =>
        verify(createScenario(createProperty(predicate), { nodes, verify: {} }))
      expect(check((node) => ignoresClocks({ ...node }))).toMatchObject({
        verdict: 'verified',
        states: check(ignoresClocks).states,
      })
      expect(() => check(({ id: _id, ...rest }) => isEarly(rest))).toThrow('bound clock')
      expect(() => check((node) => ignoresClocks({ ...node }) && node.now !== 1)).toThrow(
        'bound clock',
      )
    })
  })
})

it('a report lists what a predicate read from a copy of a node', () => {
  const world = createScenario(always('fresh', holder, (_, [node]) => !isExpired({ ...node })))
  expect(explain(world, planOf(world, 1), 'fresh').statesRead).toMatch(/expiresAt.*now: /s)
})
