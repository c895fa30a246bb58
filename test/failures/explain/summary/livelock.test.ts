import {
  cluster,
  constant,
  defineNode,
  eventually,
  explain,
  ms,
  planOf,
  type Scenario,
  scenario,
} from 'lightcone'
import { expect, it } from 'vitest'

type Message = { type: 'want' } | { type: 'refuse' }

/** Ignores or refuses every request. */
const server = defineNode<
  { isDone: boolean; jobs: Record<string, number> },
  Message,
  { jobs?: Record<string, number>; refuses?: boolean }
>('server', {
  initial: ({ jobs = {} }) => ({ isDone: false, jobs }),
  on: {
    want(state, _message, ctx) {
      if (state.jobs[ctx.from] === undefined && ctx.options.refuses) ctx.reply({ type: 'refuse' })
    },
  },
})

/** Asks `a` every 10 ms, and `b` if that refuses. */
const worker = defineNode<object, Message, object, 'poll'>('worker', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ms(10), 'poll'),
  on: {
    refuse(_state, _message, ctx) {
      if (ctx.from === 'a') ctx.send('b', { type: 'want' })
    },
  },
  timeout: {
    poll(_state, ctx) {
      ctx.send('a', { type: 'want' })
      ctx.after(ms(10), 'poll')
    },
  },
})

function summarize(nodes: Scenario['nodes']) {
  const world = scenario({
    title: 'Workers ask in vain',
    nodes,
    network: { latency: constant(ms(1)) },
    until: ms(205),
    holds: [eventually('done', server, ([state]) => state!.isDone)],
  })
  const { overview } = explain(world, planOf(world, 1), 'done')
  return { ...overview, texts: overview.steps.map(({ text }) => text) }
}

it('a round that visits two peers in the same way has no gap', () => {
  const refuser = server({ refuses: true })
  const { texts } = summarize({ a: refuser, b: refuser, w1: worker() })
  expect(texts.slice(-5).map((text) => text.split(' (')[0])).toEqual([
    'w1: timeout poll',
    'a gets want from w1',
    'w1 gets refuse from a',
    'b gets want from w1',
    'w1 gets refuse from b',
  ])
})

it('peers that are ignored for different reasons are all shown and named', () => {
  const { texts, message } = summarize({
    a: server({ jobs: { w2: 3 } }),
    ...cluster(2, worker(), 'w'),
  })
  expect(message).toContain('w1 and w2 keep sending want to a')
  expect(texts.join('\n')).toMatch(/a gets want from w1.*a gets want from w2.*jobs.w2: 3/s)
})

it('each step is counted once', () => {
  const { texts, ending } = summarize({ a: server(), ...cluster(2, worker(), 'w') })
  const counts = texts.map((text) => Number(/(\d+) times/.exec(text)![1]))
  // Each worker polls 20 times.
  expect(counts.reduce((sum, count) => sum + count)).toBe(2 * 2 * 20)
  expect(ending.join()).not.toContain('Not shown')
})

it.each(['c1', 'c2', 'c9'])(
  'the heading and the round are about %s, if it is stuck',
  { tags: 'slow' },
  (stuck) => {
    const client = defineNode('client', {
      initial: () => ({ isDone: false }),
      boot: (_state, ctx) => ctx.after(ms(10), 'poll'),
      on: {
        refuse(state, _message, ctx) {
          if (ctx.self !== stuck) state.isDone = true
        },
      },
      timeout: {
        poll(_state, ctx) {
          ctx.send('a', { type: 'want' })
          ctx.after(ms(10), 'poll')
        },
      },
    })
    const world = scenario({
      title: 'All clients poll, and one is never done',
      nodes: { a: server({ refuses: true }), ...cluster(9, client(), 'c') },
      network: { latency: constant(ms(1)) },
      until: ms(105),
      holds: [eventually('done', client, (all) => all.every(({ isDone }) => isDone))],
    })
    const { message, steps, ending } = explain(world, planOf(world, 1), 'done').overview
    expect(message).toContain(
      `the state of ${stuck} keeps it from holding; a keeps sending refuse to ${stuck}`,
    )
    expect(steps.slice(-3).map(({ node }) => node)).toEqual([stuck, 'a', stuck])
    expect(ending[0]).toContain(`${stuck} ends with {isDone: false}`)
  },
)

