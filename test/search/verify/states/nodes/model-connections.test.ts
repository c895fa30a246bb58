import { describe, expect, it } from 'vitest'
import {
  always,
  at,
  crash,
  type Disconnected,
  defineNode,
  eventually,
  isolate,
  ms,
  noCrash,
  pause,
  percent,
  planOf,
  type Scenario,
  scenario,
  seconds,
  shrink,
  simulate,
  traceProperty,
  uniform,
  type VerifyBounds,
  verify,
} from '../../../../../src/engine.ts'
import {
  runParallelSearch,
  type SearchState,
} from '../../../../../src/platform/runner/verify/parallel-search.ts'
import { Random } from '../../../../../src/simulator/kernel/random.ts'
import { cases } from '../../../../cases.ts'

type Message = Disconnected | { type: 'word'; word: string }

/** Runs a script (`+` connects, `-` closes, a letter is sent), and replies to capital letters. */
const talker = defineNode<
  { done: number; line: string; heard: string[] },
  Message,
  { script: string },
  'next'
>('talker', {
  initial: () => ({ done: 0, line: '', heard: [] }),
  persistent: ['done', 'line', 'heard'],
  boot(state, ctx) {
    if (state.done < ctx.options.script.length) ctx.after([ms(1), ms(100)], 'next')
  },
  timeout: {
    next(state, ctx) {
      const word = ctx.options.script[state.done++]!
      if (word === '+') state.line = ctx.connect(ctx.peers[0]!)
      else if (word === '-') ctx.close(state.line)
      else ctx.send(state.line, { type: 'word', word })
      if (state.done < ctx.options.script.length) ctx.after([ms(1), ms(100)], 'next')
    },
  },
  on: {
    word(state, { word }, ctx) {
      state.heard.push(word)
      if (word < 'a') ctx.reply({ type: 'word', word: word.toLowerCase() })
    },
    disconnected(state, { reason }) {
      state.heard.push(reason)
    },
  },
})

const talk = (script: string, bounds: VerifyBounds<'n1' | 'n2'>) => ({
  title: 'One node talks to another',
  nodes: { n1: talker({ script }), n2: talker({ script: '' }) },
  until: seconds(8),
  verify: bounds,
})

const formatReceived = (states: readonly { heard: string[] }[]) =>
  states.map(({ heard }) => heard.join(' ')).join('|')
const never = (outcome: string) =>
  always(`never ${outcome}`, talker, (states) => formatReceived(states) !== outcome)

/** Lists every combination of what the two nodes have received in any state. */
function outcomes(script: string, bounds: VerifyBounds<'n1' | 'n2'>): string[] {
  const found = new Set<string>()
  const holds = [always('is seen', talker, (states) => found.add(formatReceived(states)).size > 0)]
  expect(verify(scenario({ ...talk(script, bounds), holds })).verdict).toBe('verified')
  return [...found].sort()
}

describe('in a search, a connection', () => {
  it('delivers once and in order despite faults on other messages, and then closes', () => {
    expect(outcomes('+aab-', { breaks: 0, drops: 1, duplicates: 1 })).toEqual([
      '|',
      '|a',
      '|a a',
      '|a a b',
      '|a a b closed',
    ])
  })

  it('overtakes another, even in a network that is ordered', () => {
    expect(outcomes('+a+b', { breaks: 0, network: 'ordered' })).toContain('|b a')
  })

  it('that was closed delivers nothing once the next has begun', () => {
    const all = outcomes('+a-+b', { breaks: 0 })
    expect(all).toContain('|b closed')
    expect(all.filter((heard) => /b.* a/.test(heard))).toEqual([])
  })

  it('can lose any suffix of what a crashed node sent', () => {
    const all = outcomes('+ab', { breaks: 0, crashes: 1, mayCrash: ['n1'] })
    expect(all.filter((heard) => heard.includes('reset'))).toEqual([
      '|a b reset',
      '|a reset',
      '|reset',
    ])
  })

  it('breaks at either end first, and at most as often as the bounds allow', () => {
    expect(outcomes('+', { breaks: 1 })).toEqual([
      'reset|',
      'reset|timed out',
      'timed out|',
      'timed out|reset',
      'timed out|timed out',
      '|',
      '|reset',
      '|timed out',
    ])
    expect(outcomes('++', { breaks: 1 })).not.toContain('timed out timed out|')
    expect(outcomes('++', { breaks: 2 })).toContain('timed out timed out|')
  })

  it('can be reset by a peer that closed it, and whose last segments were lost', () => {
    const { violations } = verify(
      scenario({ ...talk('+a-', { breaks: 1 }), holds: [never('|reset')] }),
    )
    expect(violations).toMatchObject([{ replays: true }])
    expect(outcomes('+a-', { breaks: 0 })).not.toContain('|reset')
  })

  it('gets a reply or ends even if its peer stays down, and need not break', () => {
    const verifyReply = (script: string, bounds: VerifyBounds<'n1' | 'n2'>) => {
      const holds = [eventually('n1 hears something', talker, ([n1]) => n1!.heard.length > 0)]
      return verify(scenario({ ...talk(script, bounds), holds })).verdict
    }
    expect(verifyReply('+A', { breaks: 1, crashes: 1, restarts: 0, mayCrash: ['n2'] })).toBe(
      'verified',
    )
    expect(verifyReply('+a', { breaks: 1 })).toBe('violated')
  })

  it('is rejected with a set network or symmetry', () => {
    expect(() => outcomes('+', { breaks: 0, network: 'set' })).toThrow("write network: 'unordered'")
    expect(() => outcomes('+', { breaks: 0, symmetry: [['n1', 'n2']] })).toThrow(
      'leave symmetry out',
    )
  })
})

