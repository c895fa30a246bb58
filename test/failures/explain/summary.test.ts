// Each failure has one bug, and each test names what the summary must say for a reader to see it.

import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import {
  always,
  at,
  cluster,
  crash,
  defineNode,
  defineProgram,
  explain,
  type Fault,
  isolate,
  linearizable,
  ms,
  planOf,
  registerModel,
  type Scenario,
  scenario,
  seconds,
  simulate,
} from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it, vi } from 'vitest'
import { formatSummary } from '../../../src/failures/explain/summary/summary-text.ts'
import { addSteeringNote } from '../../../src/failures/steps/steering.ts'
import { minimizeSteps } from '../../../src/failures/steps/step-minimizer.ts'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'
import { createRounds } from '../steps/scenarios.ts'
import { unwrap } from './unwrap.ts'

function checkSize(lines: readonly string[]): string {
  expect(lines.filter(({ length }) => length > 120)).toEqual([])
  return unwrap(lines.join('\n'))
}

describe('the summary for handlers', () => {
  type Message =
    | { type: 'put'; id: string; value: unknown }
    | { type: 'get' }
    | { type: 'value'; value: unknown }

  const replica = defineNode<
    { role: string; term: number; items: Record<string, unknown> },
    Message
  >('replica', {
    initial: () => ({ role: 'leader', term: 3, items: {} }),
    on: {
      put(state, { id, value }, ctx) {
        state.items[id] = value
        ctx.reply({ type: 'value', value })
      },
      get: ({ items }, _message, ctx) => ctx.reply({ type: 'value', value: items.x ?? null }),
    },
  })

  function summarize(world: Scenario): string {
    const plan = { ...planOf(world, 1), network: { latency: ms(1), pins: [] } }
    const { property } = simulate(world, { plan }).violations[0]!
    const options = { stop: () => true, stopAnalysis: () => false }
    return checkSize(formatSummary(explain(world, plan, property, options).overview))
  }

  function summarizeStaleRead(readFrom: string[]): string {
    const client = defineProgram<object, Message>('client', {
      initial: () => ({}),
      *run(_state, ctx) {
        yield* ctx.sleep(ms(1))
        const write = ctx.invoke({ f: 'write', key: 'x', value: 7 })
        yield* ctx.gather(['n1', 'n2'], { type: 'put', id: 'x', value: 7 }, 1, ms(10))
        ctx.complete(write)
        yield* ctx.sleep(ms(10))
        const read = ctx.invoke({ f: 'read', key: 'x' })
        const [first] = yield* ctx.gather(readFrom, { type: 'get' }, readFrom.length, ms(10))
        ctx.complete(read, first!.message.type === 'value' && first!.message.value)
      },
    })
    return summarize(
      scenario({
        title: 'A read takes the first reply',
        nodes: { ...cluster(2, replica()), c: client() },
        faults: [at(0, isolate('n1', { lasts: ms(5) }))],
        until: seconds(1),
        holds: [linearizable(registerModel())],
      }),
    )
  }

  it('opens with the operations in conflict and who answered them, then the needed faults', () => {
    const summary = summarizeStaleRead(['n1'])
    expect(summary).toContain('isolate n1 for 5 ms: drops 1 put')
    expect(summary.split('\n').slice(1, 4)).toEqual([
      expect.stringMatching(/write 7 .*answered by n2, leader of term 3/),
      expect.stringMatching(/read → null .*answered by n1, leader of term 3/),
      '  This run needs 1 fault: at 0 µs isolate n1 for 5 ms.',
    ])
  })

  it('has every reply that an operation gathered', () => {
    expect(summarizeStaleRead(['n1', 'n2'])).toMatch(
      /c gets value \{value: null\} from n1.*\n.*c gets value \{value: 7\} from n2/,
    )
  })

  it('gives the values of a failed node:assert instead of its diff', () => {
    const checker = defineNode<object, Message>('checker', {
      initial: () => ({}),
      boot: () => assert.deepEqual([{ id: 1 }], []),
    })
    const world = scenario({ title: 'Unequal', nodes: { n1: checker() }, until: ms(1) })
    expect(summarize(world)).toContain('deep-equal: got [ { id: 1 } ], expected []')
  })

  it('has every change and message of a step, and says that no fault is needed', () => {
    const names = [...'abcdefghijklmnopqrst']
    const node = defineNode<Record<string, unknown>, Message>('node', {
      initial: () => ({ status: 'idle', roles: [] }),
      boot(state, ctx) {
        if (ctx.self !== 'n1') return
        Object.assign(state, { status: 'waitingForLeader', roles: ['admin'] })
        for (const name of names) state[name] = 1
        ctx.send('n2', { type: 'get' })
      },
      on: {
        get(state) {
          state.status = 'asked'
        },
      },
    })
    const holds = [always('quiet', node, (all) => all.every(({ status }) => status !== 'asked'))]
    const summary = summarize(
      scenario({ title: 'A role', nodes: cluster(2, node()), until: ms(9), holds }),
    )
    expect(summary).toContain('It needs no fault.')
    expect(summary).toContain(
      `"idle" → "waitingForLeader", roles + "admin", ${names.join(' = 1, ')} = 1; sends get to n2`,
    )
  })

  it('counts the losses that only shorten a run, and marks none', { tags: 'slow' }, () => {
    const world = createRounds()
    const calm = { seed: '1', faults: [], conditions: [], operations: {} }
    const limits = { budget: 20_000, stop: () => false }
    const steered = minimizeSteps(world, calm, 'fits', limits).shortest!
    const plan = addSteeringNote(simulate(world, { plan: steered.plan }), steered.steering)
    const { introduction, steps } = explain(world, plan, 'fits').overview
    expect(introduction!.join(' ')).toMatch(/^It needs no fault\. To shorten the run, \d+ messages/)
    expect(steps.filter(({ isFault }) => isFault)).toEqual([])
  })

  it('says that a timer is later than its node asked for', () => {
    const late = defineNode<object, Message, object, 'lease'>('late', {
      initial: () => ({}),
      boot: (_state, ctx) => ctx.after(ms(1), 'lease'),
      timeout: { lease: (_state, ctx) => assert.equal(ctx.now, ms(1)) },
    })
    const world = scenario({ title: 'Late', nodes: { n1: late() }, until: ms(9) })
    const plan = {
      ...planOf(world, 1),
      timers: [{ node: 'n1', timer: 'lease', nth: 1, after: ms(5) }],
    }
    expect(explain(world, plan, 'no-crash').summary[2]).toContain('were set for: lease at n1.')
  })

  it('counts the faults that do not fit', { tags: 'slow' }, () => {
    const counter = defineNode<{ starts: number }, Message>('counter', {
      initial: () => ({ starts: 0 }),
      persistent: ['starts'],
      boot(state) {
        state.starts++
      },
    })
    const summary = summarize(
      scenario({
        title: 'Many crashes',
        nodes: { n1: counter() },
        faults: Array.from({ length: 190 }, (_, index) =>
          at(ms(5 * index + 1), crash('n1', { lasts: ms(1) })),
        ),
        until: seconds(1),
        holds: [always('few starts', counter, (all) => all.every(({ starts }) => starts <= 190))],
      }),
    )
    expect(summary).toContain(`including ${190 - summary.match(/n1 crashes/g)!.length} faults.`)
  })

  it('has the writes in conflict, and no step of another instance, however large the messages', () => {
    const padding = Array.from({ length: 300 }, (_, index) => ({ index }))
    const writer = defineNode<object, Message>('writer', {
      initial: () => ({}),
      boot(_state, ctx) {
        ctx.send('n1', { type: 'put', id: 'k1', value: 'red' })
        for (let key = 2; key < 30; key++) ctx.send('n1', { type: 'put', id: `k${key}`, value: 0 })
        ctx.send('n2', { type: 'put', id: 'k1', value: { colour: 'blue', padding } })
      },
    })
    const agreement = always(
      'agreement',
      replica,
      (all) => all.some(({ items }) => items.k1 === undefined) || 'k1 has two values',
    )
    const nodes = { ...cluster(2, replica()), writer: writer() }
    const summary = summarize(
      scenario({ title: 'Two writes', nodes, until: ms(9), holds: [agreement] }),
    )
    expect(summary).toMatch(
      /^✗ agreement is violated for id "k1" at n2 after 1 ms: k1 has two values/,
    )
    expect(summary).toContain(
      'n1 gets put {id: "k1", value: "red"} from writer (sent in step 1): items.k1 = "red"',
    )
    expect(summary).toContain('n2 gets put {id: "k1", value: {colour: "blue"')
    expect(summary).not.toMatch(/\bk(?!1\b)\d/)
  })
})

