import * as fc from 'fast-check'
import {
  type Counterexample,
  cluster,
  defineNode,
  eventually,
  eventuallyAlways,
  ms,
  type NodeSpec,
  type NodeStates,
  type Property,
  Random,
  type Scenario,
  Stepper,
  scenario,
  seconds,
  simulate,
  type VerifyBounds,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { cases } from '../../../cases.ts'
import { type RandomProtocol, randomProtocol, tableNode } from '../random-protocol.ts'
import { findShortestLassoByDefinition } from './lassos-by-definition.ts'

type Token = { readonly type: 'token' }

interface RingOptions {
  /** The possible next holders of the token, by the name of the timer that sends it. */
  readonly next: Readonly<Record<string, string>>
  readonly begins?: true
}

/** A token ring member. It passes the token on when one of its timers fires. */
const ring = defineNode<{ hadIt: boolean }, Token, RingOptions, 'give'>('ring', {
  initial: () => ({ hadIt: false }),
  boot(state, ctx) {
    if (ctx.options.begins) hold(state, ctx)
  },
  on: { token: (state, _message, ctx) => hold(state, ctx) },
  timeout: {
    give(_state, ctx, to) {
      for (const other of Object.keys(ctx.options.next)) ctx.cancel('give', other)
      ctx.send(to, { type: 'token' })
    },
  },
})

function hold(
  state: { hadIt: boolean },
  ctx: { readonly options: RingOptions; after(delay: number, name: 'give', key: string): void },
): void {
  state.hadIt = true
  for (const to of Object.keys(ctx.options.next)) ctx.after(ms(1), 'give', to)
}

const everyoneHadIt = eventually('everyone has had the token', ring, (nodes) => {
  const waiting = nodes.findIndex(({ hadIt }) => !hadIt)
  return waiting < 0 || `n${waiting + 1} has not`
})

function tokenRing(next: Readonly<Record<string, readonly string[]>>, bounds: VerifyBounds = {}) {
  const nodes = Object.entries(next).map(([id, to]) => {
    const options = { next: Object.fromEntries(to.map((one) => [one, one])) }
    return [id, ring(id === 'n1' ? { ...options, begins: true } : options)]
  })
  return scenario({
    title: 'A token goes round',
    nodes: Object.fromEntries(nodes) as Record<string, ReturnType<typeof ring>>,
    until: seconds(1),
    holds: [everyoneHadIt],
    verify: bounds,
  })
}

/** Goes when it receives a message, but ignores messages until it is open. */
interface Door {
  isOpen: boolean
  hasGone: boolean
}

const door = defineNode<
  Door,
  { readonly type: 'go' },
  {
    readonly tells?: string
    readonly opens?: true
    readonly spins?: true
    readonly repeats?: true
  },
  'open' | 'spin' | 'tell'
>('door', {
  initial: () => ({ isOpen: false, hasGone: false }),
  boot(state, ctx) {
    const { tells, opens, spins, repeats } = ctx.options
    if (opens) ctx.after(ms(10), 'open')
    else state.isOpen = true
    if (spins) ctx.after(ms(1), 'spin')
    if (tells !== undefined) ctx.send(tells, { type: 'go' })
    if (repeats) ctx.after(ms(1), 'tell')
  },
  on: {
    go(state) {
      if (state.isOpen) state.hasGone = true
    },
  },
  timeout: {
    open(state) {
      state.isOpen = true
    },
    spin: (_state, ctx) => ctx.after(ms(1), 'spin'),
    tell(_state, ctx) {
      ctx.send(ctx.options.tells!, { type: 'go' })
      ctx.after(ms(1), 'tell')
    },
  },
})

const someoneGoes = eventually(
  'someone goes',
  door,
  (doors) => doors.some(({ hasGone }) => hasGone) || 'nobody has',
)

type Talk = { readonly type: 'ask' | 'tell' | 'thank' }

const helper = defineNode<{ wasThanked: boolean }, Talk>('helper', {
  initial: () => ({ wasThanked: false }),
  on: {
    ask({ wasThanked }, _message, ctx) {
      if (!wasThanked) ctx.reply({ type: 'tell' })
    },
    thank(state) {
      state.wasThanked = true
    },
  },
})

const forgetful = defineNode<{ knows: boolean }, Talk>('forgetful', {
  initial: () => ({ knows: false }),
  boot: (_state, ctx) => ctx.send('n1', { type: 'ask' }),
  on: {
    tell(state, _message, ctx) {
      state.knows = true
      ctx.reply({ type: 'thank' })
    },
  },
})

/** Moves through a graph along any edge. */
const walker = defineNode<
  { at: string },
  never,
  { readonly ways: Readonly<Record<string, readonly string[]>> },
  'go'
>('walker', {
  initial: () => ({ at: 'a' }),
  boot: ({ at }, ctx) => look(at, ctx),
  on: {},
  timeout: {
    go(state, ctx, to) {
      for (const other of ctx.options.ways[state.at]!) ctx.cancel('go', other)
      state.at = to
      look(to, ctx)
    },
  },
})

function look(
  at: string,
  ctx: {
    readonly options: { readonly ways: Readonly<Record<string, readonly string[]>> }
    after(delay: number, name: 'go', key: string): void
  },
): void {
  for (const to of ctx.options.ways[at]!) ctx.after(ms(1), 'go', to)
}

/** Returns the stem and cycle of a walker that never reaches home. */
function findLasso(
  ways: Readonly<Record<string, readonly string[]>>,
  others: readonly NodeSpec<unknown>[] = [],
) {
  const model = scenario({
    title: 'Someone walks about',
    nodes: {
      n1: walker({ ways }),
      ...Object.fromEntries(others.map((other, index) => [`n${index + 2}`, other])),
    },
    until: seconds(1),
    holds: [eventually('comes home', walker, ([one]) => one!.at === 'home')],
    verify: {},
  })
  const [{ steps, cycle, replays, depth }] = verify(model).violations as [Counterexample]
  expect(replays).toBe(true)
  const names = steps
    .filter(({ type }) => type !== 'begin')
    .map(({ timer }) => timer!.replace('go\n', ''))
  return {
    stem: names.slice(0, cycle! - steps.length),
    cycle: names.slice(cycle! - steps.length),
    depth,
  }
}

type DoorOptions = Parameters<typeof door>[0]

type DoorBounds = VerifyBounds<'n1' | 'n2', { readonly n1: Door; readonly n2: Door }>

function doors(
  n1: DoorOptions,
  n2: DoorOptions,
  bounds: DoorBounds = {},
  parts: { healAt?: number } = {},
) {
  return scenario({
    title: 'Doors',
    nodes: { n1: door(n1), n2: door(n2) },
    until: seconds(1),
    holds: [someoneGoes],
    verify: bounds,
    ...parts,
  })
}

describe('a liveness property', () => {
  it('holds in a ring that loses nothing', () => {
    expect(verify(tokenRing({ n1: ['n2'], n2: ['n3'], n3: ['n1'] }))).toMatchObject({
      verdict: 'verified',
      unsettled: {},
    })
  })

  it('is violated if the token can circle between two of three nodes forever', () => {
    const model = tokenRing({ n1: ['n2', 'n3'], n2: ['n1'], n3: ['n1'] })
    const { verdict, violations } = verify(model)
    expect(verdict).toBe('violated')
    const [violation] = violations
    expect(violation).toMatchObject({
      property: 'everyone has had the token',
      message: 'never true, as the last 4 steps can be repeated for ever: n3 has not',
      replays: true,
    })
    const { steps, cycle } = violation!
    expect(steps.slice(cycle!).map(({ type, node }) => `${type} ${node}`)).toHaveLength(4)
    expect(new Set(steps.slice(cycle!).map(({ node }) => node))).toEqual(new Set(['n1', 'n2']))
    // The plan runs the cycle three times.
    const { stats } = simulate(model, { plan: violation!.plan })
    expect(stats.timeouts).toBe(
      [...steps, ...steps.slice(cycle!), ...steps.slice(cycle!)].filter(
        ({ type }) => type === 'timeout',
      ).length,
    )
  })

  it('holds if steps can repeat forever only by withholding a message', () => {
    expect(verify(doors({ spins: true, tells: 'n2' }, {})).verdict).toBe('verified')
    // Two spinning nodes can alternate, which is just as unfair to the message.
    expect(verify(doors({ spins: true, tells: 'n2' }, { spins: true })).verdict).toBe('verified')
  })

  it('is violated if the run stops first', () => {
    const { verdict, violations } = verify(doors({}, {}))
    expect(verdict).toBe('violated')
    expect(violations).toMatchObject([
      {
        message: 'never true, as no further step is required: nobody has',
        cycle: null,
        depth: 0,
        replays: true,
      },
    ])
    const { violations: spinning } = verify(doors({ spins: true }, {}))
    expect(spinning).toMatchObject([{ cycle: 2, depth: 1, replays: true }])
  })

  it('is violated if the message that it needs arrives too early', () => {
    const { verdict, violations } = verify(doors({ tells: 'n2' }, { opens: true }))
    expect(verdict).toBe('violated')
    expect(violations).toMatchObject([{ depth: 2, cycle: null, replays: true }])
    // A message that stays in the network is delivered again when it is needed.
    expect(verify(doors({ tells: 'n2' }, { opens: true }, { network: 'set' })).verdict).toBe(
      'verified',
    )
  })

  it('is violated if the message is lost or reaches a crashed node', () => {
    for (const bounds of [{ drops: 1 }, { crashes: 1, mayCrash: ['n2'] }] as const) {
      const { verdict, violations } = verify(doors({ tells: 'n2' }, {}, bounds))
      expect(verdict).toBe('violated')
      expect(violations).toMatchObject([{ cycle: null, replays: true }])
    }
  })

  it('holds if a lost message is resent until it is received', () => {
    const bounds = { network: 'duplicating', drops: 2, crashes: 1 } as const
    expect(verify(doors({ tells: 'n2', repeats: true }, {}, bounds)).verdict).toBe('verified')
    // Unless the receiver stays down forever.
    const forGood = { ...bounds, restarts: 0, mayCrash: ['n2'] } as const
    expect(verify(doors({ tells: 'n2', repeats: true }, {}, forGood)).verdict).toBe('violated')
  })

  it('is undecided if a bound is reached first', () => {
    const onlyLater = { title: 'Doors', until: seconds(1), holds: [someoneGoes] }
    for (const [bounds, exhausted] of [
      [{ timeouts: 0 }, 'timeouts'],
      [{ within: ({ n2 }: { n2: Door }) => !n2.isOpen }, 'within'],
      [{ depth: 1 }, 'depth'],
    ] as const) {
      const model = scenario({
        ...onlyLater,
        nodes: { n1: door({ tells: 'n2' }), n2: door({ opens: true }) },
        verify: { ...bounds, network: 'set' } as DoorBounds,
      })
      expect(verify(model)).toMatchObject({
        verdict: 'undecided',
        exhausted,
        unsettled: { 'someone goes': exhausted },
        violations: [],
      })
    }
  })

  it('is decided if a bound blocks only steps that need not happen', () => {
    // n2 receives the message even if n1 stops spinning.
    expect(verify(doors({ tells: 'n2', spins: true }, {}, { timeouts: 1 })).verdict).toBe(
      'verified',
    )
  })

  it('may hold only before the last fault, unless the scenario heals', () => {
    const model = (parts: { healAt?: number }) =>
      scenario({
        title: 'One asks again when it has forgotten, and is answered until it has thanked',
        nodes: { n1: helper(), n2: forgetful() },
        until: seconds(1),
        holds: [eventually('n2 knows', forgetful, ([n2]) => n2!.knows)],
        verify: { crashes: 1, mayCrash: ['n2'] },
        ...parts,
      })
    expect(verify(model({})).verdict).toBe('verified')
    const { violations } = verify(model({ healAt: ms(500) }))
    expect(violations).toMatchObject([{ property: 'n2 knows', cycle: null, replays: true }])
    const types = violations[0]!.steps.map(({ type }) => type)
    // It thanks, crashes, asks again, and is ignored.
    expect(types.slice(-5)).toEqual(['deliver', 'deliver', 'crash', 'restart', 'deliver'])
  })

  it('gives the verdict shown if it is violated as expected', () => {
    const model = tokenRing({ n1: ['n2', 'n3'], n2: ['n1'], n3: ['n1'] })
    const declared: Scenario = { ...model, holds: [], violates: model.holds }
    expect(verify(declared)).toMatchObject({ verdict: 'shown', notShown: [] })
    const never: Scenario = {
      ...tokenRing({ n1: ['n2'], n2: ['n1'] }),
      holds: [],
      violates: model.holds,
    }
    expect(verify(never)).toMatchObject({
      verdict: 'violated',
      notShown: ['everyone has had the token'],
    })
  })

  it('is violated if it fails from just one initial state', () => {
    const lamp = defineNode<
      { broken: boolean; lit: boolean },
      never,
      Record<never, never>,
      'light'
    >('lamp', {
      initial: () => ({ broken: false, lit: false }),
      boot: (_state, ctx) => ctx.after(ms(1), 'light'),
      timeout: {
        light: (state) => {
          state.lit = !state.broken
        },
      },
    })
    const model = (initial: NonNullable<VerifyBounds['initial']>) =>
      verify(
        scenario({
          title: 'A lamp',
          nodes: { lamp: lamp() },
          until: seconds(1),
          holds: [eventually('there is light', lamp, ([one]) => one!.lit)],
          verify: { initial },
        }),
      )
    expect(model([{}, { lamp: { lit: true } }]).verdict).toBe('verified')
    expect(model([{}, { lamp: { broken: true } }]).violations).toMatchObject([
      {
        property: 'there is light',
        cycle: null,
        replays: true,
        plan: { initial: { lamp: { broken: true } } },
      },
    ])
  })

  it('is rejected with symmetry, which breaks per-node fairness', () => {
    const model = scenario({
      title: 'Doors',
      nodes: cluster(2, door({})),
      until: seconds(1),
      holds: [someoneGoes],
      verify: { symmetry: [['n1', 'n2']] },
    })
    expect(() => verify(model)).toThrow(/no symmetry with a liveness property .*'someone goes'/)
    expect(verify(model, { reductions: { symmetry: false } }).verdict).toBe('violated')
  })

  it('has counterexamples that satisfy the definition of weak fairness', {
    tags: 'slow',
  }, async () => {
    let cycles = 0
    await fc.assert(
      fc.property(randomProtocol, fc.nat(3), fc.boolean(), (protocol, sum, heals) => {
        const model = tableScenario(protocol, modesAre(sum), heals ? { healAt: ms(900) } : {})
        const { violations } = verify(model, { bounds: { states: 1_000 } })
        fc.pre(violations.length > 0)
        const [{ steps, cycle, replays }] = violations as [(typeof violations)[0]]
        // Healing restarts nodes that the lasso leaves down.
        if (!heals) expect(replays).toBe(true)
        if (cycle !== null) cycles++
        const walk = new Stepper(model)
        let isInitialStretch = true
        const along: { fair: Set<string>; served: string[]; state: string }[] = []
        for (const [index, step] of steps.entries()) {
          if (step.type === 'begin') continue
          isInitialStretch &&= isReached(walk, sum)
          // It may hold at the start and, in a scenario that heals, anywhere before the cycle.
          if (heals ? index >= (cycle ?? steps.length) : !isInitialStretch)
            expect(isReached(walk, sum)).toBe(false)
          if (cycle !== null && index >= cycle!)
            along.push({ ...glance(walk), served: listServed(step) })
          const choice = walk.choices.findIndex((one) => formatStep(one) === formatStep(step))
          expect(walk.take(choice)).toBe(true)
        }
        const last = glance(walk)
        expect(isReached(walk, sum)).toBe(false)
        if (cycle === null) expect([...last.fair]).toEqual([])
        else {
          expect(last.state).toBe(along[0]!.state)
          for (const name of last.fair)
            expect(
              along.some(({ fair, served }) => served.includes(name) || !fair.has(name)),
              `${name} is done justice`,
            ).toBe(true)
        }
      }),
      { numRuns: cases(150) },
    )
    expect(cycles).toBeGreaterThan(cases(10))
  })

  it('has the lasso with the shortest stem plus cycle, even if another cycle is nearer', () => {
    const ways = {
      a: ['b', 'x'],
      b: ['c'],
      c: ['d'],
      d: ['e'],
      e: ['b'],
      x: ['y'],
      y: ['z'],
      z: ['y'],
      home: [],
    }
    expect(findLasso(ways)).toEqual({ stem: ['x', 'y'], cycle: ['z', 'y'], depth: 4 })
  })

  it("has the shortest cycle, even if the cycle from the component's entry is longer", () => {
    const ways = {
      a: ['b'],
      b: ['c', 'f'],
      c: ['b', 'd'],
      d: ['e'],
      e: ['a'],
      f: ['g'],
      g: ['h'],
      h: ['b'],
    }
    expect(findLasso(ways)).toEqual({ stem: ['b'], cycle: ['c', 'b'], depth: 3 })
    // Of two lassos of equal length, the one with the shorter cycle wins.
    const square = { a: ['b'], b: ['c'], c: ['d'], d: ['a', 'c'] }
    expect(findLasso(square)).toEqual({ stem: ['b', 'c'], cycle: ['d', 'c'], depth: 4 })
  })

  it('has the shortest cycle that is fair to all actions', () => {
    // The timer of n2 is set all along.
    const { cycle, depth } = findLasso({ a: ['b'], b: ['a'] }, [door({ spins: true })])
    expect(depth).toBe(3)
    expect(cycle.toSorted()).toEqual(['a', 'b', 'spin'])
  })

  it('holds if a synchronous timer waits for messages and shorter timers, but not forever', () => {
    const model = (n1: NodeSpec<unknown>, n2: NodeSpec<unknown>, goal: Property) =>
      verify(
        scenario({
          title: 'A synchronous system',
          nodes: { n1, n2 },
          until: seconds(1),
          holds: [goal],
          verify: { synchronous: true },
        }),
      )
    const isHome = eventually('comes home', walker, ([one]) => one!.at === 'home')
    // Between two messages it can go.
    const telling = door({ tells: 'n2', repeats: true })
    expect(model(telling, walker({ ways: { a: ['home'], home: [] } }), isHome).verdict).toBe(
      'verified',
    )
    const isOpen = eventually('all are open', door, (all) => all.every((one) => one.isOpen))
    expect(model(door({ spins: true }), door({ opens: true }), isOpen)).toMatchObject({
      verdict: 'undecided',
      exhausted: 'synchronous',
    })
  })

  it('has lassos as short as those found by brute force', { tags: 'slow' }, async () => {
    const seen = new Set<string>()
    await fc.assert(
      fc.property(
        randomProtocol,
        fc.nat(3),
        fc.boolean(),
        fc.constantFrom('reach' as const, 'stay' as const, 'progress' as const),
        (protocol, sum, heals, type) => {
          const goal = type === 'progress' ? modesAreAgain(sum) : modesAre(sum, type === 'stay')
          const model = tableScenario(protocol, goal, heals ? { healAt: ms(900) } : {})
          const { verdict, violations, exhausted } = verify(model, { bounds: { states: 500 } })
          fc.pre(exhausted === null)
          const shortest = (most: number) =>
            findShortestLassoByDefinition(model, (states) => modesIn(states) === sum, most, type)
          if (verdict === 'verified') {
            expect(shortest(3)).toBe(null)
            return
          }
          const [{ steps, cycle, depth }] = violations as [Counterexample]
          fc.pre(depth <= 5)
          const length = { steps: depth, cycle: cycle === null ? 0 : steps.length - cycle! }
          expect(length).toEqual(shortest(depth))
          seen.add(
            `${type === 'reach' ? '' : 'lasting '}${length.steps - length.cycle} and ${length.cycle}`,
          )
        },
      ),
      { numRuns: cases(900, 250) },
    )
    const lengths = [
      '0 and 0',
      '3 and 0',
      'lasting 3 and 0',
      '1 and 2',
      '2 and 2',
      'lasting 2 and 2',
    ]
    // The last two are rare.
    for (const length of lengths.slice(0, cases(6, 4))) expect(seen).toContain(length)
  })

  it('has the same verdict in every search order', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(randomProtocol, fc.nat(3), fc.boolean(), (protocol, sum, heals) => {
        const model = tableScenario(protocol, modesAre(sum), heals ? { healAt: ms(900) } : {})
        const [broad, ...others] = (['breadth', 'depth', 'deepening'] as const).map((order) => {
          const { verdict, exhausted, violations } = verify(model, {
            order,
            bounds: { states: 500 },
          })
          const lengths = violations.map(({ depth, steps, cycle }) => [
            depth,
            steps.length - (cycle ?? 0),
          ])
          return { verdict, exhausted, lengths }
        })
        fc.pre(broad!.exhausted === null)
        for (const other of others) expect(other).toEqual(broad)
      }),
      { numRuns: cases(50) },
    )
  })

  it('can become undecided with fewer timeouts, but never gets the opposite verdict', {
    tags: 'slow',
  }, async () => {
    const seen = new Set<string>()
    await fc.assert(
      fc.property(randomProtocol, fc.nat(3), (protocol, sum) => {
        const model = tableScenario(protocol, modesAre(sum))
        const { verdict } = verify(model, { bounds: { states: 1_000 } })
        fc.pre(verdict !== 'undecided')
        const { timeouts } = protocol.bounds
        const { verdict: bounded } = verify(model, { bounds: { timeouts } })
        if (verdict === 'verified') expect(['verified', 'undecided']).toContain(bounded)
        seen.add(`${verdict}, ${bounded} with fewer`)
      }),
      { numRuns: cases(120, 30) },
    )
    expect(seen).toContain('verified, undecided with fewer')
    expect(seen).toContain('violated, undecided with fewer')
    expect(seen).toContain('violated, violated with fewer')
  })

  it('holds in all random runs if it is verified', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(randomProtocol, fc.nat(3), fc.nat(1_000), (protocol, sum, seed) => {
        const model = tableScenario(protocol, modesAre(sum))
        fc.pre(verify(model, { bounds: { states: 500 } }).verdict === 'verified')
        const random = new Random(`${seed}`)
        const walk = new Stepper(model)
        for (let step = 0; !isReached(walk, sum); step++) {
          expect(walk.choices.some((one) => isFair(one.type))).toBe(true)
          expect(step).toBeLessThan(5_000)
          walk.take(random.int(0, walk.choices.length - 1))
        }
      }),
      { numRuns: cases(50) },
    )
  })
})

