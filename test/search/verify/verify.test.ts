import * as fc from 'fast-check'
import {
  acceptor,
  always,
  alwaysStep,
  alwaysWithMemory,
  cluster,
  defineNode,
  defineProgram,
  explain,
  learner,
  linearizable,
  ms,
  oneValueChosenByAcceptors,
  type Property,
  proposer,
  registerModel,
  scenario,
  seconds,
  simulate,
  sometimes,
  UsageError,
  type VerifyBounds,
  type VisitedState,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { cases } from '../../cases.ts'
import { createScenario, randomProtocol, tableNode } from './random-protocol.ts'

interface Counter {
  value: number
}

/**
 * Counts the messages that it receives, and sends one to its peer when its timer fires, up to three
 * times.
 */
const counter = defineNode<Counter, { type: 'tell' }, Record<never, never>, 'tell'>('counter', {
  initial: () => ({ value: 0 }),
  boot: (_state, ctx) => ctx.after(ms(10), 'tell'),
  on: {
    tell: (state) => {
      state.value++
    },
  },
  timeout: {
    tell(state, ctx) {
      ctx.broadcast({ type: 'tell' })
      ctx.note('told')
      if (state.value < 3) ctx.after(ms(10), 'tell')
    },
  },
})

const below = (limit: number) =>
  always(
    `below ${limit}`,
    counter,
    (states) => states.every(({ value }) => value < limit) || `${limit} reached`,
  )

function counters(
  verifyBounds: VerifyBounds<'n1' | 'n2', { readonly n1: Counter; readonly n2: Counter }>,
  properties: { holds?: Property[]; violates?: Property[]; reaches?: Property[] },
) {
  return scenario({
    title: 'Two count',
    nodes: cluster(2, counter()),
    until: seconds(1),
    verify: verifyBounds,
    ...properties,
  })
}

describe('verify', () => {
  it('returns verified if all states within the bounds were explored without a violation', () => {
    const { verdict, exhausted, violations } = verify(
      counters({ timeouts: 2 }, { holds: [below(3)] }),
    )
    expect({ verdict, exhausted, violations }).toEqual({
      verdict: 'verified',
      exhausted: null,
      violations: [],
    })
  })

  it('finds a shortest counterexample, with a plan that reproduces it', () => {
    const model = counters({ timeouts: 2 }, { holds: [below(2)] })
    const { verdict, violations } = verify(model)
    expect(verdict).toBe('violated')
    const [violation] = violations
    // Two timeouts at one node, and two deliveries at the other.
    expect(violation).toMatchObject({
      property: 'below 2',
      message: '2 reached',
      depth: 4,
      replays: true,
    })
    const types = violation!.steps.map(({ type }) => type)
    expect(types.filter((type) => type === 'timeout')).toHaveLength(2)
    expect(types.filter((type) => type === 'deliver')).toHaveLength(2)
    expect(simulate(model, { plan: violation!.plan }).violations[0]).toMatchObject({
      property: 'below 2',
    })
  })

  it('finds and replays violations that need a crash, a loss or a duplicate', () => {
    const forgets = alwaysStep(
      'never forgets',
      counter,
      ({ value }) => value,
      (before, after) => after >= before,
    )
    const cases = [
      [counters({ timeouts: 1, crashes: 1 }, { holds: [forgets] }), 'crash'],
      [counters({ timeouts: 1, duplicates: 1 }, { holds: [below(2)] }), 'duplicate'],
    ] as const
    for (const [model, type] of cases) {
      const { violations } = verify(model)
      expect(violations).toMatchObject([{ replays: true }])
      expect(violations[0]!.steps.map((step) => step.type)).toContain(type)
    }
    expect(verify(counters({ timeouts: 1 }, { holds: [forgets, below(2)] })).verdict).toBe(
      'verified',
    )
    const lost = verify(
      counters({ timeouts: 1, drops: 1, mayEnd: ({ n1, n2 }) => n1.value + n2.value === 2 }, {}),
    )
    expect(lost.violations).toMatchObject([{ property: 'deadlock', depth: 4 }])
    expect(lost.violations[0]!.steps.some(({ type }) => type === 'drop')).toBe(true)
  })

  it('replays every counterexample it finds, in every kind of network', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(randomProtocol, fc.nat(3), (protocol, sum) => {
        const modes = always(
          'not these modes',
          tableNode({ rows: [], fuel: 0 }),
          (states) => states.reduce((all, { mode }) => all + mode, 0) !== sum + 2,
        )
        const model = createScenario(protocol, { holds: [modes] })
        const { violations, verdict } = verify(model, { bounds: { states: 5_000 } })
        fc.pre(verdict === 'violated')
        expect(violations).toMatchObject([{ property: 'not these modes', replays: true }])
      }),
      { numRuns: cases(150) },
    )
  })

  it('visits every state that random simulations reach', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(randomProtocol, fc.nat(1_000), (protocol, seed) => {
        const { bounds } = protocol
        const model = createScenario({
          ...protocol,
          bounds: {
            ...bounds,
            network: 'duplicating',
            crashes: 0,
            drops: 0,
            duplicates: 0,
            timeouts: 3,
          },
        })
        const known = new Set<string>()
        const { verdict } = verify(model, {
          bounds: { states: 20_000 },
          visit: ({ nodes }) =>
            known.add(JSON.stringify(Object.values(nodes).map(({ state }) => state))),
        })
        fc.pre(verdict === 'verified')
        const seen: string[] = []
        const watched = {
          ...model,
          events: 30,
          holds: [
            always('seen', tableNode({ rows: [], fuel: 0 }), (states, nodes) => {
              if (nodes.every(({ up }) => up)) seen.push(JSON.stringify(states))
              return true
            }),
          ],
        }
        const { stats } = simulate(watched, { seed })
        fc.pre(stats.timeouts <= 3)
        for (const state of seen) expect(known).toContain(state)
      }),
      { numRuns: cases(100) },
    )
  })

  it('shrinks a counterexample to the timers of two proposers', { tags: 'slow' }, () => {
    const bug = 'accepts-below-its-promise'
    const model = scenario({
      title: 'An acceptor accepts below its promise',
      nodes: {
        ...cluster(2, proposer({ bug, acceptors: ['a1', 'a2', 'a3'] }), 'p'),
        ...cluster(3, acceptor({ bug, learners: ['l1'] }), 'a'),
        l1: learner({ bug, acceptors: ['a1', 'a2', 'a3'], proposers: ['p1', 'p2'] }),
      },
      until: seconds(1),
      holds: [oneValueChosenByAcceptors(3)],
      verify: { timeouts: 1, network: 'ordered' },
    })
    const { violations, depth } = verify(model)
    expect(violations).toMatchObject([
      { property: 'one value is chosen', depth: 14, replays: true },
    ])
    expect(depth).toBe(14)
    const { script } = explain(model, violations[0]!.plan, 'one value is chosen')
    expect(script).toEqual([
      'nodes p1 p2 a1 a2 a3 l1',
      'every message takes 1 ms',
      'timer#1: p1: timer propose #1 fires after 1 ms',
      'timer#2: p2: timer propose #1 fires after 2 ms',
    ])
  })

  it('reports which search bound was reached', () => {
    for (const [bounds, exhausted] of [
      [{ depth: 3 }, 'depth'],
      [{ states: 5 }, 'states'],
      [{ memory: 0 }, 'memory'],
    ] as const)
      expect(
        verify(
          counters({ timeouts: 4, duplicates: 3, crashes: 2, ...bounds }, { holds: [below(9)] }),
        ),
      ).toMatchObject({
        verdict: 'undecided',
        exhausted,
      })
    const stopped = verify(counters({ timeouts: 4, duplicates: 3, crashes: 2 }, {}), {
      stop: () => 'stopped',
    })
    expect(stopped).toMatchObject({ verdict: 'undecided', exhausted: 'stopped' })
  })

  it('counts node states and caches towards its memory bound, and stops with a partial result', {
    tags: 'slow',
  }, () => {
    // A global state is only the id of this node's state.
    const logger = defineNode<{ log: string[] }, { type: 'none' }, Record<never, never>, 'a' | 'b'>(
      'logger',
      {
        initial: () => ({ log: [] }),
        boot: (_state, ctx) => {
          ctx.after(1, 'a')
          ctx.after(1, 'b')
        },
        timeout: {
          a(state, ctx) {
            state.log.push('a')
            ctx.after(1, 'a')
          },
          b(state, ctx) {
            state.log.push('b')
            ctx.after(1, 'b')
          },
        },
      },
    )
    const logs = scenario({
      title: 'One node writes',
      nodes: { n1: logger() },
      until: seconds(1),
      reaches: [sometimes('two were written', logger, ([state]) => state!.log.length === 2)],
      verify: { memory: 5 },
    })
    for (const order of ['breadth', 'depth'] as const) {
      const { verdict, exhausted, states, bytes, reached } = verify(logs, { order })
      expect({ verdict, exhausted }).toEqual({ verdict: 'undecided', exhausted: 'memory' })
      expect(bytes).toBeGreaterThan(5_000_000)
      expect(bytes).toBeLessThan(10_000_000)
      // Each takes some 1,100 bytes, of which the visited states are a small part.
      expect(states).toBeLessThan(10_000)
      expect(reached['two were written']).toBe(2)
    }
  })

  it('is not bounded by a depth that it does not reach', () => {
    const all = verify(counters({ timeouts: 1 }, {}))
    expect(all.verdict).toBe('verified')
    expect(verify(counters({ timeouts: 1, depth: all.depth }, {})).verdict).toBe('undecided')
    expect(verify(counters({ timeouts: 1, depth: all.depth + 1 }, {})).verdict).toBe('verified')
  })

  it('does not expand states outside the within constraint', () => {
    const within = ({ n1, n2 }: { readonly n1: Counter; readonly n2: Counter }) =>
      n1.value + n2.value < 2
    const seen: number[] = []
    verify(counters({ timeouts: 2, within }, {}), {
      visit: ({ nodes }) => seen.push(value(nodes.n1!.state) + value(nodes.n2!.state)),
    })
    expect(Math.max(...seen)).toBe(1)
    // States just outside the constraint are still checked.
    expect(verify(counters({ timeouts: 2, within }, { holds: [below(2)] })).verdict).toBe(
      'violated',
    )
  })

  it('fires a synchronous timer only after all messages and shorter timers', () => {
    const punctual = defineNode<
      { seen: string },
      { type: 'tell' },
      { readonly long: number | readonly [number, number] },
      'long' | 'short'
    >('punctual', {
      initial: () => ({ seen: '' }),
      boot(_state, ctx) {
        ctx.after(ctx.options.long, 'long')
        ctx.after(ms(5), 'short')
      },
      on: {
        tell: (state) => {
          state.seen += ' tell'
        },
      },
      timeout: {
        short(state, ctx) {
          state.seen += ' short'
          ctx.broadcast({ type: 'tell' })
        },
        long: (state) => {
          state.seen += ' long'
        },
      },
    })
    const seen = (synchronous: boolean, long: number | readonly [number, number]) => {
      const model = scenario({
        title: 'Two are punctual',
        nodes: cluster(2, punctual({ long })),
        until: seconds(1),
        verify: { synchronous },
      })
      const all = new Set<string>()
      verify(model, { visit: ({ nodes }) => all.add((nodes.n1!.state as { seen: string }).seen) })
      return [...all].filter(
        (one) => one.includes('long') && one.includes('tell') && one.includes('short'),
      )
    }
    expect(seen(true, ms(10)).sort()).toEqual([' short tell long', ' tell short long'])
    expect(seen(false, ms(10))).toHaveLength(6)
    expect(() => seen(true, [ms(10), ms(20)])).toThrow(
      /set for a fixed time .* that of 'long' is drawn/,
    )
  })

  it('holds a message until its receive guard passes, and in a queue also those behind it', () => {
    type Word = { readonly type: 'first' } | { readonly type: 'second' }
    const speaker = defineNode<Record<never, never>, Word>('speaker', {
      initial: () => ({}),
      boot(_state, ctx) {
        ctx.send('hearer', { type: 'second' })
        ctx.send('hearer', { type: 'first' })
      },
    })
    const hearer = defineNode<{ heard: string }, Word, Record<never, never>, 'rest'>('hearer', {
      initial: () => ({ heard: '' }),
      boot: (_state, ctx) => ctx.after(ms(10), 'rest'),
      on: {
        first: (state) => {
          state.heard += ' first'
        },
        second: (state) => {
          state.heard += ' second'
        },
      },
      timeout: {
        rest: (state) => {
          state.heard += ' rest'
        },
      },
    })
    const ends = (bounds: VerifyBounds) => {
      const model = scenario({
        title: 'One hears in order',
        nodes: { speaker: speaker(), hearer: hearer() },
        until: seconds(1),
        verify: {
          receives: {
            hearer: ({ heard }, { type }) => type === 'first' || heard.includes('first'),
          },
        },
      })
      const all = new Set<string>()
      verify(model, {
        bounds,
        visit: ({ nodes }) => all.add((nodes.hearer!.state as { heard: string }).heard),
      })
      const longest = Math.max(...[...all].map(({ length }) => length))
      return [...all].filter(({ length }) => length === longest).sort()
    }
    expect(ends({})).toEqual([' first rest second', ' first second rest', ' rest first second'])
    expect(ends({ network: 'ordered' })).toEqual([' rest'])
    expect(ends({ synchronous: true })).toEqual([' first second rest'])
    expect(ends({ synchronous: true, network: 'ordered' })).toEqual([' rest'])
  })

  it('starts from each initial state, and explores their common states once', () => {
    const orders = ['breadth', 'depth', 'deepening'] as const
    const seen = (
      initial: NonNullable<VerifyBounds['initial']>,
      order: (typeof orders)[number] = 'breadth',
    ) => {
      const states: string[] = []
      const visit = ({ nodes, messages }: VisitedState) =>
        states.push(JSON.stringify([nodes, messages.length]))
      const { verdict } = verify(counters({}, {}), {
        order,
        visit,
        bounds: { timeouts: 1, initial },
      })
      expect(verdict).toBe('verified')
      return states.sort()
    }
    const [low, high] = [{}, { n1: { value: 1 } }]
    const apart = new Set([...seen([low]), ...seen([high])])
    expect(apart.size).toBeLessThan(seen([low]).length + seen([high]).length)
    for (const order of orders) expect(new Set(seen([low, high], order))).toEqual(apart)
    const { violations } = verify(
      counters({ timeouts: 1, initial: [low, high] }, { holds: [below(2)] }),
    )
    expect(violations).toMatchObject([{ depth: 2, replays: true, plan: { initial: high } }])
    expect(() => seen([{ n1: { valeu: 1 } }])).toThrow(
      /fields that 'counter' has .* got 'valeu'. Did you mean/,
    )
    expect(() => counters({ initial: [] }, {})).toThrow(/verify.initial .* a list of 1 or more/)
  })

  it('copies an object that an initial state holds twice, in the search and in its plan', () => {
    const marker = defineNode<{ a: number[]; b: number[][] }, never>('marker', {
      initial: () => ({ a: [], b: [] }),
      boot({ a, b }) {
        a.push(1)
        b[0]!.push(2)
      },
    })
    const empty: number[] = []
    const { violations } = verify(
      scenario({
        title: 'One array, three times',
        nodes: { n1: marker() },
        until: seconds(1),
        verify: { initial: [{ n1: { a: empty, b: [empty, empty] } }] },
        holds: [
          always('shared', marker, ([{ a, b }]) => JSON.stringify([a, b]) !== '[[1],[[2],[]]]'),
        ],
      }),
    )
    expect(violations).toMatchObject([{ property: 'shared', replays: true }])
  })

  it('returns shown for an expected violation, and reports one that does not occur', () => {
    expect(verify(counters({ timeouts: 2 }, { violates: [below(2)] }))).toMatchObject({
      verdict: 'shown',
      notShown: [],
    })
    expect(verify(counters({ timeouts: 2 }, { violates: [below(5)] }))).toMatchObject({
      verdict: 'violated',
      notShown: ['below 5'],
    })
  })

  it('reports the depth at which a situation is first reached', () => {
    const both = sometimes('both were told', counter, (states) =>
      states.every(({ value }) => value > 0),
    )
    const reached = verify(counters({ timeouts: 1 }, { reaches: [both, sometimes('told')] }))
    expect(reached).toMatchObject({
      verdict: 'verified',
      reached: { 'both were told': 4, told: 1 },
    })
    for (const order of ['breadth', 'depth', 'deepening'] as const) {
      const { witnesses } = verify(
        counters({ timeouts: 1 }, { reaches: [both, sometimes('told')] }),
        {
          order,
        },
      )
      expect(witnesses).toMatchObject([
        { situation: 'told', replays: true },
        { situation: 'both were told', replays: true },
      ])
      const { steps } = witnesses[1]!
      expect(steps.filter(({ type }) => type === 'deliver')).toHaveLength(2)
      expect(steps.filter(({ type }) => type === 'timeout')).toHaveLength(2)
    }
    const never = verify(counters({ timeouts: 0 }, { reaches: [both, sometimes('told')] }))
    expect(never).toMatchObject({
      verdict: 'violated',
      reached: { 'both were told': null, told: null },
    })
  })

  it('includes property memories in the state', () => {
    // Both orders of n1 and n2 end in the same node states; only the first to count differs.
    const first = alwaysWithMemory(
      'n1 counts first',
      counter,
      () => ({ first: null as string | null }),
      (memory, { value: counted }, { id }) => {
        if (counted > 0) memory.first ??= id
        return counted < 1 || id === 'n2' || memory.first === 'n1' || 'n2 counted first'
      },
    )
    expect(verify(counters({ timeouts: 1 }, { holds: [first] })).violations).toMatchObject([
      { depth: 4, replays: true },
    ])
  })

  it('treats a throwing handler as a violation', () => {
    const fragile = defineNode<Counter, { type: 'go' }, Record<never, never>, 'go'>('fragile', {
      initial: () => ({ value: 0 }),
      boot: (_state, ctx) => ctx.after(ms(1), 'go'),
      timeout: {
        go() {
          throw new Error('it broke')
        },
      },
    })
    const model = scenario({
      title: 'It breaks',
      nodes: { n1: fragile() },
      until: seconds(1),
      verify: {},
    })
    expect(verify(model).violations).toMatchObject([
      {
        property: 'no-crash',
        message: 'a handler of n1 (fragile) threw Error: it broke',
        replays: true,
      },
    ])
  })

  it('checks client histories, and finds a stale read', () => {
    const model = (isCareful: boolean) =>
      scenario({
        title: 'Two copies of a register',
        nodes: {
          a: copy(),
          b: copy(),
          writer: writer({ copies: ['a', 'b'], isCareful }),
          reader: reader({ copy: 'b' }),
        },
        until: seconds(1),
        holds: [linearizable(registerModel({ initial: 0 }))],
        verify: {},
      })
    expect(verify(model(true))).toMatchObject({ verdict: 'verified' })
    expect(verify(model(false)).violations).toMatchObject([
      { property: 'linearizability', replays: true },
    ])
  })

  it.each([
    ['now', /not to use ctx.now .* no time passes: .* let time pass with verify: { clock: /],
    ['load', /not to use ctx.load .* does not model CPU time/],
  ] as const)(
    'refuses a handler that uses ctx.%s, even one that hides the error',
    (what, pattern) => {
      const node = defineNode<Counter, { type: 'go' }>('curious', {
        initial: () => ({ value: 0 }),
        boot(_state, ctx) {
          try {
            ctx.note(String(ctx[what]))
          } catch {}
        },
      })
      const model = scenario({
        title: 'It asks',
        nodes: { n1: node() },
        until: seconds(1),
        verify: {},
      })
      expect(() => verify(model)).toThrow(pattern)
      expect(() => verify(model)).toThrow(UsageError)
    },
  )

  it('rejects symmetry with generator nodes, properties without a rule, and scenarios without bounds or with clocks or delays', () => {
    const program = defineProgram<Counter, { type: 'go' }>('program', {
      initial: () => ({ value: 0 }),
      *run(_state, ctx) {
        yield* ctx.sleep(1)
      },
    })
    const refused = (parts: object) => () =>
      verify(
        scenario({
          title: 'It counts',
          nodes: cluster(2, counter()),
          until: seconds(1),
          verify: {},
          ...parts,
        }),
      )
    expect(refused({ nodes: cluster(2, program()), verify: { symmetry: [['n1', 'n2']] } })).toThrow(
      /no symmetry .* n1 \(program\) is a generator/,
    )
    expect(refused({ verify: undefined })).toThrow(
      /to declare bounds .* such as verify: \{ crashes: 1/,
    )
    expect(refused({ handling: ms(1) })).toThrow(/not to use handling when it is verified/)
    expect(refused({ storage: { persist: ms(1) } })).toThrow(
      /not to use storage when it is verified/,
    )
    expect(refused({ clocks: { n1: { offset: ms(1) } } })).toThrow(
      /not to use clocks when it is verified/,
    )
    const secretive: Property = { ...below(3), name: 'secretive' }
    const { rule: _, ...withoutRule } = secretive
    expect(refused({ holds: [withoutRule] })).toThrow(/'secretive' keeps private state/)
    expect(refused({ holds: [secretive, { ...below(4), name: 'secretive' }] })).toThrow(
      /distinct names .* several named 'secretive'/,
    )
  })

  it('rejects states that are not plain data', () => {
    const node = defineNode<{ seen: WeakSet<object> }, { type: 'go' }>('collector', {
      initial: () => ({ seen: new WeakSet() }),
    })
    const model = scenario({
      title: 'It collects',
      nodes: { n1: node() },
      until: seconds(1),
      verify: {},
    })
    expect(() => verify(model)).toThrow(
      /plain data in the state of n1, got an instance of WeakSet at seen/,
    )
  })
})

