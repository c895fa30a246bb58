import { always, cluster, defineNode, scenario, seconds, sometimes, verify } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { linkSearches } from '../../../../src/search/verify/audit/reachable-layouts.ts'
import { Shards } from '../shards/in-process.ts'

/**
 * A node counts to 10 after two offers. Its states then have two orders of keys, which it lists in
 * every step.
 */
function createCounter(finish = (_state, _ctx) => {}, isFine = (_state) => true, bystanders = 0) {
  const sender = defineNode('sender', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.send(ctx.options.to, { type: 'offer' }),
  })
  const counter = defineNode('counter', {
    initial: () => ({ seen: {}, count: 0, result: null }),
    on: {
      offer({ seen }, _message, ctx) {
        seen[ctx.from] = true
        if (Object.keys(seen).length === 2) ctx.after(1, 'count')
      },
    },
    timeout: {
      count(state, ctx) {
        state.count += Object.keys(state.seen).length / 2
        if (state.count < 10) ctx.after(1, 'count')
        else finish(state, ctx)
      },
    },
  })
  const bystander = defineNode('bystander', {
    initial: () => ({ seen: {} }),
    on: { offer: ({ seen }, _message, { from }) => (seen[from] = true) },
  })
  return scenario({
    title: 'Counting',
    nodes: {
      ...cluster(2, sender({ to: 'counter' })),
      counter: counter(),
      ...(bystanders > 0 && {
        bystander: bystander(),
        ...cluster(bystanders, sender({ to: 'bystander' }), 'b'),
      }),
    },
    until: seconds(1),
    holds: [always('fine', counter, ([state]) => isFine(state))],
    verify: {},
  })
}

/** Returns the result, and whether a search without merging was complete and agreed. */
function search(model, triesExactly = true) {
  let isConfirmed = false
  const shards = new Shards(1, model, {}, {}, [], undefined, ({ audit }) => {
    const { searchExactly } = audit
    // Pretend that the audit is expensive.
    audit.searchExactly = () => {
      isConfirmed = triesExactly && searchExactly(Infinity)
      return isConfirmed
    }
  })
  shards.run(shards.levels.rounds())
  const { verdict, states, generated, handlerRuns, repeated, violations } = shards.conclude()
  const plans = violations.map(({ plan }) => plan)
  return { result: { verdict, states, generated, handlerRuns, repeated, plans }, isConfirmed }
}

const recordFirst = (state) => (state.result = Object.keys(state.seen)[0])

describe('a search without merging, in place of the audit', () => {
  it.each([
    ['nothing depends on the order', createCounter(), 'verified', true],
    ['a handler depends on it harmlessly', createCounter(recordFirst), 'verified', false],
    ...['n1', 'n2'].map((first) => [
      `a property fails if ${first} comes first`,
      createCounter(undefined, ({ seen, count }) => count < 10 || Object.keys(seen)[0] !== first),
      'violated',
      false,
    ]),
    ['it would be too large', createCounter(undefined, undefined, 4), 'verified', false],
  ])('gives the result of the audit if %s', (_, model, verdict, isConfirmed) => {
    const { result } = search(model, false)
    expect(result.verdict).toBe(verdict)
    expect(search(model)).toEqual({ result, isConfirmed })
  })

  it('names a handler that depends on the order', () => {
    expect(search(createCounter(recordFirst)).result.repeated).toMatch(/what counter does on/)
  })
})

describe('a label that is noted in one order of keys only', () => {
  const noteFirst = ({ seen }, ctx) => ctx.note(Object.keys(seen)[0])

  it.each(['n1', 'n2'])('is reached if %s has to come first', (label) => {
    const model = { ...createCounter(noteFirst), reaches: [sometimes(label)] }
    expect(verify(model)).toMatchObject({ verdict: 'verified', reached: { [label]: 12 } })
    expect(search(model).result.verdict).toBe('verified')
  })

  it('does not repeat the search if it is no target', () => {
    expect(verify(createCounter(noteFirst)).repeated).toBeUndefined()
  })
})

