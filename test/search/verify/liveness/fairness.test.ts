import {
  defineNode,
  defineProgram,
  eventually,
  eventuallyAlways,
  ms,
  type NodeSpec,
  scenario,
  simulate,
  type VerifyBounds,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'

type Message = { type: 'write' } | { type: 'ack' }
type Store = { isDirty: boolean; hasFlushed: boolean }

const initial = (): Store => ({ isDirty: false, hasFlushed: false })

const store = defineNode<Store, Message, { postpones: boolean }, 'flush'>('store', {
  initial,
  on: {
    write(state, _message, ctx) {
      if (!state.isDirty || ctx.options.postpones) ctx.after(ms(50), 'flush')
      state.isDirty = true
      ctx.send(ctx.from, { type: 'ack' })
    },
  },
  timeout: {
    flush(state) {
      state.isDirty = false
      state.hasFlushed = true
    },
  },
})

const generatorStore = defineProgram<Store, Message>('store', {
  initial,
  *loop(state, ctx) {
    const received = yield* ctx.receive(ms(50))
    if (received === null) state.hasFlushed = true
    else ctx.send(received.from, { type: 'ack' })
  },
})

const writer = defineNode<object, Message>('writer', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.send('store', { type: 'write' }),
  on: { ack: (_state, _message, ctx) => ctx.send('store', { type: 'write' }) },
})

function createFlush(node: NodeSpec<Store>, bounds: VerifyBounds = {}) {
  return scenario({
    title: 'A delayed flush',
    nodes: { store: node, writer: writer() } as Record<string, NodeSpec<unknown>>,
    until: ms(300),
    verify: bounds,
    holds: [eventually('flushed', node, ([one]) => one!.hasFlushed)],
  })
}

describe('a timer that each write sets again', () => {
  it.each<VerifyBounds>([
    { network: 'unordered' },
    { network: 'ordered' },
    { network: 'set' },
    { network: 'duplicating' },
    { synchronous: true },
    { timeouts: 0 },
  ])('need never fire with %o', (bounds) => {
    const model = createFlush(store({ postpones: true }), bounds)
    expect(simulate(model, { seed: 1 }).violations).toHaveLength(1)
    expect(verify(model).violations).toMatchObject([
      { message: expect.stringContaining("postponing the timer 'flush' of store"), replays: true },
    ])
  })

  it("need never fire if it is a generator's timeout", () => {
    expect(verify(createFlush(generatorStore())).violations).toMatchObject([{ replays: true }])
  })

  it.each([
    ['flush', store({ postpones: true })],
    ['wake-up', generatorStore()],
  ])('fires if %s is strongly fair, and the verdict says so', (timer, node) => {
    expect(verify(createFlush(node, { stronglyFair: [timer] }))).toMatchObject({
      verdict: 'verified',
      assumptions: ['strong fairness'],
      diagnostics: [{ code: 'assumed', subject: 'strong fairness', level: 'note' }],
    })
  })

  it('can still undo a lasting goal, which is undecided if a bound blocks it', () => {
    const holds = [eventuallyAlways('unflushed', store, ([one]) => one!.isDirty)]
    const model = createFlush(store({ postpones: true }), { timeouts: 1 })
    expect(verify({ ...model, holds }).unsettled).toEqual({ unflushed: 'timeouts' })
  })

  it('leaves the goal undecided if the assumption is made an error', () => {
    const model = createFlush(store({ postpones: true }), { stronglyFair: ['flush'] })
    const diagnostics = { 'assumed:strong fairness': 'error' } as const
    expect(verify({ ...model, diagnostics }).verdict).toBe('undecided')
  })

  it('leaves the goal undecided if it is strongly fair, but a bound blocks it', () => {
    const model = createFlush(store({ postpones: true }), { stronglyFair: ['flush'], timeouts: 0 })
    expect(verify(model)).toMatchObject({ verdict: 'undecided', exhausted: 'timeouts' })
  })
})

it.each<VerifyBounds>([{}, { stronglyFair: ['flush'] }])(
  'a timer that is set once fires without an assumption with %o',
  (bounds) => {
    const { verdict, assumptions } = verify(createFlush(store({ postpones: false }), bounds))
    expect([verdict, assumptions]).toEqual(['verified', undefined])
  },
)

it.each([
  ['a handler', store({ postpones: true }), ['finite postponement']],
  ['a generator', generatorStore(), ['finite postponement']],
  ['nothing', store({ postpones: false }), undefined],
])(
  'if a bound stops the writer, the verdict says whether %s postpones the flush',
  (_, node, needed) => {
    const periodic = defineProgram<object, Message>('periodic', {
      initial: () => ({}),
      *loop(_state, ctx) {
        yield* ctx.sleep(ms(10))
        ctx.send('store', { type: 'write' })
      },
    })
    const model = {
      ...createFlush(node, { timeouts: 2 }),
      nodes: { store: node, writer: periodic() },
    }
    const { verdict, assumptions } = verify(model)
    expect([verdict, assumptions]).toEqual(['verified', needed])
    // One write cannot show whether a second would postpone the flush.
    for (const timeouts of [1, { writer: 1, store: 2 }])
      expect(verify({ ...model, verify: { ...model.verify, timeouts } }).assumptions).toEqual([
        'finite postponement',
      ])
  },
)

