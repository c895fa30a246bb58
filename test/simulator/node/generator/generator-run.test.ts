import { describe, expect, it } from 'vitest'
import { at, crash, type Fault } from '../../../../src/simulator/faults/fault.ts'
import { percent } from '../../../../src/simulator/kernel/probability.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { constant } from '../../../../src/simulator/network/latency.ts'
import type { NetworkOptions } from '../../../../src/simulator/network/network.ts'
import type { Caller, ProgramContext, Suspension } from '../../../../src/simulator/node/context.ts'
import { defineNode, defineProgram } from '../../../../src/simulator/node/define-node.ts'
import type { NodeSpec } from '../../../../src/simulator/node/definition.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { Simulation } from '../../../../src/simulator/simulation/simulation.ts'

type Message =
  | { readonly type: 'ask'; readonly number: number }
  | { readonly type: 'answer'; readonly number: number }

interface Log {
  log: string[]
}

type Body = (
  log: (line: string) => void,
  ctx: ProgramContext<Message>,
) => Generator<Suspension, void, unknown>

/** A generator node that logs what it sees, with the time. */
function program(body: Body): NodeSpec<Log> {
  return defineProgram<Log, Message>('program', {
    initial: () => ({ log: [] }),
    run: (state, ctx) => body((line) => state.log.push(`${ctx.now / 1_000} ${line}`), ctx),
  })()
}

/** Replies after a delay, using a stored caller. */
const server = defineNode<{ waiting: Caller[] }, Message, { delay: number }, 'answer'>('server', {
  initial: () => ({ waiting: [] }),
  on: {
    ask(state, { number }, ctx) {
      if (ctx.options.delay === 0) ctx.reply({ type: 'answer', number })
      else {
        state.waiting.push(ctx.caller)
        ctx.after(ctx.options.delay, 'answer', `${number}`)
      }
    },
  },
  timeout: {
    answer(state, ctx, key) {
      ctx.replyTo(state.waiting.shift()!, { type: 'answer', number: Number(key) })
    },
  },
})

function run(
  nodes: Readonly<Record<string, NodeSpec>>,
  faults: readonly (readonly [number, Fault])[] = [],
  network: NetworkOptions = {},
) {
  const world = scenario({
    title: 'Programs',
    nodes,
    network: { latency: constant(ms(10)), ...network },
    storage: { fsync: ms(4) },
    faults: faults.map(([time, fault]) => at(time, fault)),
    until: seconds(1),
  })
  const simulation = new Simulation(world, { seed: 1 })
  const outcome = simulation.run()
  return { ...outcome, log: (node: string) => (simulation.states[node] as Log).log }
}

const ask = (number: number): Message => ({ type: 'ask', number })