describe('a node that is paused while its connection breaks', () => {
  /** Opens a connection and writes. When it ends, says so in a datagram. */
  const writer = defineNode('writer', {
    initial: () => ({ reason: '' }),
    boot: (_, ctx) => ctx.send(ctx.connect('store'), { type: 'write' }),
    on: {
      disconnected(state, { reason }, ctx) {
        if (ctx.options.readsReason) state.reason = reason
        ctx.output({ type: 'abandoned' })
        ctx.send('store', { type: 'abandoned' })
      },
    },
  })
  const store = defineNode('store', {
    initial: () => ({ heard: [] }),
    on: {
      write(state, _, ctx) {
        state.heard.push('write')
        ctx.output({ type: 'write' })
      },
      abandoned: (state) => state.heard.push('abandoned'),
      disconnected: (state) => state.heard.push('disconnected'),
    },
  })
  const fenced = traceProperty('fenced', {
    memory: () => ({ isAbandoned: false }),
    onOutput(memory, { value }) {
      if (value.type === 'write') return !memory.isAbandoned
      memory.isAbandoned = true
      return true
    },
  })
  const pair = (parts: object, readsReason = false) =>
    scenario({
      title: 'A writer and a store',
      nodes: { writer: writer({ readsReason }), store: store() },
      until: seconds(8),
      verify: { breaks: 1 },
      ...parts,
    })

  it('handles a message after its sender gave up, in a run', () => {
    const faults = [at(0, pause('store', { lasts: seconds(5) })), at(ms(500), isolate('store'))]
    expect(simulate(pair({ holds: [fenced], faults }), { seed: 1 }).violations).toHaveLength(1)
  })

  it.each([{}, { clock: { tick: ms(100), until: ms(200) } }])(
    'does so in a search with %o, whose counterexample pauses it',
    (bounds) => {
      const { violations } = verify(pair({ holds: [fenced] }), { bounds })
      expect(violations).toMatchObject([
        { replays: true, plan: { faults: [{ fault: { type: 'pause', node: 'store' } }] } },
      ])
    },
  )

  it('handles its backlog before anything that was sent after the break', () => {
    const inOrder = always(
      'in order',
      { writer, store },
      ({ writer: [sender], store: [receiver] }) => {
        const heard = receiver.heard.join()
        return (
          !/abandoned.*write/.test(heard) &&
          !(sender.reason === 'reset' && /^(write,)?abandoned/.test(heard))
        )
      },
    )
    const { verdicts } = verify(pair({ holds: [inOrder], violates: [fenced] }, true))
    expect(verdicts).toEqual({ 'in order': 'verified', fenced: 'shown' })
  })

  it('resets its peer before it has noticed anything', () => {
    const noticed = always(
      'noticed',
      { writer, store },
      ({ writer: [sender], store: [receiver] }) =>
        sender.reason !== 'reset' || receiver.heard.includes('disconnected'),
    )
    expect(verify(pair({ holds: [noticed] }, true)).violations).toMatchObject([{ replays: true }])
  })

  it('adds no states if neither the order of events nor the reason is read', () => {
    expect(verify(pair({})).states).toBe(17)
  })

  it('makes a search start again from a checkpoint of a version that ignored pauses', async () => {
    const saved: SearchState[] = []
    const search = (model: Scenario, bounds: VerifyBounds, from: SearchState | null) =>
      runParallelSearch(model, {
        seed: '1',
        order: 'breadth',
        walks: 1,
        bounds,
        reductions: {},
        vitals: new Int32Array(2),
        links: [],
        startWorkers() {},
        forceParallel: false,
        from,
        save: (state) => saved.push(state),
        progress() {},
        stop: () => null,
      })
    const model = pair({ holds: [fenced] })
    await search(model, { depth: 2 }, null)
    const { parts, levels } = saved[0]!
    const { findsBacklogs: _, ...older } = levels
    const countSteps = async (from: typeof older) =>
      (await search(model, {}, { parts, levels: { ...from, generated: 1_000 } })).generated
    expect(await countSteps(older)).toBe(verify(model).generated)
    expect(await countSteps(levels)).toBeGreaterThan(1_000)
  })

  it('gets a warning only if the faults allow pauses that the search does not cover', () => {
    const faults = [at(0, pause('store'))]
    const warn = (parts: object) => verify(pair(parts)).warnings ?? []
    const ordered = { holds: [noCrash], violates: [fenced] }
    const warning = [expect.stringContaining('paused or slow')]
    expect(warn({ ...ordered, faults })).toEqual(warning)
    expect(warn({ faults, verify: { breaks: 0, synchronous: true } })).toEqual(warning)
    const withCrash = { faults: [at(0, crash('store'))], verify: { breaks: 1, crashes: 0 } }
    expect(warn({ ...ordered, ...withCrash })).toEqual([])
    expect(warn({ faults })).toEqual([])
  })
})