it('the round omits healthy peers, but not the retries of others', () => {
  const client = defineNode('client', {
    initial: () => ({ count: 0 }),
    boot: (_state, ctx) => ctx.after(ms(10), 'poll'),
    on: {
      refuse(state, _message, ctx) {
        if (ctx.self === 'c2' || state.count === 0) state.count++
      },
    },
    timeout: {
      poll(_state, ctx) {
        ctx.send('s', { type: 'want' })
        ctx.after(ms(10), 'poll')
      },
    },
  })
  const s = server({ refuses: true, jobs: { c1: 1 } })
  const world = scenario({
    title: 'One client is ignored',
    nodes: { s, a: server({ jobs: { w: 2 } }), w: worker(), ...cluster(3, client(), 'c') },
    network: { latency: constant(ms(1)) },
    until: ms(205),
    holds: [eventually('served', client, (all) => all.every(({ count }) => count > 0))],
  })
  const { steps } = explain(world, planOf(world, 1), 'served').overview
  const round = steps.filter(({ at, text }) => at > ms(103) && text.includes(' times, until'))
  expect(round.map(({ node }) => node).sort()).toEqual(['a', 'c1', 's', 'w'])
})

it.each([
  ['a field', (state, ctx) => Object.assign(state, { expiry: ctx.now + ms(50) })],
  ['a timer', (_state, ctx) => ctx.after(ms(50), 'expire')],
])('the round keeps a peer that starves the stuck node by renewing %s', (_, renew) => {
  const lock = defineNode('lock', {
    initial: () => ({ expiry: ms(900) }),
    on: {
      renew(state, _message, ctx) {
        renew(state, ctx)
      },
      want(state, _message, ctx) {
        if (state.expiry > ctx.now) ctx.reply({ type: 'refuse' })
      },
    },
    timeout: { expire() {} },
  })
  const client = defineNode('client', {
    initial: (_options, self) => ({ hasLock: self === 'c2' }),
    boot: (_state, ctx) => ctx.after(ms(10), 'poll'),
    on: { refuse() {} },
    timeout: {
      poll({ hasLock }, ctx) {
        ctx.send('lock', { type: hasLock ? 'renew' : 'want' })
        ctx.after(ms(10), 'poll')
      },
    },
  })
  const world = scenario({
    title: 'A lock is renewed for ever',
    nodes: { lock: lock(), ...cluster(2, client(), 'c') },
    until: ms(205),
    holds: [eventually('served', client, (all) => all.every(({ hasLock }) => hasLock))],
  })
  const { message, steps } = explain(world, planOf(world, 1), 'served').overview
  expect(message).toContain('the state of c1 keeps')
  expect(steps.some(({ at, text }) => at > ms(103) && text.includes('gets renew'))).toBe(true)
})

it('the round omits the healthy recipient of a periodic broadcast', () => {
  const leader = defineNode('leader', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(ms(10), 'beat'),
    on: { want() {} },
    timeout: {
      beat(_state, ctx) {
        ctx.broadcast({ type: 'beat' }, ['f1', 'f2'])
        ctx.after(ms(10), 'beat')
      },
    },
  })
  const follower = defineNode('follower', {
    initial: (_options, self) => ({ isBehind: self === 'f1' }),
    on: {
      beat({ isBehind }, _message, ctx) {
        if (isBehind) ctx.reply({ type: 'want' })
      },
    },
  })
  const world = scenario({
    title: 'A follower stays behind',
    nodes: { leader: leader(), ...cluster(2, follower(), 'f') },
    network: { latency: constant(ms(1)) },
    until: ms(205),
    holds: [eventually('caught up', follower, (all) => !all.some(({ isBehind }) => isBehind))],
  })
  const { steps } = explain(world, planOf(world, 1), 'caught up').overview
  const round = steps.filter(({ at }) => at > ms(103))
  expect(round.map(({ node }) => node)).toEqual(['leader', 'f1', 'leader'])
})

it('a retry that the round shows is folded before it, also after the last progress', () => {
  const counter = defineNode('counter', {
    initial: () => ({ count: 0 }),
    boot: (_state, ctx) => ctx.after(ms(255), 'increment'),
    on: { want() {} },
    timeout: {
      increment(state) {
        state.count++
      },
    },
  })
  const world = scenario({
    title: 'Progress ends while a worker polls',
    nodes: { a: counter(), w: worker() },
    network: { latency: constant(ms(1)) },
    until: ms(1_005),
    holds: [eventually('done', counter, ([state]) => state!.count === 2)],
  })
  const { steps } = explain(world, planOf(world, 1), 'done').overview
  const retries = steps.filter(({ text }) => text.startsWith('a gets want'))
  // The first of the run, and that of the round.
  expect(retries).toHaveLength(2)
})