describe('a generator node', () => {
  it('sleeps', () => {
    const a = program(function* (log, ctx) {
      yield* ctx.sleep(ms(5))
      log('awake')
      yield* ctx.sleep(0)
      log('again')
    })
    expect(run({ a }).log('a')).toEqual(['5 awake', '5 again'])
  })

  it('calls a node and gets its reply, even a deferred one', () => {
    const a = program(function* (log, ctx) {
      log(JSON.stringify(yield* ctx.call('b', ask(1), ms(100))))
      log(JSON.stringify(yield* ctx.call('c', ask(2), ms(100))))
    })
    const nodes = { a, b: server({ delay: 0 }), c: server({ delay: ms(30) }) }
    expect(run(nodes).log('a')).toEqual([
      '20 {"type":"answer","number":1}',
      '70 {"type":"answer","number":2}',
    ])
  })

  it('gets null on a timeout, and never receives the late reply', () => {
    const a = program(function* (log, ctx) {
      log(JSON.stringify(yield* ctx.call('b', ask(1), ms(40))))
      log(JSON.stringify(yield* ctx.call('b', ask(2), ms(100))))
      log(JSON.stringify(yield* ctx.receive(ms(200))))
    })
    const { log, stats } = run({ a, b: server({ delay: ms(30) }) })
    expect(log('a')).toEqual(['40 null', '90 {"type":"answer","number":2}', '290 null'])
    expect(stats.unhandled).toBe(1)
  })

  it('never sees a reply twice', () => {
    const a = program(function* (log, ctx) {
      for (const number of [1, 2, 3])
        log(JSON.stringify(yield* ctx.call('b', ask(number), ms(100))))
      log(JSON.stringify(yield* ctx.receive(ms(100))))
    })
    const { log, stats } = run({ a, b: server({ delay: 0 }) }, [], { duplication: percent(100) })
    expect(log('a')).toEqual([
      '20 {"type":"answer","number":1}',
      '40 {"type":"answer","number":2}',
      '60 {"type":"answer","number":3}',
      '160 null',
    ])
    expect(stats.messages.answer!.delivered).toBeGreaterThan(3)
  })

  it('gathers enough replies, or those that arrive before the timeout', () => {
    const a = program(function* (log, ctx) {
      const names = (answers: { from: string }[]) => answers.map(({ from }) => from).join(' ')
      log(names(yield* ctx.gather(['b', 'c', 'd'], ask(1), 2, ms(100))))
      log(names(yield* ctx.gather(['b', 'c', 'd'], ask(2), 3, ms(40))))
      // No more replies are awaited than requests were sent.
      log(names(yield* ctx.gather(['b', 'c'], ask(3), 5, ms(500))))
      log(names(yield* ctx.gather([], ask(4), 1, ms(500))))
      log(names(yield* ctx.gather(['b'], ask(5), 0, ms(500))))
    })
    const slow = server({ delay: ms(50) })
    const nodes = { a, b: server({ delay: 0 }), c: server({ delay: ms(5) }), d: slow }
    expect(run(nodes).log('a')).toEqual(['25 b c', '65 b c', '90 b c', '90 ', '90 '])
  })

  it('receives requests in arrival order and replies to them', () => {
    const a = program(function* (log, ctx) {
      yield* ctx.sleep(ms(50))
      for (;;) {
        const received = yield* ctx.receive(ms(500))
        if (!received) return log('nothing more')
        log(`${received.from} ${received.message.number}`)
        ctx.replyTo(received.caller, { type: 'answer', number: received.message.number })
      }
    })
    const b = program(function* (log, ctx) {
      ctx.send('a', ask(1))
      log(`${(yield* ctx.call('a', ask(2), ms(100)))?.number}`)
    })
    const { log } = run({ a, b }, [], { order: 'fifo' })
    expect(log('a')).toEqual(['50 b 1', '50 b 2', '550 nothing more'])
    expect(log('b')).toEqual(['60 2'])
  })

  it('waits for its file to be durable', () => {
    const a = program(function* (log, ctx) {
      ctx.disk.append('log', new Uint8Array([1]))
      log(`${yield* ctx.fsync('log')}`)
    })
    expect(run({ a }).log('a')).toEqual(['4 true'])
  })

  it('is abandoned on a crash without running finally, and starts over on restart', () => {
    const cleanUp: string[] = []
    const a = program(function* (log, ctx) {
      log('begins')
      try {
        yield* ctx.sleep(ms(50))
        log('goes on')
      } finally {
        cleanUp.push(`${ctx.now / 1_000} cleans up`)
      }
    })
    const { log } = run({ a }, [[ms(20), crash('a', { lasts: ms(10) })]])
    expect(log('a')).toEqual(['30 begins', '80 goes on'])
    expect(cleanUp).toEqual(['80 cleans up'])
  })

  it('does not receive replies meant for an earlier incarnation', () => {
    const a = program(function* (log, ctx) {
      log(JSON.stringify(yield* ctx.call('b', ask(ctx.now), ms(200))))
    })
    const { log } = run({ a, b: server({ delay: ms(50) }) }, [
      [ms(30), crash('a', { lasts: ms(10) })],
    ])
    expect(log('a')).toEqual([`110 {"type":"answer","number":${ms(40)}}`])
  })

  it('rounds the waits of a backoff to the microsecond', () => {
    const a = program(function* (log, ctx) {
      yield* ctx.receive(ms(1) * 1.5 ** 4)
      yield* ctx.sleep([1_000.1, 1_000.2])
      log('goes on')
    })
    expect(run({ a }).log('a')).toEqual(['6.063 goes on'])
  })

  it('that has ended discards its messages', () => {
    const a = program(function* () {})
    const b = program(function* (_log, ctx) {
      for (let i = 0; i < 10; i++) {
        ctx.send('a', ask(i))
        yield* ctx.sleep(1)
      }
    })
    expect(run({ a, b }).stats.unhandled).toBe(10)
  })

  it.each<[string, Body]>([
    [
      'ctx.sleep(delay) with a delay in whole µs',
      function* (_, ctx) {
        yield* ctx.sleep(0.5)
      },
    ],
    [
      'the timeout of ctx.call and ctx.gather in whole µs',
      function* (_, ctx) {
        yield* ctx.call('a', ask(1), -1)
      },
    ],
    [
      'ctx.receive(timeout) in whole µs',
      function* (_, ctx) {
        yield* ctx.receive(Number.NaN)
      },
    ],
    [
      "'enough' of ctx.gather to be a number",
      function* (_, ctx) {
        yield* ctx.gather(['a'], ask(1), Number.NaN, 1)
      },
    ],
    [
      'to yield only what ctx offers',
      function* () {
        yield { type: 'promise' } as unknown as Suspension
      },
    ],
  ])('that waits with invalid arguments throws: Expected %s', (message, body) => {
    const { violations } = run({ a: program(body) })
    expect(violations[0]!.property).toBe('no-crash')
    expect(violations[0]!.message).toContain(message)
  })

  it('that forgets yield* gets an error with the location', { tags: 'slow' }, () => {
    const forgets: Record<string, Body> = {
      'ends without having waited': function* (_, ctx) {
        yield* ctx.sleep(1)
        ctx.call('a', ask(1), ms(1))
      },
      'goes on for ever': function* (_, ctx) {
        for (;;) {
          ctx.call('a', ask(1), ms(1))
          yield* ctx.sleep(1)
        }
      },
      'never waits': function* (_, ctx) {
        yield* ctx.sleep(1)
        for (;;) ctx.call('a', ask(1), ms(1))
      },
    }
    for (const body of Object.values(forgets))
      expect(run({ a: program(body) }).violations[0]!.message).toMatch(
        /a ctx\.call\(…\) at generator-run\.test\.ts:\d+ was called without it, which does nothing; write yield\* ctx\.call/,
      )
  })

  it('may start a wait later than it created it', () => {
    const a = program(function* (log, ctx) {
      for (let i = 0; i < 20; i++) {
        const [first, second] = [ctx.sleep(1), ctx.sleep(2)]
        yield* second
        yield* first
      }
      log('is done')
    })
    const { violations, log } = run({ a })
    expect(violations).toEqual([])
    expect(log('a')).toEqual(['0.06 is done'])
  })

  it('must be a generator function', () => {
    const a = program((() => 5) as unknown as Body)
    expect(run({ a }).violations[0]!.message).toContain('to be a generator function (function*)')
    expect(() => defineProgram('p', { initial: () => ({}), run: 3 as never })).toThrow(
      "run of the node 'p' to be a generator function (function*), got 3.",
    )
  })
})
