import * as fc from 'fast-check'
import {
  always,
  at,
  cluster,
  crash,
  defineNode,
  defineProgram,
  eventually,
  ms,
  percent,
  Simulation,
  scenario,
  seconds,
  uniform,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { runSearch } from '../../../../../src/search/verify/verify.ts'
import { cases } from '../../../../cases.ts'
import { verifyWithShards } from '../../shards/in-process.ts'

const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  on: { add: (state, { job }, ctx) => ctx.reply({ type: 'added', count: ++state.count, job }) },
})

/** Verifies one generator beside a counter. `seen` must never be `forbidden`. */
function verifyGenerator(run, bounds = {}, forbidden = 'bad', rest = {}) {
  const node = defineProgram('node', { initial: () => ({ seen: '' }), run, ...rest })
  return verify(
    scenario({
      title: 'A generator',
      nodes: { g: node(), s: counter() },
      until: seconds(1),
      holds: [always('allowed', node, ([state]) => state?.seen !== forbidden)],
      verify: bounds,
    }),
  )
}

describe("the guide's lock", () => {
  const client = defineProgram('client', {
    initial: () => ({ holds: false }),
    *run(state, ctx) {
      for (;;) {
        yield* ctx.sleep(ms(10))
        state.holds = (yield* ctx.call('server', { type: 'acquire' }, ms(20))) !== null
        yield* ctx.sleep(ms(50))
        if (state.holds) ctx.send('server', { type: 'release' })
        state.holds = false
      }
    },
  })
  const verifyLock = (persistent, network) => {
    const server = defineNode('server', {
      initial: () => ({ holder: null }),
      persistent,
      on: {
        acquire(state, _message, ctx) {
          state.holder ??= ctx.from
          if (state.holder === ctx.from) ctx.reply({ type: 'granted' })
        },
        release(state, _message, ctx) {
          if (state.holder === ctx.from) state.holder = null
        },
      },
    })
    return verify(
      scenario({
        title: 'A lock',
        nodes: { server: server(), ...cluster(2, client(), 'c') },
        until: seconds(1),
        holds: [always('exclusion', client, (all) => all.filter(({ holds }) => holds).length <= 1)],
        verify: { network, crashes: 1, mayCrash: ['server'], timeouts: 3, mayFire: ['wake-up'] },
      }),
    )
  }

  it.each([
    [[], 'ordered', 'violated'],
    [['holder'], 'ordered', 'verified'],
    // A release can be overtaken by the same client's next acquire.
    [['holder'], 'unordered', 'violated'],
  ])('with persistent %j on an %s network is %s', (persistent, network, verdict) => {
    const result = verifyLock(persistent, network)
    expect(result.verdict).toBe(verdict)
    expect(result.violations.every(({ replays }) => replays)).toBe(true)
  })
})

it('keeps apart states that differ only in a local variable', () => {
  const result = verifyGenerator(function* (state, ctx) {
    const reply = yield* ctx.call('s', { type: 'add' }, ms(1))
    yield* ctx.sleep(ms(1))
    state.seen = reply === null ? 'bad' : 'good'
  })
  expect(result.violations).toMatchObject([{ property: 'allowed', replays: true }])
})

it('shows a generator the same ctx.from as a run does', () => {
  const result = verifyGenerator(function* (state, ctx) {
    const reply = yield* ctx.call('s', { type: 'add' }, ms(1))
    if (reply !== null && ctx.from === 'g') state.seen = 'bad'
  })
  expect(result.violations).toMatchObject([{ property: 'allowed', replays: true }])
})

it('discards the reply to a request from before a crash', () => {
  function* run(state, ctx) {
    const job = state.seen.length
    state.seen += '.'
    const reply = yield* ctx.call('s', { type: 'add', job }, ms(1))
    if (reply !== null && reply.job !== job) state.seen = 'bad'
  }
  expect(verifyGenerator(run, { crashes: 1 }, 'bad', { persistent: ['seen'] }).verdict).toBe(
    'verified',
  )
})

it.each([
  [true, 'verified'],
  [false, 'violated'],
])('replays reads of the disk: with fsync %s, a file is %s', (syncs, verdict) => {
  function* run(state, ctx) {
    const { disk } = ctx
    const stored = disk.read('log').length
    if (state.seen === 'written' && stored === 0) state.seen = 'bad'
    if (state.seen !== '') return
    disk.append('log', Uint8Array.of(1))
    yield* syncs ? ctx.fsync('log') : ctx.sleep(1)
    state.seen = 'written'
  }
  const bounds = { crashes: 1, mayCrash: ['g'] }
  expect(verifyGenerator(run, bounds, 'bad', { persistent: ['seen'] }).verdict).toBe(verdict)
})

it('replays connections and the clock', () => {
  function* run(state, ctx) {
    const connection = ctx.connect('s')
    const start = ctx.now
    yield* ctx.sleep(ms(10))
    const reply = yield* ctx.call(connection, { type: 'add' }, ms(10))
    state.seen = `${reply?.count} after ${Math.round((ctx.now - start) / ms(10))}`
  }
  const bounds = { breaks: 0, clock: { tick: ms(10), until: ms(30) } }
  expect(verifyGenerator(run, bounds, '1 after 1').violations).toMatchObject([{ replays: true }])
  expect(verifyGenerator(run, bounds, '1 after 0').verdict).toBe('verified')
})

it('finds a generator that waits for ever', () => {
  const waiter = defineProgram('waiter', {
    initial: () => ({ isDone: false }),
    *run(state, ctx) {
      ctx.send('s', { type: 'add' })
      yield* ctx.receive()
      state.isDone = true
    },
  })
  const verifyWith = (drops) =>
    verify(
      scenario({
        title: 'No retry',
        nodes: { g: waiter(), s: counter() },
        until: seconds(1),
        holds: [eventually('done', waiter, (all) => all.every(({ isDone }) => isDone))],
        verify: { drops },
      }),
    ).verdict
  expect([verifyWith(0), verifyWith(1)]).toEqual(['verified', 'violated'])
})

