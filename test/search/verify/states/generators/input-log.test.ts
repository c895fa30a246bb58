import {
  always,
  cluster,
  defineNode,
  defineProgram,
  ms,
  scenario,
  seconds,
  simulate,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'

const servers = {
  'replies once': (state, _message, ctx) => ctx.reply({ type: 'count', count: ++state.count }),
  'replies twice'(state, _message, ctx) {
    ctx.reply({ type: 'count', count: ++state.count })
    ctx.reply({ type: 'count', count: 0 })
  },
  'answers its previous caller again'(state, _message, ctx) {
    if (state.caller) ctx.replyTo(state.caller, { type: 'count', count: 0 })
    state.caller = ctx.caller
    ctx.reply({ type: 'count', count: ++state.count })
  },
}

function createModel(fields, add, bounds = {}, isAllowed = (_state) => true) {
  const server = defineNode('server', { initial: () => ({ count: 0 }), on: { add } })
  const client = defineProgram('client', { initial: () => ({ seen: [] }), ...fields })
  return scenario({
    title: 'A loop',
    nodes: { s: server(), ...cluster(1, client(), 'c') },
    until: ms(50),
    holds: [always('allowed', client, ([state]) => isAllowed(state))],
    verify: bounds,
  })
}

const echo = (_state, _message, ctx) => ctx.reply({ type: 'count', count: 1 })

function asRun(loop) {
  return {
    *run(state, ctx) {
      while ((yield* loop(state, ctx)) !== false);
    },
  }
}

describe('a loop', () => {
  function* round(state, ctx) {
    const reply = yield* ctx.call('s', { type: 'add' }, { reply: 'count', timeout: ms(5) })
    state.seen.push(reply?.count ?? 'late')
    if (state.seen.length === 3) return false
  }

  it.each(
    Object.keys(servers).flatMap((name) =>
      [
        { timeouts: 0 },
        { timeouts: 1 },
        { timeouts: 0, duplicates: 1 },
        { timeouts: 0, crashes: 1 },
      ].map((bounds) => [name, bounds] as const),
    ),
  )('reaches the states of the same code in run, with a server that %s and %j', (name, bounds) => {
    const [looping, running] = [{ loop: round }, asRun(round)].map((fields) => {
      const seen = new Set<string>()
      const visit = ({ nodes }) => seen.add(JSON.stringify([nodes.c1, nodes.s.state.count]))
      verify(createModel(fields, servers[name], bounds), { visit })
      return seen
    })
    expect(looping).toEqual(running)
  })

  it('does not reuse the id of a call that timed out, after a late reply on a connection', () => {
    function* loop(state, ctx) {
      state.line ??= ctx.connect('s')
      const reply = yield* ctx.call(state.line, { type: 'add' }, { timeout: ms(5) })
      state.seen.push(reply?.count ?? 'late')
      return state.seen.length < 3
    }
    const isOwnReply = ({ seen }) =>
      seen.every((each, index) => each === 'late' || each === index + 1)
    const model = createModel({ loop }, servers['replies once'], { breaks: 0 }, isOwnReply)
    expect(verify(model)).toMatchObject({ violations: [], verdict: 'verified' })
  })

  it('has the same run as that code', () => {
    const [looping, running] = [{ loop: round }, asRun(round)].map(
      (fields) => simulate(createModel(fields, servers['replies once']), { seed: 1 }).hash,
    )
    expect(looping).toBe(running)
  })

  function* endless(_state, ctx) {
    yield* ctx.sleep(ms(1))
    yield* ctx.call('s', { type: 'add' })
  }

  it('needs no bound on its rounds', () => {
    expect(verify(createModel({ loop: endless }, echo))).toMatchObject({
      verdict: 'verified',
      states: 3,
    })
  })

  it.each([
    [asRun(endless), echo, /the inputs of c1 .* write it as a loop/],
    [
      { loop: endless },
      (_state, _message, ctx) => ctx.replyTo(ctx.caller, { type: 'count' }),
      /the call ids of c1/,
    ],
  ])('is named as the cause of an endless search: %#', (fields, add, message) => {
    const { diagnostics } = verify(createModel(fields, add, { states: 40 }))
    expect(diagnostics).toMatchObject([
      { code: 'many-values', message: expect.stringMatching(message) },
    ])
  })

  it('keeps its mailbox between rounds', () => {
    function* loop(state, ctx) {
      if (state.seen.length === 0) yield* ctx.call('s', { type: 'add' })
      state.seen.push((yield* ctx.receive()).message.count)
    }
    const add = (_state, _message, ctx) => {
      for (const count of [1, 2, 3]) ctx.send('c1', { type: 'count', count })
      ctx.reply({ type: 'count' })
    }
    const model = createModel({ loop }, add, {}, ({ seen }) => seen.join() !== '3,1,2')
    expect(verify(model).violations).toMatchObject([{ property: 'allowed', replays: true }])
  })

  it('is refused if a module variable counts its rounds', () => {
    let rounds = 0
    function* loop(state, ctx) {
      yield* ctx.sleep(ms(1))
      if (++rounds === 50) state.seen.push('many')
    }
    expect(() => verify(createModel({ loop }, echo))).toThrow('module variable')
  })

  it('is refused if it mutates what an earlier round sent', () => {
    function* loop(state, ctx) {
      if (state.seen.length < 2) state.seen.push(1)
      ctx.send('s', { type: 'add', seen: state.seen })
      yield* ctx.sleep(ms(1))
    }
    const model = createModel({ loop }, () => {}, { timeouts: 2 })
    expect(() => verify(model)).toThrow('mutated')
  })

  it('fails if a round repeats without waiting', () => {
    const model = createModel({ *loop() {} }, echo)
    expect(verify(model).violations[0]!.message).toContain('to wait, or to return false')
  })

  it('excludes run', () => {
    expect(() => createModel({}, echo)).toThrow('either run or loop, got neither')
    expect(() => createModel({ loop: round, run: round }, echo)).toThrow('got both')
  })
})

describe('a call without a timeout', () => {
  const calling = (...options) => ({
    *run(_state, ctx) {
      yield* ctx.call('s', { type: 'add' }, ...options)
    },
  })

  it.each([
    [{ reply: 'done' }, "Expected the reply 'done' to 'add' from s, got 'count'."],
    [{ timeOut: 5 }, "'timeOut'"],
    [undefined, 'the timeout of ctx.call'],
  ])('throws for the third argument %j', (options, message) => {
    const { violations } = simulate(createModel(calling(options), echo), { seed: 1 })
    expect(violations[0]!.message).toContain(message)
  })

  it('is named if it can wait for ever, which changes no verdict', () => {
    const search = (bounds) =>
      verify({ ...createModel(calling(), echo, bounds), diagnostics: 'error' })
    expect(search({}).diagnostics).toBeUndefined()
    expect(search({ drops: 1 })).toMatchObject({
      verdict: 'verified',
      diagnostics: [
        {
          subject: 'client/add',
          message: expect.stringContaining("c1 waits for ever for the reply to 'add' from s"),
        },
      ],
    })
  })

  it('is named if it is never answered, while other nodes go on', () => {
    const busy = defineNode('busy', {
      initial: () => ({ isOn: false }),
      boot: (_state, ctx) => ctx.after(ms(1), 'flip'),
      on: { add() {} },
      timeout: {
        flip(state, ctx) {
          state.isOn = !state.isOn
          ctx.after(ms(1), 'flip')
        },
      },
    })
    const client = defineProgram('client', { initial: () => ({}), ...calling() })
    const model = scenario({
      title: 'Busy',
      nodes: { s: busy(), c: client() },
      until: seconds(1),
      verify: {},
    })
    expect(verify(model).diagnostics).toMatchObject([{ code: 'unanswered-call' }])
  })
})
