import * as fc from 'fast-check'
import {
  always,
  constant,
  defineNode,
  ms,
  type Scenario,
  scenario,
  seconds,
  simulate,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { cases } from '../../../../cases.ts'

const tick = ms(10)

interface Watcher {
  /** The events so far, each with the time that the node read. */
  seen: string
  heardAt: number
  left: number
}

interface WatcherOptions {
  readonly waits: readonly (number | readonly [number, number])[]
  /** How long a silence must last to count as late. */
  readonly silenceTimeout: number
  readonly isStrict: boolean
}

/** Periodically sends to its peer, and reads its clock on every event. */
const watcher = defineNode<Watcher, { type: 'word' }, WatcherOptions, 'speak'>('watcher', {
  initial: () => ({ seen: '', heardAt: 0, left: 2 }),
  boot: (_state, ctx) => ctx.after(ctx.options.waits[0]!, 'speak'),
  on: {
    word(state, _message, ctx) {
      const silence = ctx.now - state.heardAt
      const { silenceTimeout, isStrict } = ctx.options
      const isLong = isStrict ? silence > silenceTimeout : silence >= silenceTimeout
      state.seen += ` ${isLong ? 'late' : 'word'}@${Math.floor(ctx.now / tick)}`
      state.heardAt = ctx.now
    },
  },
  timeout: {
    speak(state, ctx) {
      state.seen += ` speak@${Math.floor(ctx.now / tick)}`
      ctx.broadcast({ type: 'word' })
      if (--state.left > 0) ctx.after(ctx.options.waits[1]!, 'speak')
    },
  },
})

const ticks = fc.integer({ min: 1, max: 3 }).map((count) => count * tick)
const watching = fc.record({
  waits: fc.tuple(ticks, ticks),
  silenceTimeout: ticks,
  isStrict: fc.boolean(),
})

function pair(a: WatcherOptions, b: WatcherOptions, parts: Partial<Scenario> = {}): Scenario {
  return scenario({
    title: 'Two watch each other',
    nodes: { a: watcher(a), b: watcher(b) },
    until: seconds(1),
    verify: { clock: { tick, until: 12 * tick } },
    ...(parts as object),
  })
}

describe('a search with a clock', () => {
  it('reaches every state of simulations in which all events are at whole ticks', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(watching, watching, ticks, ticks, (a, b, there, back) => {
        const known = new Set<string>()
        const model = pair(a, b)
        const { verdict } = verify(model, {
          visit: ({ nodes }) => known.add(JSON.stringify([nodes.a!.state, nodes.b!.state])),
        })
        expect(verdict).toBe('verified')
        const seen: string[] = []
        const all = always('seen', watcher, (states) => seen.push(JSON.stringify(states)) > 0)
        const links = { 'a>b': { latency: constant(there) }, 'b>a': { latency: constant(back) } }
        simulate(pair(a, b, { network: { links }, holds: [all] }), { seed: 1 })
        expect(seen.length).toBeGreaterThan(4)
        for (const state of seen) expect(known).toContain(state)
      }),
      { numRuns: cases(10) },
    )
  })

  it('finds a late message, but not before the timers allow; its counterexample replays', () => {
    const options = { waits: [ms(20), ms(20)], silenceTimeout: ms(40), isStrict: false }
    const nobodyIsLate = always('nobody is late', watcher, (states) =>
      states.every(({ seen }) => !seen.includes('late')),
    )
    for (const isStrict of [false, true]) {
      const model = (until: number) =>
        verify(pair({ ...options, isStrict }, options, { holds: [nobodyIsLate] }), {
          bounds: { clock: { tick, until } },
        })
      expect(model(ms(30)).verdict).toBe('verified')
      expect(model(ms(60))).toMatchObject({ verdict: 'violated', violations: [{ replays: true }] })
    }
  })

  it('fires a timer at any tick within its range, and at no other', { tags: 'slow' }, () => {
    const options = {
      waits: [[ms(15), ms(45)], ms(10)],
      silenceTimeout: ms(10),
      isStrict: false,
    } as const
    const first = new Set<string>()
    const model = pair(options, options)
    verify(model, {
      visit: ({ nodes }) => first.add((nodes.a!.state as Watcher).seen.split(' ')[1] ?? ''),
    })
    const spoke = [...first].filter((event) => event.startsWith('speak')).sort()
    expect(spoke).toEqual(['speak@2', 'speak@3', 'speak@4'])
    // A timer that is out of budget stops time.
    const ends = new Set<number>()
    verify(model, {
      bounds: { timeouts: { a: 1, b: 0 } },
      visit: ({ nodes }) =>
        ends.add((nodes.a!.state as Watcher).heardAt + (nodes.b!.state as Watcher).heardAt),
    })
    expect(Math.max(...ends)).toBe(ms(40))
  })

  it('rejects durations that are not whole ticks, and checks that reach past the end of the clock', () => {
    const options = { waits: [ms(15), ms(10)], silenceTimeout: ms(10), isStrict: false }
    expect(() => verify(pair(options, options))).toThrow(
      /timers of 'watcher' to run for whole ticks of 10 ms .* that of 'speak' is set for 15 ms; choose a tick/,
    )
    const bounds = (verifyBounds: Scenario['verify']) => () =>
      verify(pair(options, options, { verify: verifyBounds }))
    expect(bounds({ clock: { tick, until: 0 } })).toThrow(/verify.clock.until .* in whole µs/)
    expect(bounds({ clock: { tick, until: seconds(1) } })).toThrow(
      /to stop a tick before the scenario ends/,
    )
    expect(bounds({ synchronous: true, clock: { tick, until: tick } })).toThrow(
      /no verify.synchronous .* with a clock/,
    )
    expect(bounds({ mayEnd: () => true, clock: { tick, until: tick } })).toThrow(
      /Expected no mayEnd where/,
    )
  })
})
