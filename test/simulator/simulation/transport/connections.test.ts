import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  at,
  type Context,
  chaos,
  constant,
  crash,
  type Disconnected,
  defineNode,
  defineProgram,
  isolate,
  megabytes,
  ms,
  type NetworkOptions,
  type NodeSpec,
  partitionOneWay,
  parts,
  percent,
  type Run,
  rewind,
  type ScenarioParts,
  scenario,
  seconds,
  simulate,
  verify,
} from '../../../../src/engine.ts'

type Message = Disconnected | { type: 'word'; word: number; connection: string }

interface Talker {
  connection: string
  said: number
  /** The messages received on each connection in order, and its disconnect reason. */
  heard: Record<string, (number | string)[]>
  /** When it was notified of a disconnect, in ms. */
  toldAt: number | null
}

interface Options {
  /** The node to connect to. */
  to?: string
  words?: number
  every?: number
  closes?: boolean
  again?: boolean
}

type Ctx = Context<Message, Options, 'speak'>

const talker = defineNode<Talker, Message, Options, 'speak'>('talker', {
  initial: () => ({ connection: '', said: 0, heard: {}, toldAt: null }),
  boot: connect,
  on: {
    word(state, { word, connection }, ctx) {
      expect(connection).toBe(ctx.connection)
      state.heard[connection] ??= []
      state.heard[connection].push(word)
    },
    disconnected(state, { reason }, ctx) {
      state.heard[ctx.connection] ??= []
      state.heard[ctx.connection]!.push(reason)
      state.toldAt = ctx.now / 1000
      if (ctx.options.again) connect(state, ctx)
    },
  },
  timeout: {
    speak(state, ctx) {
      const { words = 1_000_000, every = ms(10), closes = false } = ctx.options
      state.said++
      ctx.send(state.connection, { type: 'word', word: state.said, connection: state.connection })
      if (state.said < words) ctx.after(every, 'speak')
      else if (closes) ctx.close(state.connection)
    },
  },
})

function connect(state: Talker, ctx: Ctx): void {
  if (ctx.options.to === undefined) return
  state.connection = ctx.connect(ctx.options.to)
  state.said = 0
  ctx.after(0, 'speak')
}

interface Setup {
  alice?: Options
  network?: NetworkOptions
  faults?: ScenarioParts<Record<'alice' | 'bob', NodeSpec>>['faults']
  handling?: number
}

const talk = ({ alice = {}, network = {}, faults = [], handling = 0 }: Setup) =>
  scenario({
    title: 'Alice talks to Bob',
    nodes: { alice: talker({ to: 'bob', ...alice }), bob: talker() },
    network,
    faults,
    handling,
    until: seconds(10),
  })

function statesAfter(setup: Setup, seed = 1): { alice: Talker; bob: Talker; run: Run } {
  const run = simulate(talk(setup), { seed, record: true })
  expect(run.violations).toEqual([])
  const { alice, bob } = rewind(run.trace!, run.endedAt) as unknown as {
    alice: Talker
    bob: Talker
  }
  return { alice, bob, run }
}

const upTo = (last: number) => Array.from({ length: last }, (_, index) => index + 1)