function modesAre(sum: number, mustStay = false): Property {
  return (mustStay ? eventuallyAlways : eventually)(
    'these modes',
    tableNode({ rows: [], fuel: 0 }),
    (states) => {
      return states.reduce((all, { mode }) => all + mode, 0) === sum
    },
  )
}

/** The same goal, required infinitely often. */
function modesAreAgain(sum: number): Property {
  const { rule, ...once } = modesAre(sum)
  if (rule?.type !== 'state') throw new Error('a state decides')
  return { ...once, rule: { type: 'progress', begin: rule.begin } }
}

function modesIn(states: NodeStates): number {
  return Object.values(states).reduce((all, { state }) => all + (state as { mode: number }).mode, 0)
}

function isReached(walk: Stepper, sum: number): boolean {
  return modesIn(walk.states) === sum
}

/** Timers fire as often as they are set. */
function tableScenario(
  { tables, bounds }: RandomProtocol,
  goal: Property,
  parts: { healAt?: number } = {},
): Scenario {
  const { timeouts: _, ...others } = bounds
  return scenario({
    title: 'A table',
    nodes: Object.fromEntries(tables.map((table, index) => [`n${index + 1}`, tableNode(table)])),
    until: seconds(1),
    holds: [goal],
    verify: others,
    // The oracle is the definition of the goal, which a vacuous pass meets too.
    diagnostics: 'warn',
    ...parts,
  })
}

function isFair(type: string): boolean {
  return type === 'deliver' || type === 'timeout' || type === 'restart'
}

interface Named {
  readonly type: string
  readonly node: string
  readonly from?: string
  readonly message?: unknown
  readonly timer?: string
}

function formatStep({ type, node, from, message, timer }: Named): string {
  return JSON.stringify([type, node, from, message, timer])
}

/** Names a step, and the timeouts that it postpones. */
function listServed(step: Counterexample['steps'][number]): string[] {
  // These protocols send finitely often, so any delivery in a cycle is of a stale message.
  const settings = step.type === 'deliver' ? [] : step.settings
  const postponed = settings.map((timer) => ({ type: 'timeout', node: step.node, timer }))
  return [step, ...postponed].map(formatStep)
}

function glance(walk: Stepper) {
  const fair = new Set(walk.choices.filter(({ type }) => isFair(type)).map(formatStep))
  const messages = walk.choices.map(formatStep).sort()
  return { fair, state: JSON.stringify([walk.states, messages]) }
}