describe('the summary for real code', { tags: 'slow' }, () => {
  async function summarize(body: (sim: Sim) => unknown, ...faults: Fault[]): Promise<string> {
    const { message } = await catchFailure(
      runOnce(body, { faults: faults.map((fault) => at(0, fault)) }),
    )
    return checkSize(
      message
        .split('\n\n')
        .find((part) => part.startsWith('✗'))!
        .split('\n'),
    )
  }

  const loseReply = (from: string, to: string, name: string): Fault => ({
    type: 'call',
    from,
    to,
    name,
    nth: 1,
    phase: 'reply',
    action: { type: 'drop' },
  })

  it('gives each call one line, with its outcome and source line', async () => {
    const body = async (sim: Sim) => {
      let count = 0
      sim.node('bank', () =>
        http.createServer((_, response) => response.end(`${++count}`)).listen(80),
      )
      const pay = () => fetch('http://bank/pay', { method: 'POST', body: '{"id":"d1"}' })
      await pay().catch(pay)
      expect(count).toBe(1)
    }
    const summary = await summarize(body, loseReply('test', 'bank', 'POST /pay'))
    expect(summary).toMatch(
      /^! .* test calls bank: POST \/pay \{id: "d1"\} → 200 OK '1', but test never gets the reply.*\(summary.test.ts:\d+\)$/m,
    )
    expect(summary).toContain(`test connects and calls bank: POST /pay {id: "d1"} → 200 OK '2'`)
  })

  it('keeps the order of pipelined calls that a fault hit', async () => {
    const body = async (sim: Sim) => {
      sim.node('store', () =>
        net
          .createServer((socket) =>
            socket.on('error', () => {}).on('data', () => socket.write('+OK\r\n+OK\r\n')),
          )
          .listen(7),
      )
      const socket = net.connect(7, 'store').on('error', () => {})
      socket.write('*1\r\n$5\r\nMULTI\r\n*1\r\n$4\r\nEXEC\r\n')
      await sim.sleep(seconds(1))
      expect(socket.read()).not.toBeNull()
    }
    expect(await summarize(body, loseReply('test', 'store', 'MULTI'))).toMatch(
      /MULTI → OK, but.*\n.*EXEC → OK, but/,
    )
  })

  it('names the call that a fault prevented', async () => {
    const body = async (sim: Sim) => {
      sim.node('store', (node) => node.onMessage(() => true))
      const isMailed = await sim.call('store', { type: 'save' }, ms(50)).then(
        () => sim.call('store', { type: 'mail', to: 'ann' }),
        () => false,
      )
      expect(isMailed).toBe(true)
    }
    expect(await summarize(body, loseReply('test', 'store', 'save'))).toContain(
      'test never sends store mail {to: "ann"}; without faults it does.',
    )
  })

  it('names no server for an operation that its client answered from a cache', async () => {
    const holds = [linearizable(registerModel())]
    const body = async (sim: Sim) => {
      sim.node('store', (node) => node.onMessage(() => undefined))
      await sim.record({ f: 'write', key: 'x', value: 1 }, () => sim.call('store', 'write'))
      await sim.record({ f: 'read', key: 'x' }, async () => null)
    }
    const { message } = await catchFailure(runOnce(body, { holds }))
    expect(message).toContain('test: write x = 1 → ok, answered by store')
    expect(message).toMatch(/test: read x → null(?!, answered)/)
  })

  it("names the emitter of an unhandled 'error' event", async () => {
    class Pool extends EventEmitter {}
    const summary = await summarize(async (sim) => {
      await sim.sleep(ms(1))
      new Pool().emit('error', new Error('read ECONNRESET'))
    })
    expect(summary).toContain("unhandled 'error' event: an instance of Pool")
  })

  it.each([
    ['until', 100, 'The test passes if this sim.until waits'],
    ['until', 10_000, 'It also times out if this sim.until waits'],
    ['endFaults', 20, 'The test passes if sim.endFaults() waits'],
  ])('tries a longer sim.%s, for a job that takes %i s', async (wait, duration, sentence) => {
    const summary = await summarize(async (sim) => {
      let isDone = false
      await sim.fake('db', { async start() {} }).start()
      setTimeout(() => (isDone = true), 1_000 * duration)
      await (wait === 'until' ? sim.until(() => isDone, seconds(1)) : sim.endFaults())
      assert.ok(isDone, 'not done')
    })
    expect(summary.split(/^[ !]+\d+\. +[\d.]+ m?s {2}/m)[0]).toContain(sentence)
  })

  it.each([
    ['expect.poll', (isDone) => expect.poll(isDone, { timeout: 1_000 }).toBe(true)],
    ['vi.waitUntil', (isDone) => vi.waitUntil(isDone)],
  ])('tries a longer %s', async (name, wait) => {
    const summary = await summarize(async () => {
      let isDone = false
      setTimeout(() => (isDone = true), 2_000)
      await wait(() => isDone)
    })
    expect(summary).toContain(`The test passes if this ${name} waits`)
  })

  it('says that a request is from before a restart', async () => {
    const summary = await summarize(async (sim) => {
      sim.node('store', (node) => node.onMessage(() => 'job'))
      sim.node('worker', (node) => {
        node.call('store', { type: 'pop' })
      })
      await sim.sleep(10)
      await sim.inject(crash('worker', { lasts: 10 }))
      await sim.sleep(ms(50))
      assert.fail('a job is lost')
    })
    expect(summary.match(/before worker restarted/g)).toHaveLength(1)
  })

  it('keeps the backticks in a payload', async () => {
    const summary = await summarize(async (sim) => {
      sim.node('server', () => net.createServer((socket) => socket.resume()).listen(7))
      net.connect(7, 'server').write('run `ls`')
      await sim.sleep(ms(50))
      assert.fail('no result')
    })
    expect(summary).toContain('run `ls`')
  })

  it('shows the first overlapping calls of a large run without faults', async () => {
    const summary = await summarize(async (sim) => {
      sim.node('server', (node) =>
        node.onMessage(() => new Promise((reply) => setTimeout(reply, 20))),
      )
      await Promise.all(['early', 'late'].map((key) => sim.call('server', { type: 'load', key })))
      for (let length = 1; length < 100; length++)
        await sim.call('server', { type: 'x'.repeat(length) })
      assert.fail('loaded twice')
    })
    expect(summary).toMatch(/"early".*Not shown/s)
    expect(summary).toContain('"late"')
  })

  it('quotes the whole line of an await inside parentheses', async () => {
    const never = () => new Promise(() => undefined)
    const summary = await summarize(async () => {
      expect(await never()).toBe(1)
    })
    expect(summary).toContain('test waits for `expect(await never()).toBe(1)`')
  })

  it('tells of a cancelled timer, and of a node that waits with no socket or timer', async () => {
    const summary = await summarize(async (sim) => {
      sim.node('server', () =>
        net.createServer((socket) => setTimeout(() => socket.resume().end(), 950)).listen(7),
      )
      sim.node('client', async () => {
        const socket = net.connect(7, 'server')
        const heartbeat = setInterval(() => socket.write('ping'), 100)
        socket.on('close', () => clearInterval(heartbeat))
        await new Promise((resolve) => socket.once('data', resolve))
      })
      await sim.sleep(seconds(10))
      expect.fail('no data')
    })
    expect(summary).toMatch(/client sends server: 'ping' \(9 times/)
    expect(summary).toMatch(/client: cancels setInterval\(100 ms\) of summary.test.ts:\d+/)
    expect(summary).toMatch(
      /client has no socket and no timer left\.\s+client waits for `await new Promise.*` at summary.test.ts:\d+, since 0 ms/,
    )
  })
})