describe('a connection', () => {
  it('delivers each message once and in order, despite network faults', () => {
    const network = { loss: percent(10), duplication: percent(20), corruption: percent(5) }
    const { alice, bob, run } = statesAfter({ alice: { words: 60 }, network })
    expect(bob.heard).toEqual({ 'alice~bob#1': upTo(60) })
    expect(alice.toldAt).toBeNull()
    expect(run.stats.messages.word).toMatchObject({
      sent: 60,
      delivered: 60,
      dropped: 0,
      inFlight: 0,
    })
  })

  it('delivers earlier messages after a close, then notifies only the other end', () => {
    const { alice, bob } = statesAfter({
      alice: { words: 5, every: 0, closes: true },
      network: { loss: percent(30) },
    })
    expect(bob.heard).toEqual({ 'alice~bob#1': [...upTo(5), 'closed'] })
    expect(alice.heard).toEqual({})
  })

  it('outlasts a short partition, and ends on both sides in a long one', () => {
    const cut = (lasts: number) => ({ at: ms(1_500), fault: isolate('bob' as const, { lasts }) })
    const short = statesAfter({ alice: { words: 200 }, faults: [cut(ms(500))] })
    expect(short.bob.heard['alice~bob#1']).toEqual(upTo(200))
    const long = statesAfter({ faults: [cut(seconds(5))] })
    expect(long.alice.heard['alice~bob#1']).toEqual(['timed out'])
    // Alice is sending, so she misses an acknowledgement at once. Bob probes only after an idle
    // period.
    expect(long.alice.toldAt).toBeGreaterThanOrEqual(2_500)
    expect(long.alice.toldAt).toBeLessThan(2_600)
    expect(long.bob.heard['alice~bob#1']!.at(-1)).toBe('timed out')
    expect(long.bob.toldAt).toBeGreaterThanOrEqual(3_000)
    expect(long.bob.toldAt).toBeLessThanOrEqual(3_100)
  })

  it('ends on one side first if only acknowledgements are lost', () => {
    const { alice, bob } = statesAfter({
      alice: { every: ms(100) },
      faults: [
        { at: ms(1_500), fault: partitionOneWay(['bob'], ['alice'], { lasts: seconds(3) }) },
      ],
    })
    expect(alice.heard['alice~bob#1']).toEqual(['timed out'])
    expect(bob.toldAt).toBeGreaterThan(alice.toldAt!)
  })

  it('is reset by a peer that has restarted, and times out when it stays down', () => {
    const restarted = statesAfter({
      faults: [{ at: seconds(1), fault: crash('bob', { lasts: ms(50) }) }],
    })
    expect(restarted.alice.heard['alice~bob#1']).toEqual(['reset'])
    expect(restarted.alice.toldAt).toBeLessThan(1_300)
    const down = statesAfter({ faults: [{ at: seconds(1), fault: crash('bob') }] })
    expect(down.alice.heard['alice~bob#1']).toEqual(['timed out'])
  })

  it('detects a dead peer by keep-alive when idle', () => {
    const { bob } = statesAfter({
      network: { connections: { keepAlive: ms(300), timeout: ms(500) } },
      faults: [{ at: seconds(1), fault: crash('alice') }],
    })
    expect(bob.heard['alice~bob#1']!.at(-1)).toBe('timed out')
    expect(bob.toldAt).toBeLessThanOrEqual(1_900)
  })

  it('never delivers after a newer connection has started, under any faults', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(fc.nat(), (seed) => {
        const setup = { alice: { again: true }, network: { loss: percent(5) } }
        const faults = [chaos({ every: ms(400) })]
        const { bob, alice, run } = statesAfter({ ...setup, faults }, seed)
        for (const heard of [...Object.values(bob.heard), ...Object.values(alice.heard)]) {
          const words = heard.filter((word) => typeof word === 'number')
          // A restarted node has forgotten its earlier messages.
          expect(words).toEqual(words.map((_, index) => (words[0] as number) + index))
          expect(heard.slice(0, -1).every((word) => typeof word === 'number')).toBe(true)
        }
        const { word } = run.stats.messages
        expect(word!.sent).toBe(word!.delivered + word!.dropped + word!.inFlight)
        const order = [...run.trace!.events]
          .filter(
            ({ kind, node, detail }) =>
              kind === 'deliver' && node === 'bob' && 'word' in (detail as object),
          )
          .map(({ detail }) => Number((detail as { connection: string }).connection.split('#')[1]))
        expect(order).toEqual([...order].sort((a, b) => a - b))
      }),
      { numRuns: 10 },
    )
  })

  it('makes the same run whether it is recorded, handled immutably or rewound', () => {
    const setup = talk({
      alice: { again: true },
      faults: [chaos({ every: ms(400) })],
      network: { loss: percent(5) },
    })
    const { hash } = simulate(setup, { seed: 7 })
    expect(simulate(setup, { seed: 7, record: true }).hash).toBe(hash)
    expect(simulate(setup, { seed: 7, states: 'immutable' }).hash).toBe(hash)
    expect(simulate(setup, { seed: 7, recordSent: true }).hash).toBe(hash)
  })

  it('keeps the order of messages that wait for a slow node', () => {
    const { bob } = statesAfter({ alice: { words: 50, every: 0 }, handling: ms(2) })
    expect(bob.heard).toEqual({ 'alice~bob#1': upTo(50) })
  })

  it('that its initiator closes before a crash ends gracefully for the peer', () => {
    const network = { latency: constant(ms(20)) }
    const faults = [at(ms(50), crash('alice'))]
    const { bob } = statesAfter({ alice: { words: 3, closes: true }, network, faults })
    expect(bob.heard).toEqual({ 'alice~bob#1': [1, 2, 3, 'closed'] })
  })
})