describe.each(['+AB-', '+A-+B', '+A+B'])('of %s', (script) => {
  it('a run reproduces every outcome that a search finds', {
    tags: 'slow',
    timeout: 600_000,
  }, () => {
    const bounds = { breaks: 1, crashes: 1 }
    const violates = outcomes(script, bounds)
      .filter((_, index) => index % cases(1, 10) === 0)
      .map(never)
    const { violations } = verify(scenario({ ...talk(script, bounds), violates }))
    expect(violations).toHaveLength(violates.length)
    for (const { plan, property } of violations) {
      const holds = violates.filter(({ name }) => name === property)
      expect(
        simulate(scenario({ ...talk(script, bounds), holds }), { plan }).violations,
        property,
      ).toHaveLength(1)
    }
  })

  it('a search finds every outcome that runs produce', { tags: 'slow' }, () => {
    const searched = new Set(outcomes(script, { breaks: 2, crashes: 1 }))
    const holds = [
      always(
        'was searched',
        talker,
        (states) => searched.has(formatReceived(states)) || formatReceived(states),
      ),
    ]
    const network = { loss: percent(25), latency: uniform(ms(1), ms(80)) }
    for (let seed = 1; seed <= cases(3_000, 200); seed++) {
      const random = new Random(String(seed))
      const faults = [crash, isolate, pause].map((fault) =>
        at(
          ms(random.int(1, 900)),
          fault(random.pick(['n1', 'n2'] as const), { lasts: random.pick([ms(5), ms(1_500)]) }),
        ),
      )
      expect(
        simulate(scenario({ ...talk(script, {}), network, faults, holds }), { seed }).violations,
      ).toEqual([])
    }
  })
})

it('in a run too, a closed connection that arrives after the next delivers nothing', () => {
  const model = scenario({ ...talk('+a-+b', {}), holds: [never('|b closed')] })
  const pins = [{ from: 'n1', to: 'n2', over: 'n1~n2#1', nth: 1, arrivals: [ms(600)] }]
  const plan = { ...planOf(model, 1), network: { latency: ms(1), pins } }
  expect(simulate(model, { plan }).violations).toHaveLength(1)
})

it('a counterexample shrinks to the connection that fails', { tags: 'slow' }, () => {
  const model = scenario({ ...talk('+AB', { breaks: 1 }), holds: [never('a b timed out|A B')] })
  const { plan, property, replays } = verify(model).violations[0]!
  expect(replays).toBe(true)
  expect(shrink(model, plan, property).plan.network!.pins).toMatchObject([
    { over: 'n1~n2#1', to: 'n1', fails: 'timed out' },
  ])
})
