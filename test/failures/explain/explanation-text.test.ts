// Each scenario has one bug, and each test names the evidence that a reader needs to see it.

import {
  always,
  at,
  cluster,
  crash,
  defineNode,
  defineProgram,
  delayMessages,
  eventually,
  explanationText,
  linearizable,
  ms,
  type Plan,
  partition,
  planOf,
  registerModel,
  type Scenario,
  scenario,
  seconds,
  simulate,
  traceProperty,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { type ExplainOptions, explain } from '../../../src/failures/explain/explain.ts'
import { expectComplete, expectCompleteTimeline } from './completeness.ts'
import { unwrap } from './unwrap.ts'

/** Explains a plan as it is, without shrinking it. */
function explainUnshrunk(world: Scenario, changes: Partial<Plan> = {}, more: ExplainOptions = {}) {
  const plan = { ...planOf(world, 1), network: { latency: ms(1), pins: [] }, ...changes }
  const { property } = simulate(world, { plan }).violations[0]!
  const explanation = explain(world, plan, property, {
    stop: () => true,
    stopAnalysis: () => false,
    ...more,
  })
  expectComplete(world, explanation)
  return { ...explanation, text: unwrap(explanationText(explanation, { full: true })) }
}

type Message =
  | { type: 'put'; id: number }
  | { type: 'get'; id: number }
  | { type: 'remove'; id: number }
  | { type: 'value'; value: number | null }
type Script = readonly (readonly [delay: number, to: string, message: Message])[]

/** Sends the given messages, each after its delay in ms. */
const sender = defineProgram<object, Message, { script: Script }>('sender', {
  initial: () => ({}),
  *run(_state, ctx) {
    for (const [delay, to, message] of ctx.options.script) {
      yield* ctx.sleep(ms(delay))
      ctx.send(to, message)
    }
  },
})

/** Sends the given messages 5 ms apart, and counts the replies. */
const listener = defineNode<{ sent: number; replies: number }, Message, { script: Script }, 'next'>(
  'listener',
  {
    initial: () => ({ sent: 0, replies: 0 }),
    boot: (_state, ctx) => ctx.after(ms(5), 'next'),
    on: {
      value(state) {
        state.replies++
      },
    },
    timeout: {
      next(state, ctx) {
        const [, to, message] = ctx.options.script[state.sent++] ?? []
        if (message === undefined) return
        ctx.send(to!, message)
        ctx.after(ms(5), 'next')
      },
    },
  },
)

interface Store {
  items: Record<number, { version: number }>
  puts: number
}

function readVersion(item: { version: number }): number {
  return item.version
}

/** Items expire after 50 ms, but `remove` does not cancel the timer. */
const store = defineNode<Store, Message, Record<never, never>, 'expire'>('store', {
  initial: () => ({ items: {}, puts: 0 }),
  on: {
    put(state, { id }, ctx) {
      state.items[id] = { version: ++state.puts }
      ctx.after(ms(50), 'expire', `v${state.puts}`)
    },
    get: ({ items }, { id }, ctx) => ctx.reply({ type: 'value', value: readVersion(items[id]!) }),
    remove(state, { id }, ctx) {
      if (state.items[id] === undefined) return
      delete state.items[id]
      ctx.reply({ type: 'value', value: null })
    },
  },
  timeout: {
    expire(state) {
      state.items = {}
    },
  },
})

function createWorld(script: Script, more: Partial<Parameters<typeof scenario>[0]>): Scenario {
  return scenario({
    title: 'A store',
    nodes: { s: store(), c: sender({ script }) },
    until: seconds(1),
    ...more,
  })
}

const put = (id: number): Message => ({ type: 'put', id })

describe('the short timeline', () => {
  it('shows where a stale timer was set, the step that left it, and the pending timers', () => {
    const kept = always(
      'the second item is kept',
      store,
      ([state]) => state!.puts < 2 || 1 in state!.items,
    )
    const script: Script = [
      [1, 's', put(1)],
      [10, 's', { type: 'remove', id: 1 }],
      [10, 's', put(1)],
    ]
    const { text } = explainUnshrunk(createWorld(script, { holds: [kept] }))
    expect(text).toMatch(/2 ms {2}s gets put .*sets timer expire v1 for 50 ms/)
    expect(text).toMatch(/12 ms {2}s gets remove /)
    expect(text).toContain('52 ms  s: timeout expire v1 (set at 2 ms)')
    expect(text).toContain('pending timers: expire v2 in 20 ms')
  })

  it('shows both deliveries of a duplicated message', () => {
    const once = always('one put', store, ([state]) => state!.puts < 2)
    const pins = [{ from: 'c', to: 's', nth: 1, arrivals: [ms(1), ms(20)] }]
    const world = createWorld([[1, 's', put(1)]], { holds: [once] })
    const { text, summary } = explainUnshrunk(world, { network: { latency: ms(1), pins } })
    expect(summary[2]).toBe(
      'This run needs 1 fault: c → s put is duplicated, arriving after 1 ms and 20 ms.',
    )
    expect(text).toContain('2 ms  s gets put {id: 1} from c (by pin#1): ')
    expect(text).toContain(
      '21 ms  s gets put {id: 1} from c (duplicate, first at 2 ms; by pin#1): ',
    )
  })

  it('notes equal contents for a retry, but not for the reply to another request', () => {
    const remove = (id: number): Message => ({ type: 'remove', id })
    const script: Script = [put(1), remove(1), put(2), remove(2), put(2)].map((message) => [
      5,
      's',
      message,
    ])
    const replies = always('one reply', listener, ([state]) => state!.replies < 2)
    const nodes = { s: store(), c: listener({ script }) }
    const few = always('few puts', store, ([state]) => state!.puts < 3)
    const retried = explainUnshrunk(createWorld(script, { holds: [few] })).text
    expect(retried).toContain('26 ms  s gets put {id: 2} from c (same contents as at 16 ms)')
    const { brief } = explainUnshrunk(createWorld(script, { nodes, holds: [replies] }))
    expect(brief.story.join().match(/c gets value \{value: null\} from s:/g)).toHaveLength(2)
  })

  it.each(['output', 'message'])('has each %s that a trace property checked', (kind) => {
    const ticker = defineNode<object, Message, Record<never, never>, 'tick'>('ticker', {
      initial: () => ({}),
      boot: (_state, ctx) => ctx.after(ms(10), 'tick'),
      timeout: {
        tick(_state, ctx) {
          ctx.after(ms(10), 'tick')
          if (ctx.now % ms(300) !== 0) return
          ctx.output(put(ctx.now))
          ctx.send('s', put(ctx.now))
        },
      },
    })
    const count = (memory: { seen: number }) => ++memory.seen < 3
    const few = traceProperty('at most two', {
      memory: () => ({ seen: 0 }),
      ...(kind === 'output' ? { onOutput: count } : { onSend: count }),
    })
    const world = createWorld([], { nodes: { s: store(), t: ticker() }, holds: [few] })
    const checked = explainUnshrunk(world).brief.steps.filter(({ reasons }) =>
      reasons.includes('property'),
    )
    expect(checked.map(({ at }) => at)).toEqual([ms(300), ms(600), ms(900)])
  })

  it('attributes a message that is still in flight to its sender', () => {
    const early = always('2 is not first', store, ([state]) => state!.items[2]?.version !== 1)
    const pins = [{ from: 'c', to: 's', nth: 1, arrivals: [ms(500)] }]
    const world = createWorld(
      [
        [1, 's', put(1)],
        [1, 's', put(2)],
      ],
      { holds: [early] },
    )
    const { brief } = explainUnshrunk(world, { network: { latency: ms(1), pins } })
    expect(brief.steps[0]).toMatchObject({ entries: ['pin#1'], reasons: ['fault'] })
    expect(brief.steps[0]!.text).toContain('sends put {id: 1} to s')
  })

  it('says when a late message was sent, also if an equal one arrived meanwhile', () => {
    const once = always('one put', store, ([state]) => state!.puts < 2)
    const faults = [at(0, delayMessages({ count: 1, by: ms(300) }))]
    const script: Script = [
      [10, 's', put(1)],
      [10, 's', put(1)],
    ]
    const { text } = explainUnshrunk(createWorld(script, { faults, holds: [once] }))
    expect(text).toContain('311 ms  s gets put {id: 1} from c (sent at 10 ms; same contents')
  })

  it("shows a generator's call that times out at the line of the call", () => {
    const caller = defineProgram<{ gaveUp: boolean }, Message>('caller', {
      initial: () => ({ gaveUp: false }),
      *run(state, ctx) {
        state.gaveUp = (yield* ctx.call('s', put(1), ms(20))) === null
      },
    })
    const holds = [always('no timeout', caller, ([state]) => !state!.gaveUp)]
    const world = createWorld([], { nodes: { s: store(), c: caller() }, holds })
    const { steps } = explainUnshrunk(world, {}, { sourceOf: () => 'run.ts:1' }).brief
    expect(steps.at(-2)!.text).toContain('c: call to s times out after 20 ms (explanation-text')
    expect(steps.at(-2)!.source).toBe(steps[0]!.source)
  })

  it('shows the last write of a field on which nodes disagree, however early', () => {
    const others = Array.from({ length: 80 }, (_, id): Script[0] => [
      1,
      't',
      { type: 'remove', id },
    ])
    const agree = eventually('equal', store, ([a, b]) => a!.puts === b!.puts && a!.puts > 0)
    const world = createWorld([], {
      nodes: { s: store(), t: store(), c: sender({ script: [[1, 's', put(1)], ...others] }) },
      holds: [agree],
    })
    const { text, brief } = explainUnshrunk(world)
    expect(brief.omitted).toBeGreaterThan(0)
    expect(text).toMatch(/^> +2 ms {2}s gets put \{id: 1\}/m)
  })

  it('never folds different messages', () => {
    const few = always('few puts', store, ([state]) => state!.puts < 4)
    const world = createWorld(
      [1, 2, 3, 4].map((id) => [1, 's', put(id)]),
      { holds: [few] },
    )
    const { text } = explainUnshrunk(world)
    for (const id of [1, 2, 3, 4]) expect(text).toContain(`s gets put {id: ${id}}`)
    expect(text).not.toContain('times, until')
  })

  it('shows the lost message, the ignored retry and the states of a liveness failure', () => {
    const retries: Script = Array.from({ length: 99 }, () => [10, 's', { type: 'remove', id: 1 }])
    const world = createWorld([[1, 's', put(1)], ...retries], {
      faults: [at(0, partition([['s'], ['c']], { lasts: ms(5) }))],
      holds: [eventually('it was stored', store, ([state]) => state!.puts > 0)],
    })
    const { text, summary, brief } = explainUnshrunk(world)
    expect(summary[1]).toContain('c keeps sending remove {id: 1} to s')
    expect(text).toContain('s never gets put {id: 1} from c (partitioned)')
    expect(text).toContain(
      '(99 times, until 992 ms): changes nothing and sends nothing; given items.1: undefined',
    )
    expect(text).toContain('s  {items: {}, puts: 0}; no timer pending')
    expect(brief.steps.length).toBeLessThan(10)
  })

  it('shows the line that threw, the frames that led there and the state before the crash', () => {
    const world = createWorld(
      [
        [1, 's', put(2)],
        [1, 's', { type: 'get', id: 1 }],
      ],
      {},
    )
    const readLine = (_path: string, line: number) => `  line ${line}`
    const { text, evidence } = explainUnshrunk(world, {}, { readLine })
    expect(evidence).toEqual([
      expect.stringMatching(/^at readVersion \(explanation-text.test.ts:(\d+)\): {2}line \1$/),
      expect.stringMatching(/^at get \(explanation-text.test.ts:\d+\)/),
    ])
    expect(text).toContain('throws; given items.1: undefined')
    expect(text).toContain('s  {items: {2: {version: 1}}, puts: 1}')
  })

  it('shows the start of a node that throws in it', () => {
    const world = createWorld([], {
      nodes: { c: sender({ script: null as unknown as Script }) },
    })
    expect(explainUnshrunk(world).brief.steps[0]!.text).toBe('c starts: throws')
  })

  it('draws the smallest failing sub-history with its times', () => {
    const client = defineProgram('client', {
      initial: () => ({}),
      *run(_state, ctx) {
        for (let value = 1; value <= 30; value++) {
          const write = ctx.invoke({ f: 'write', key: 'x', value })
          yield* ctx.sleep(ms(1))
          ctx.complete(write)
          const read = ctx.invoke({ f: 'read', key: 'x' })
          yield* ctx.sleep(ms(1))
          ctx.complete(read, value === 10 ? null : value)
        }
      },
    })
    const holds = [linearizable(registerModel())]
    const world = scenario({
      title: 'A lost write',
      nodes: { c: client() },
      until: seconds(1),
      holds,
    })
    const { evidence, summary } = explainUnshrunk(world)
    expect(summary[1]).toContain('"read → null", which c got at 20 ms')
    expect(evidence).toEqual([
      expect.stringMatching(/^c {2}├──┤ +write \d+ {2}\(\d+ (µs|ms) to \d+ ms\)$/),
      'c        ├──┤     read → null  (19 ms to 20 ms)',
    ])
  })
})

describe('the analysis is bounded', () => {
  it('where handlers forward a message at first sight', () => {
    const gossiper = defineNode<
      { epoch: number; announced: number },
      { type: 'epoch'; epoch: number },
      Record<never, never>,
      'announce'
    >('gossiper', {
      initial: () => ({ epoch: 0, announced: 0 }),
      persistent: ['announced'],
      boot(_state, ctx) {
        if (ctx.self === 'n1') ctx.after(ms(100), 'announce')
      },
      timeout: {
        announce(state, ctx) {
          state.announced++
          ctx.broadcast({ type: 'epoch', epoch: ++state.epoch })
        },
      },
      on: {
        epoch(state, { epoch }, ctx) {
          if (epoch <= state.epoch) return
          state.epoch = epoch
          ctx.broadcast({ type: 'epoch', epoch })
        },
      },
    })
    const world = scenario({
      title: 'An epoch is announced twice',
      nodes: cluster(3, gossiper()),
      faults: [at(ms(150), crash('n1', { lasts: ms(10) }))],
      until: seconds(1),
      holds: [
        always(
          'fresh epochs',
          gossiper,
          (all) => all[0]!.announced < 2 || all.some(({ epoch }) => epoch !== 1),
        ),
      ],
    })
    const vitals = new Int32Array(2)
    let longestRun = 0
    const stopAnalysis = () => {
      longestRun = Math.max(longestRun, vitals[0]!)
      return false
    }
    const { text, notes } = explainUnshrunk(world, {}, { vitals, stopAnalysis })
    expect(longestRun).toBeLessThan(50)
    expect(notes).toEqual([])
    expect(text).toContain('fault#1: n1 crashes for 10 ms: epoch: 1 → 0')
  })

  it('without time for it, the whole causal history is used, with a note', () => {
    const once = always('one put', store, ([state]) => state!.puts < 2)
    const world = createWorld(
      [
        [1, 's', put(1)],
        [1, 's', put(2)],
      ],
      { holds: [once] },
    )
    const { text } = explainUnshrunk(world, {}, { stopAnalysis: () => true })
    expect(text).toContain('puts: 1 → 2')
    expect(text).toContain('not reduced to a slice, because the budget ran out')
  })

  it('a large run with a growing state is compared only near its end', { tags: 'slow' }, () => {
    const script: Script = Array.from({ length: 3_000 }, (_, id) => [0, 's', put(id)])
    const small = always('small', store, ([state]) => state!.puts < script.length)
    const { story, notes, text } = explainUnshrunk(createWorld(script, { holds: [small] }))
    expect(story.length).toBeLessThan(400)
    expect(notes).toContainEqual(expect.stringContaining('The run is long'))
    expect(text).toContain('puts: 2999 → 3000')
  })
})

// test/product/exhaustive/explanations.test.ts checks all planted bugs.
it.each([
  'paxos/bugs/forgets-its-promise',
  'two-phase-commit/bugs/aborts-when-uncertain',
  'caching/bugs/stores-without-a-token',
])('the timeline of the planted bug %s is complete', { tags: 'slow' }, (name) =>
  expectCompleteTimeline(`scenarios/${name}.ts`, 3_000),
)