describe('generator nodes', () => {
  type Talk = Disconnected | { type: 'ask'; value: number } | { type: 'answer'; value: number }
  const server = defineNode<{ asked: number }, Talk>('server', {
    initial: () => ({ asked: 0 }),
    on: {
      ask(state, { value }, ctx) {
        state.asked++
        ctx.reply({ type: 'answer', value: value * 2 })
        if (value === 3) ctx.close(ctx.connection)
      },
    },
  })
  const client = defineProgram<{ got: unknown[] }, Talk>('client', {
    initial: () => ({ got: [] }),
    *run(state, ctx) {
      const connection = ctx.connect('server')
      for (const value of [1, 2, 3]) {
        const answer = yield* ctx.call(connection, { type: 'ask', value }, seconds(1))
        state.got.push(answer)
      }
      const last = yield* ctx.receive()
      state.got.push(last!.message, last!.caller.node === connection)
    },
  })
  const setup = scenario({
    title: 'A program calls over a connection',
    nodes: { server: server(), client: client() },
    until: seconds(2),
  })

  it('call over a connection, are notified of its end, and can be rewound', () => {
    const run = simulate(setup, { seed: 1, record: true })
    expect(run.violations).toEqual([])
    const { client } = rewind(run.trace!, run.endedAt) as unknown as { client: { got: unknown[] } }
    const answers = [1, 2, 3].map((value) => ({ type: 'answer', value: value * 2 }))
    expect(client.got).toEqual([...answers, { type: 'disconnected', reason: 'closed' }, true])
  })
})

describe('a reply after asynchronous work', () => {
  type Ask = { type: 'ask' } | { type: 'think' } | { type: 'answer' }
  const node = defineNode<{ over: string[] }, Ask, { asks?: boolean }>('node', {
    initial: () => ({ over: [] }),
    boot: (_state, ctx) => ctx.options.asks && ctx.send(ctx.connect('server'), { type: 'ask' }),
    on: {
      ask: (_state, _message, ctx) => {
        ctx.work(ms(5), { type: 'think' })
      },
      think: (_state, _message, ctx) => ctx.reply({ type: 'answer' }),
      answer(state, _message, ctx) {
        state.over.push(ctx.connection)
      },
    },
  })

  it('uses the connection of the request', () => {
    const nodes = { client: node({ asks: true }), server: node() }
    const run = simulate(scenario({ title: 'Work', nodes, until: seconds(1) }), {
      seed: 1,
      record: true,
    })
    const { client } = rewind(run.trace!, run.endedAt) as { client: { over: string[] } }
    expect(client.over).toEqual(['client~server#1'])
  })
})

describe('a connection through bandwidth-limited interfaces', () => {
  type Block = Disconnected | { type: 'block'; number: number }
  const reader = defineNode<{ at: number[]; ends: string[] }, Block>('reader', {
    initial: () => ({ at: [], ends: [] }),
    on: {
      block(state, _message, ctx) {
        state.at.push(ctx.now / 1000)
      },
      disconnected(state, { reason }) {
        state.ends.push(reason)
      },
    },
  })
  const writer = defineNode<object, Block, { blocks: number }>('writer', {
    initial: () => ({}),
    sizes: { block: megabytes(1) },
    boot(_state, ctx) {
      const connection = ctx.connect('reader')
      for (let number = 1; number <= ctx.options.blocks; number++)
        ctx.send(connection, { type: 'block', number })
    },
  })
  const arrivals = (parts: object, blocks = 1) => {
    const setup = scenario({
      title: 'Blocks are sent',
      nodes: { alice: writer({ blocks }), bob: writer({ blocks }), reader: reader() },
      network: { latency: constant(ms(1)) },
      hardware: { card: megabytes(10) },
      until: seconds(3),
      ...parts,
    })
    const run = simulate(setup, { seed: 1, record: true })
    expect(run.violations).toEqual([])
    const { block } = run.stats.messages
    expect(block!.sent).toBe(block!.delivered + block!.dropped + block!.inFlight)
    return (
      rewind(run.trace!, run.endedAt) as unknown as { reader: { at: number[]; ends: string[] } }
    ).reader
  }

  it('shares them with others', () => {
    // Two 1 MB blocks at 10 MB/s take 200 ms, plus a handshake round trip and one more latency.
    expect(arrivals({}).at).toEqual([203, 203])
    expect(arrivals({}, 2).at).toEqual([203, 203, 403, 403])
  })

  it('resumes after a short partition, and ends in a long one', () => {
    const cut = (lasts: number) => ({
      faults: [{ at: ms(102), fault: isolate('alice', { lasts }) }],
    })
    const [bob, alice] = arrivals(cut(ms(300))).at
    expect(bob).toBe(153)
    // Half of the block was through; the next attempt is 200 + 400 ms after the first.
    expect(alice).toBe(753)
    expect(arrivals(cut(seconds(2)))).toMatchObject({ at: [153], ends: ['timed out'] })
  })

  it('bypasses them within a machine, where partitions do not apply', () => {
    const machines = { m1: { nodes: ['alice', 'reader'] } }
    const faults = [{ at: 0, fault: isolate('alice') }]
    expect(arrivals({ machines, faults }).at[0]).toBeLessThan(1)
  })
})