it.each<[VerifyBounds, string[]]>([
  [{ mayFire: ['flush'] }, ['finite postponement']],
  [{ timeouts: { store: 2 } }, ['finite postponement']],
  [{ mayFire: ['flush'], stronglyFair: ['flush'] }, ['strong fairness']],
])('if %j allows no write at all, the verdict assumes %j', (bounds, needed) => {
  const waiting = defineNode<Store, Message, object, 'flush'>('store', {
    initial,
    boot: (_state, ctx) => ctx.after(ms(50), 'flush'),
    on: { write: (_state, _message, ctx) => ctx.after(ms(50), 'flush') },
    timeout: {
      flush(state) {
        state.hasFlushed = true
      },
    },
  })
  const periodic = defineNode<object, Message, object, 'write'>('periodic', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(ms(10), 'write'),
    timeout: {
      write(_state, ctx) {
        ctx.send('store', { type: 'write' })
        ctx.after(ms(10), 'write')
      },
    },
  })
  const nodes = { store: waiting({}), writer: periodic({}) }
  const model = { ...createFlush(nodes.store, bounds), nodes }
  expect(simulate(model, { seed: 1 }).verdict).toBe('violated')
  expect(verify(model)).toMatchObject({ verdict: 'verified', assumptions: needed })
})

it('a postponement that depends on the order of keys is found', () => {
  const ordered = defineNode<Store & { keys: object }, Message, object, 'flush'>('store', {
    initial: () => ({ ...initial(), keys: {} }),
    boot(state, ctx) {
      state.keys = ctx.random.chance(1, 2) ? { b: 1, a: 1 } : { a: 1, b: 1 }
      ctx.after(ms(50), 'flush')
    },
    on: {
      write({ keys, hasFlushed }, _message, ctx) {
        if (!hasFlushed && Object.keys(keys)[0] === 'b') ctx.after(ms(50), 'flush')
        ctx.send(ctx.from, { type: 'ack' })
      },
    },
    timeout: {
      flush(state) {
        state.hasFlushed = true
      },
    },
  })
  expect(verify(createFlush(ordered({}))).verdict).toBe('violated')
})

describe('heartbeats in a set of messages', () => {
  type Beat = { type: 'beat' }

  const leader = defineNode<object, Beat, { to: string; repeats: boolean }, 'beat'>('leader', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(ms(10), 'beat'),
    timeout: {
      beat(_state, ctx) {
        ctx.send(ctx.options.to, { type: 'beat' })
        if (ctx.options.repeats) ctx.after(ms(10), 'beat')
      },
    },
  })

  const relay = defineNode<object, Beat>('relay', {
    initial: () => ({}),
    on: { beat: (_state, _message, ctx) => ctx.send('follower', { type: 'beat' }) },
  })

  const follower = defineNode<
    { suspects: boolean; hasBeat: boolean },
    Beat,
    Record<never, never>,
    'suspect'
  >('follower', {
    initial: () => ({ suspects: false, hasBeat: false }),
    boot: (_state, ctx) => ctx.after(ms(50), 'suspect'),
    on: {
      beat(state, _message, ctx) {
        state.hasBeat = true
        ctx.after(ms(50), 'suspect')
      },
    },
    timeout: {
      suspect(state) {
        state.suspects = true
      },
    },
  })

  function check(goal: 'suspects' | 'hasBeat', to: string, repeats: boolean) {
    const { verdict, assumptions } = verify(
      scenario({
        title: 'Heartbeats',
        nodes: { leader: leader({ to, repeats }), relay: relay(), follower: follower() },
        until: ms(300),
        verify: { network: 'set' },
        holds: [eventually(goal, follower, ([one]) => one![goal])],
      }),
    )
    return [verdict, ...(assumptions ?? [])]
  }

  describe.each(['follower', 'relay'])('sent to the %s', (to) => {
    it('postpone a timeout for ever while they are sent', () => {
      expect(check('suspects', to, true)).toEqual(['violated'])
    })

    it('let it expire once they are stale', () => {
      expect(check('suspects', to, false)).toEqual(['verified', 'timer expiry'])
    })

    it('need redelivery to arrive only if they are not repeated', () => {
      expect(check('hasBeat', to, true)).toEqual(['verified'])
      expect(check('hasBeat', to, false)).toEqual(['verified', 'redelivery'])
    })
  })
})

it('a periodic probe that postpones its deadline gets advice that verifies it', () => {
  const monitor = defineNode('monitor', {
    initial: () => ({ suspects: false }),
    boot: (_state, ctx) => ctx.after(ms(50), 'probe'),
    timeout: {
      probe(_state, ctx) {
        ctx.after(ms(10), 'deadline')
        ctx.after(ms(50), 'probe')
      },
      deadline(state) {
        state.suspects = true
      },
    },
  })
  const holds = [eventually('suspected', monitor, ([{ suspects }]) => suspects)]
  const check = (bounds: VerifyBounds) =>
    verify(
      scenario({
        title: 'A probe',
        nodes: { n1: monitor() },
        until: ms(300),
        holds,
        verify: bounds,
      }),
    )
  expect(check({}).violations[0]?.message).toMatch(
    /stronglyFair: \['deadline'\].*synchronous: true/,
  )
  expect(check({ stronglyFair: ['deadline'] }).verdict).toBe('verified')
  expect(check({ synchronous: true }).verdict).toBe('verified')
})

it('synchronous is not advised if it is already set', () => {
  const { violations } = verify(createFlush(store({ postpones: true }), { synchronous: true }))
  expect(violations[0]?.message).toMatch(/stronglyFair: \['flush'\]$/)
})