it('reports an exception as a violation, and an endless loop as undecided', () => {
  const thrown = verifyGenerator(function* (_state, ctx) {
    const reply = yield* ctx.call('s', { type: 'add' }, 1)
    ctx.note(reply.type)
  })
  expect(thrown.violations).toMatchObject([{ property: 'no-crash', replays: true }])
  const forgotten = verifyGenerator(function* (_state, ctx) {
    yield* ctx.sleep(1)
    ctx.sleep(1)
  })
  expect(forgotten.violations[0].message).toContain('write yield* ctx.sleep')
  function* endless(_state, ctx) {
    for (;;) yield* ctx.sleep(1)
  }
  expect(verifyGenerator(endless, { states: 20 }).verdict).toBe('undecided')
})

let moduleCount = 0

it.each([
  [
    /mutated one that is shared/,
    function* (_state, ctx) {
      const job = []
      ctx.send('s', { type: 'add', job })
      yield* ctx.sleep(1)
      job.push(1)
    },
  ],
  [
    /identity of an object|compare objects with ===/,
    function* (state, ctx) {
      const job = { id: 1 }
      const reply = yield* ctx.call('s', { type: 'add', job }, 1)
      if (reply?.job === job) state.seen = 'bad'
    },
  ],
  [
    /module variable/,
    function* (state, ctx) {
      state.seen = `${moduleCount++}`
      yield* ctx.sleep(1)
    },
  ],
  [
    /ctx.work/,
    function* (_state, ctx) {
      yield* ctx.work(1)
    },
  ],
])('refuses what it cannot explore: %s', (message, run) => {
  expect(() => verifyGenerator(run)).toThrow(message)
})

describe('random generators', () => {
  const instructions = {
    *sleep(_peer, ctx) {
      yield* ctx.sleep(ms(3))
    },
    *send(peer, ctx, memory) {
      yield* []
      ctx.send(peer, { type: 'add', job: memory.length % 2 ? { x: 1, y: 1 } : { y: 1, x: 1 } })
    },
    *call(peer, ctx) {
      return (yield* ctx.call(peer, { type: 'add' }, ms(6)))?.count
    },
    *gather(peer, ctx) {
      const replies = yield* ctx.gather([peer, 's'], { type: 'add' }, 1, ms(6))
      return replies.map(({ from }) => from)
    },
    *serve(_peer, ctx, memory) {
      const received = yield* ctx.receive(ms(6))
      if (received === null) return 'none'
      ctx.replyTo(received.caller, { type: 'added', count: memory.length })
      return `${received.from} ${Object.keys(received.message.job ?? {})}`
    },
  }
  // Results stay in a local variable until the end, where a merge by state alone would lose them.
  const node = defineProgram('node', {
    initial: () => ({ seen: '' }),
    *run(state, ctx) {
      let memory = ''
      for (const [name, to] of ctx.options.steps)
        memory += `${yield* instructions[name](to === 'peer' ? ctx.peers[0] : to, ctx, memory)};`
      state.seen = memory
    },
  })
  const step = fc.tuple(fc.constantFrom(...Object.keys(instructions)), fc.constantFrom('peer', 's'))
  const steps = fc.noBias(fc.array(step, { minLength: 1, maxLength: 2 }))
  const fault = fc.constantFrom('none', 'none', 'crash', 'drop', 'duplicate', 'ordered')

  it('reach in a search whatever they reach in a run, with any reductions and threads', {
    tags: 'slow',
  }, async () => {
    let found = 0
    const property = fc.property(steps, steps, fault, fc.nat(), (first, second, kind, seed) => {
      const parts = {
        title: 'Random generators',
        nodes: { a: node({ steps: first }), b: node({ steps: second }), s: counter() },
        network: {
          latency: uniform(ms(1), ms(5)),
          order: kind === 'ordered' ? 'fifo' : 'free',
          loss: percent(kind === 'drop' ? 20 : 0),
          duplication: percent(kind === 'duplicate' ? 20 : 0),
        },
        faults: kind === 'crash' ? [at(ms(2), crash('a', { lasts: ms(1) }))] : [],
        until: seconds(1),
      }
      const simulation = new Simulation(scenario(parts), { seed })
      const { stats } = simulation.run()
      const { states } = simulation
      const duplicated = Object.values(stats.messages).map((counts) => counts.duplicated)
      const model = scenario({
        ...parts,
        holds: [
          always('other', node, ([a, b]) => a?.seen !== states.a.seen || b?.seen !== states.b.seen),
        ],
        verify: {
          network: kind === 'ordered' ? 'ordered' : 'unordered',
          crashes: kind === 'crash' ? 1 : 0,
          mayCrash: ['a'],
          drops: stats.dropped.loss,
          duplicates: duplicated.reduce((sum, count) => sum + count, 0),
          states: 2_000,
        },
      })
      const searches = [
        runSearch(model, {}),
        runSearch(model, { reductions: { unheard: false, idle: false, layout: false } }),
        runSearch(model, { reductions: { sleep: true } }),
        verifyWithShards(2, model, {}, {}),
      ]
      for (const { verdict, violations } of searches) {
        expect(verdict).not.toBe('verified')
        expect(violations.every(({ replays }) => replays)).toBe(true)
      }
      if (searches[0].verdict === 'violated') found++
    })
    const numRuns = cases(120, 10)
    await fc.assert(property, { numRuns })
    expect(found).toBeGreaterThan(numRuns / 2)
  })
})