const copy = defineNode<
  Counter,
  { type: 'write' | 'read' | 'written' } | { type: 'value'; value: number },
  Record<never, never>
>('copy', {
  initial: () => ({ value: 0 }),
  on: {
    write(state, _message, ctx) {
      state.value = 1
      ctx.reply({ type: 'written' })
    },
    read: ({ value: kept }, _message, ctx) => ctx.reply({ type: 'value', value: kept }),
  },
})

/** Writes to both copies, and completes after one has replied or, if careful, after both have. */
const writer = defineNode<
  { answers: number },
  { type: 'write' | 'written' },
  { copies: readonly string[]; isCareful: boolean }
>('writer', {
  initial: () => ({ answers: 0 }),
  client: true,
  boot(_state, ctx) {
    ctx.invoke({ f: 'write', value: 1 })
    ctx.broadcast({ type: 'write' }, ctx.options.copies)
  },
  on: {
    written(state, _message, ctx) {
      state.answers++
      if (state.answers === (ctx.options.isCareful ? 2 : 1)) ctx.complete(0)
    },
  },
})

const reader = defineNode<
  { operation: number },
  { type: 'read' } | { type: 'value'; value: number },
  { copy: string },
  'read'
>('reader', {
  initial: () => ({ operation: -1 }),
  client: true,
  boot: (_state, ctx) => ctx.after(ms(100), 'read'),
  timeout: {
    read(state, ctx) {
      state.operation = ctx.invoke({ f: 'read' })
      ctx.send(ctx.options.copy, { type: 'read' })
    },
  },
  on: {
    value: ({ operation }, { value: seen }, ctx) => ctx.complete(operation, seen),
  },
})

function value(state: unknown): number {
  return (state as Counter).value
}