describe('a nested protocol', () => {
  type Talk = Disconnected | { type: 'hello' } | { type: 'welcome' }
  type Told = { told: string[] }
  const link = defineNode<Told, Talk, { to?: string }>('link', {
    initial: () => ({ told: [] }),
    boot(_state, ctx) {
      if (ctx.options.to) ctx.send(ctx.connect(ctx.options.to), { type: 'hello' })
    },
    on: {
      hello: (_state, _message, ctx) => ctx.reply({ type: 'welcome' }),
      welcome(state, _message, ctx) {
        state.told.push(`${ctx.from} over ${ctx.connection}`)
      },
      disconnected(state, { reason }, ctx) {
        state.told.push(`${ctx.connection} ${reason}`)
      },
    },
  })
  const links = parts('links', link, {
    initial: ['a'],
    options: (options: { to?: string }) => options,
  })
  const holder = defineNode<object, Disconnected, { to?: string }>('holder', {
    initial: () => ({}),
    parts: [links],
    on: {
      disconnected() {
        throw new Error('the node has no connections')
      },
    },
  })

  it('has its own connections, and is notified of their end', () => {
    const setup = scenario({
      title: 'Parts connect',
      nodes: { n1: holder({ to: 'n2' }), n2: holder() },
      faults: [{ at: seconds(1), fault: isolate('n1') }],
      until: seconds(4),
    })
    const run = simulate(setup, { seed: 1, record: true })
    expect(run.violations).toEqual([])
    const { n1, n2 } = rewind(run.trace!, run.endedAt) as Record<string, object>
    expect((links.at(n1!, 'a') as Told).told).toEqual(['n2 over n1~n2#1', 'n1~n2#1 timed out'])
    expect((links.at(n2!, 'a') as Told).told).toEqual(['n1~n2#1 timed out'])
  })

  it('may connect to another node kind, which gets ordinary notices', () => {
    const setup = scenario({
      title: 'A part connects to a server',
      nodes: { n1: holder({ to: 'server' }), server: link() },
      faults: [at(seconds(1), isolate('n1'))],
      until: seconds(4),
    })
    const run = simulate(setup, { seed: 1, record: true })
    const { n1, server } = rewind(run.trace!, run.endedAt) as unknown as {
      n1: object
      server: Told
    }
    expect((links.at(n1, 'a') as Told).told).toEqual(['n1~server#1 timed out'])
    expect(server.told).toEqual(['n1~server#1 timed out'])
  })
})

describe('misuse of connections', () => {
  const failing = (boot: (ctx: Ctx) => void) => {
    const node = defineNode<object, Message, Options, 'speak'>('node', {
      initial: () => ({}),
      boot: (_state, ctx) => boot(ctx),
      timeout: { speak() {} },
    })
    const setup = scenario({
      title: 'Wrong',
      nodes: { n1: node(), n2: node(), n3: node() },
      until: seconds(1),
    })
    return simulate(setup, { seed: 1 }).violations[0]?.message
  }

  it.each([
    ['itself', (ctx: Ctx) => ctx.close(ctx.connect(ctx.self)), 'to name another node, got itself'],
    [
      'nobody',
      (ctx: Ctx) => ctx.close(ctx.connect('n4')),
      'ctx.connect(to) at n1 to name a node (n1, n2, n3)',
    ],
    ['others', (ctx: Ctx) => ctx.close('n2~n3#1'), 'Expected n1 to use connections of its own'],
    [
      'others',
      (ctx: Ctx) => ctx.send('n2~n3#1', { type: 'word', word: 1, connection: '' }),
      'Expected n1 to use connections of its own',
    ],
  ])('with %s throws', (_whom, boot, message) => {
    expect(failing(boot)).toContain(message)
  })

  it('includes model checking without the breaks bound', () => {
    expect(() => verify({ ...talk({}), verify: { timeouts: 1 } })).toThrow(
      'Write verify: { breaks: 1 }, or breaks: 0',
    )
  })

  it('includes invalid timeouts', () => {
    expect(() => talk({ network: { connections: { timeout: 0 } } })).toThrow(
      'network.connections.timeout to be a time in whole µs, 1 or more, such as ms(100), got 0.',
    )
  })
})
