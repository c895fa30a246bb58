import * as fc from 'fast-check'
import {
  always,
  cluster,
  defineNode,
  defineProgram,
  later,
  ms,
  part,
  scenario,
  seconds,
  simulate,
  uniform,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'

const anything = (kind) => always('anything', kind, () => true)

/** Makes every delivery go through `step`, and changes nothing else. */
const passThrough = {
  handle: (_host, _event, proceed) => proceed(),
  send: (_from, _to, _type, message) => message,
}

/**
 * Returns the error that a scenario's handlers cause, or `null`. It must be the same on the fast
 * path, through `step` and in the model checker.
 */
function refusal(nodes, kind) {
  const subject = scenario({
    title: 'A step',
    nodes,
    until: seconds(1),
    holds: [anything(kind)],
    verify: {},
  })
  const messages = [
    simulate(subject, { seed: 1 }),
    simulate(subject, { seed: 1, interceptor: passThrough }),
    verify(subject),
  ].map(({ violations }) => violations[0]?.message ?? null)
  expect(new Set(messages).size, messages.join('\n')).toBe(1)
  return messages[0]
}

/** The first message fills the table of handlers, so the second takes the inlined path. */
function refusalOfHandler(initial, handler) {
  const kind = defineNode('node', {
    initial: () => ({ ...initial(), isWarm: false }),
    boot(_state, ctx) {
      for (const isSecond of [false, true]) ctx.send(ctx.self, { type: 'go', isSecond })
    },
    on: { go: (state, { isSecond }, ctx) => (isSecond ? handler(state, ctx) : undefined) },
    timeout: { tick() {} },
  })
  return refusal({ n1: kind() }, kind)
}

describe('the result of a handler', () => {
  const counter = () => ({ count: 0 })
  const lists = () => ({ count: 0, queue: [{ count: 5 }], last: { count: 1 } })

  it.each([
    ['a copy of the state', lists, (state) => ({ ...state, count: 1 })],
    ['a copy with a new field', lists, (state) => ({ ...state, extra: 1 })],
    ['a deep copy', lists, (state) => Object.assign(structuredClone(state), { count: 1 })],
    ['the changed fields', counter, (state) => ({ count: state.count + 1 })],
  ])('is reported if it is %s', (_what, initial, handler) => {
    expect(refusalOfHandler(initial, handler)).toContain('returned a new state')
  })

  it('is reported if it is a promise', () => {
    expect(refusalOfHandler(counter, async () => {})).toContain('returned a promise')
  })

  it.each([
    ['a number', (state) => state.count++],
    ['the state itself', (state) => Object.assign(state, { count: 1 })],
    ['an element that it removed', (state) => state.queue.shift()],
    ['a record that it assigned', (state) => (state.last = { count: 2 })],
    ['a snapshot that it stored', (state) => (state.last = { ...state, last: null })],
    ['a list', (state) => state.queue.splice(0)],
    ['an unchanged copy', (state) => ({ ...state })],
  ])('is ignored if it is %s', (_what, handler) => {
    expect(refusalOfHandler(lists, handler)).toBeNull()
  })

  it('is ignored if it is a message with all the fields of the state', () => {
    expect(refusalOfHandler(counter, (state) => ({ type: 'report', ...state }))).toBeNull()
  })
})

describe('the arguments of ctx are checked identically in run and verify', () => {
  it.each([
    ['send(to, …)', (ctx) => ctx.send('nobody', { type: 'go' })],
    ['Expected a message', (ctx) => ctx.send(ctx.self, { kind: 'go' })],
    ['whole µs', (ctx) => ctx.after(0.5, 'tick')],
    ['whole µs', (ctx) => ctx.after(-1, 'tick')],
    ['handler timeout.tock', (ctx) => ctx.after(1, 'tock')],
    ['handler disk.done', (ctx) => ctx.disk.fsync('log', 'done')],
    ['finite number', (ctx) => ctx.measure('load', Number.NaN)],
    ['locate(node)', (ctx) => ctx.locate('nobody')],
  ])('%s', (text, act) => {
    const handler = (_state, ctx) => act(ctx)
    expect(refusalOfHandler(() => ({}), handler)).toContain(text)
  })
})

describe('a broadcast without peers', () => {
  const participant = defineNode('participant', { initial: () => ({}), on: { decide() {} } })
  const coordinator = (broadcast, on = {}) =>
    defineNode('coordinator', { initial: () => ({}), boot: (_state, ctx) => broadcast(ctx), on })
  const decide = { type: 'decide' }

  it.each([(ctx) => ctx.broadcast(decide), (ctx) => ctx.broadcast(decide, ctx.peers)])(
    'is reported if no node of its kind could handle it',
    (broadcast) => {
      const nodes = { coordinator: coordinator(broadcast)(), p1: participant() }
      expect(refusal(nodes, participant)).toMatch(/to have a recipient.*'participant' handle it/)
    },
  )

  it('is fine in a cluster of one, and to an empty list', () => {
    const alone = coordinator((ctx) => ctx.broadcast(decide), { decide() {} })
    const listing = coordinator((ctx) => ctx.broadcast(decide, []))
    const unhandled = coordinator((ctx) => ctx.broadcast(decide))
    for (const kind of [alone, listing, unhandled]) expect(refusal({ n1: kind() }, kind)).toBeNull()
  })

  const run = (nodes) => {
    const subject = scenario({
      title: 'A step',
      nodes,
      until: seconds(1),
      holds: [anything(participant)],
    })
    return simulate(subject, { seed: 1 }).verdict
  }

  it('is fine where a peer may be added', () => {
    const kind = coordinator((ctx) => ctx.broadcast(decide))
    expect(run({ n1: kind(), n2: later(kind()), p1: participant() })).toBe('passed')
  })

  it('is reported if a generator of another kind may be waiting for it', () => {
    const program = defineProgram('program', { initial: () => ({}), *run() {} })
    const nodes = {
      n1: coordinator((ctx) => ctx.broadcast({ type: 'hello' }))(),
      p1: participant(),
    }
    expect(run(nodes)).toBe('passed')
    expect(run({ ...nodes, g1: program() })).toBe('violated')
  })

  it('is reported of a generator if another kind handles it', () => {
    const program = (type) =>
      defineProgram('program', {
        initial: () => ({}),
        *run(_state, ctx) {
          ctx.broadcast({ type })
          yield* ctx.sleep(1)
        },
      })
    expect(run({ n1: program('decide')(), p1: participant() })).toBe('violated')
    expect(run({ n1: program('hello')(), p1: participant() })).toBe('passed')
  })
})

describe('a nested part', () => {
  const createParent = (add, ask) => {
    const counter = part(
      'counter',
      defineNode('counter', { initial: () => ({ count: 0 }), on: { add } }),
    )
    return defineNode('holder', {
      initial: () => ({}),
      parts: [counter],
      boot: (_state, ctx) => ctx.after(1, 'ask'),
      timeout: { ask: (state, ctx) => ask(() => counter.ask(state, ctx, { type: 'add' })) },
    })
  }

  it('is reported if its handler returns a new state', () => {
    const kind = createParent(
      ({ count }) => ({ count: count + 1 }),
      (ask) => ask(),
    )
    expect(refusal({ n1: kind() }, kind)).toContain("'counter' to mutate their state")
  })

  it('gets its request even if the handler that made it returns a value', () => {
    const kind = createParent(
      (state) => state.count++,
      (ask) => [ask(), ask()].length,
    )
    const counts = always('counts to one', kind, ([{ parts }]) => parts.counter[''].state.count < 2)
    const subject = scenario({
      title: 'A part',
      nodes: { n1: kind() },
      until: seconds(1),
      holds: [counts],
    })
    expect(simulate(subject, { seed: 1 }).verdict).toBe('violated')
  })
})

it('the inlined delivery of a message behaves like step', { tags: 'slow' }, async () => {
  const acts = {
    count: (state) => state.count++,
    reply: (_state, { fuel }, ctx) => ctx.reply({ type: 'work', fuel: fuel - 1 }),
    broadcast: (_state, { fuel }, ctx) => ctx.broadcast({ type: 'work', fuel: fuel - 1 }),
    unhandled: (_state, _message, ctx) => ctx.broadcast({ type: 'noise' }),
    remember: (state, _message, ctx) =>
      (state.last = { ...ctx.caller, at: ctx.now, over: ctx.connection }),
    timer: (_state, _message, ctx) => ctx.after([1, ms(2)], 'tick'),
    throw: () => JSON.parse('{'),
    reduce: (state) => ({ ...state, count: -1 }),
  }
  const kind = defineNode('node', {
    initial: () => ({ count: 0, steps: 0, last: null }),
    persistent: ['steps'],
    boot: (_state, ctx) => ctx.broadcast({ type: 'work', fuel: 4 }),
    on: {
      work(state, message, ctx) {
        const { script } = ctx.options
        return message.fuel > 0 && acts[script[state.steps++ % script.length]](state, message, ctx)
      },
    },
    timeout: { tick: (state) => state.count++ },
  })
  const script = fc.array(fc.constantFrom(...Object.keys(acts), 'reply', 'broadcast'), {
    minLength: 1,
  })
  let deliveries = 0
  await fc.assert(
    fc.property(script, fc.nat(), (steps, seed) => {
      const subject = scenario({
        title: 'Scripted nodes',
        nodes: cluster(3, kind({ script: steps })),
        network: { latency: uniform(ms(1), ms(3)) },
        until: seconds(1),
        holds: [always('few counts', kind, (all) => all.every(({ count }) => count < 4))],
      })
      const run = (options) => {
        const { hash, events, stats, properties, violations } = simulate(subject, {
          ...{ seed, deepHash: true },
          ...options,
        })
        const failures = violations.map(({ property, node, event, message }) => [
          property,
          node,
          event,
          message,
        ])
        return { hash, events, stats, properties, failures }
      }
      const inlined = run({})
      expect(run({ interceptor: passThrough })).toEqual(inlined)
      deliveries += inlined.events
    }),
    { numRuns: 100 },
  )
  expect(deliveries).toBeGreaterThan(1_000)
})