/** Runs a search without its audit. If `first` is given, builds on that search. */
function explore(model, reductions, first = null) {
  let local = null
  let haveSameTransitions = null
  const shards = new Shards(1, model, {}, reductions, [], undefined, ({ system, audit }) => {
    local = system.local
    if (first !== null) haveSameTransitions = linkSearches(local, first.local)
    audit.run = () => null
  })
  const { levels } = shards
  shards.run(levels.rounds())
  const listTexts = (table) => table.values.map((value) => table.toText(value)).sort()
  const result = {
    sizes: levels.progress.levels,
    generated: levels.generated,
    reached: levels.reached.map(({ property, depth }) => [property, depth]),
    states: listTexts(local.locals),
    messages: listTexts(local.envelopes),
    transitions: local.transitions.size,
  }
  return { result, local, haveSameTransitions }
}

/** n1 collects keys in the order of arrival, and passes them on to n2. */
function createGossip({ sendsCopy, readsOrder, bounds = {} }) {
  const node = defineNode('gossiper', {
    initial: () => ({ seen: {}, fromSecond: null, first: null }),
    boot: (_state, ctx) => ctx.broadcast({ type: 'keys', keys: { [ctx.self]: true } }),
    on: {
      keys(state, message, ctx) {
        state.seen = { ...state.seen, ...message.keys }
        if (ctx.from === 'n2') state.fromSecond = message.keys
        if (ctx.self === 'n1' && Object.keys(state.seen).length === 2) ctx.after(1, 'forward')
      },
    },
    timeout: {
      forward(state, ctx) {
        ctx.note('forwarded')
        if (readsOrder) state.first = Object.keys(state.seen)[0]
        ctx.send('n2', { type: 'keys', keys: sendsCopy ? { ...state.seen } : state.seen })
      },
    },
  })
  return scenario({
    title: 'Gossip',
    nodes: cluster(3, node()),
    until: seconds(1),
    reaches: [sometimes('forwarded')],
    holds: [always('fine', node, () => true)],
    verify: bounds,
  })
}

describe('a search without merging that builds on the one with merging', () => {
  it.each([{}, { sendsCopy: true }, { readsOrder: true }, { bounds: { drops: 1 } }])(
    'visits the states of one that runs on its own: %j',
    (options) => {
      const model = createGossip(options)
      const first = explore(model, {})
      const { result, haveSameTransitions } = explore(model, { layout: false }, first)
      expect(result).toEqual(explore(model, { layout: false }).result)
      expect(result.generated).toBeGreaterThan(first.result.generated)
      expect(haveSameTransitions()).toBe(!options.readsOrder)
    },
  )

  it('refuses to mutate a constant that occurs only in layouts that were left out', () => {
    const sender = defineNode('sender', {
      initial: () => ({}),
      boot: (_state, ctx) => ctx.send('hub', { type: 'offer' }),
    })
    const constant = { count: 0 }
    const hub = defineNode('hub', {
      initial: () => ({ seen: {}, tally: null }),
      on: {
        offer(state, _message, ctx) {
          state.seen[ctx.from] = true
          const order = Object.keys(state.seen)
          if (order.length < 5) return
          state.tally = /^n2,n1,n.,n.,n5$/.test(order.join()) ? constant : { count: 0 }
          ctx.after(1, 'count')
        },
      },
      timeout: { count: ({ tally }) => tally.count++ },
    })
    const nodes = { hub: hub(), ...cluster(5, sender()) }
    const model = scenario({ title: 'A constant', nodes, until: seconds(1), verify: {} })
    expect(() => explore(model, { layout: false })).toThrow(/hub mutated state.tally/)
    const first = explore(model, {})
    expect(() => explore(model, { layout: false }, first)).toThrow(/hub mutated state.tally/)
  })

  it('counts the retained outcomes as memory', () => {
    const { local } = explore(createGossip({}), {})
    const { bytes } = local
    const { length } = local.outcomes.splice(0)
    expect(bytes - local.bytes).toBeGreaterThan(200 * length)
  })

  it('runs no handler again on the layouts that the first search used', () => {
    const model = createGossip({})
    const first = explore(model, {})
    const { result } = explore(model, { layout: false }, first)
    // The first search's runner executes the handlers of both searches.
    expect(first.local.runner.runs).toBe(result.transitions)
  })
})
