import assert from 'node:assert'
import net from 'node:net'
import { always, crash, defineNode, deploy, ms, scenario, seconds, simulate } from 'lightcone'
import { program } from 'lightcone/host'
import { describe, expect, it } from 'vitest'
import { listEmitted } from '../../../simulator/kernel/emitted-diagnostics.ts'
import { writeTempFile } from '../../programs/inline-programs.ts'
import { runOnce } from '../run-once.ts'

const throwError = () => {
  throw new Error('planted')
}
const reject = () => {
  Promise.resolve().then(throwError)
}
const ignore = () => {}

const runNode = (start, check = ignore) =>
  runOnce(
    async (sim) => {
      const seen = []
      sim.node('worker', () => {
        const worker = {
          on: (event, listener) => process.on(event, listener),
          once: (event, listener) => process.once(event, listener),
        }
        start({ worker, sim, record: (...args) => seen.push(args) })
      })
      await sim.sleep(ms(100))
      check(seen)
    },
    { budget: 0 },
  )

describe.each(['unhandledRejection', 'uncaughtException'])("a node's listener of %s", (event) => {
  it.each(['on', 'addListener', 'prependListener', 'once', 'prependOnceListener'])(
    'gets a rejection once, if added with %s',
    (method) =>
      runNode(
        ({ record }) => [process[method](event, record), reject()],
        (seen) => {
          const second = event === 'unhandledRejection' ? expect.any(Promise) : 'unhandledRejection'
          expect(seen).toEqual([[new Error('planted'), second]])
        },
      ),
  )

  it("runs on the node's clock, and is the only one that the node sees", () =>
    runNode(
      ({ worker, record }) => {
        worker.on(event, () => setTimeout(record, 50, process.listenerCount(event)))
        reject()
      },
      (seen) => expect(seen).toEqual([[1]]),
    ))

  it.each([
    ['was removed', ({ worker }) => worker.on(event, ignore).off(event, ignore)],
    ['was used up', ({ worker }) => [worker.once(event, ignore), reject()]],
    ['throws', ({ worker }) => worker.on(event, throwError)],
    ['exits', ({ worker }) => worker.on(event, () => process.exit(1))],
    ['exits later', ({ worker }) => worker.on(event, () => setTimeout(() => process.exit(), 5))],
    ['signals its process', ({ worker }) => worker.on(event, () => process.kill(process.pid))],
  ])('does not help if it %s', (_, listen) =>
    expect(runNode((context) => [listen(context), reject()])).rejects.toThrow(/^planted/),
  )

  it.each([
    ['expect', () => Promise.resolve().then(() => expect.fail('planted'))],
    ['assert', () => setTimeout(() => assert.fail('planted'))],
    ['an invariant', (sim) => sim.always(() => performance.now() < 1_001 || throwError())],
    ["the node's function", throwError],
  ])('does not hide an error of %s', (_, fail) =>
    expect(runNode(({ worker, sim }) => [worker.on(event, ignore), fail(sim)])).rejects.toThrow(
      /^planted/,
    ),
  )

  it.each([
    ['a refusal', () => process.kill(process.pid, 0), 'cannot reproduce'],
    ['a usage error', () => crash('worker', { planted: 1 }), 'planted'],
  ])('does not hide %s', (_, misuse, text) =>
    expect(
      runNode(({ worker, sim }) => [worker.on(event, ignore), Promise.resolve(sim).then(misuse)]),
    ).rejects.toThrow(text),
  )

  it('does not make an earlier error the cause of an exit in a deploy', () =>
    runOnce(async (sim) => {
      let exits = 0
      sim.node('worker', () => {
        process.on(event, ignore).on('SIGTERM', () => process.exit(++exits))
        reject()
      })
      await sim.sleep(ms(1))
      await sim.inject(deploy('worker'))
      await sim.sleep(ms(100))
      expect(exits).toBe(1)
    }))

  it("does not get another node's error", async () => {
    let count = 0
    const test = runOnce(async (sim) => {
      sim.node('bystander', () => {
        process.on(event, () => count++)
      })
      sim.node('worker', reject)
      await sim.sleep(ms(1))
    })
    await expect(test).rejects.toThrow(/^planted.*unhandled rejection/s)
    expect(count).toBe(0)
  })

  it('ends in a crash', async () => {
    const test = runOnce(async (sim) => {
      let starts = 0
      sim.node('worker', () => {
        if (++starts === 1) process.on(event, ignore)
        else reject()
      })
      await sim.inject(crash('worker', { lasts: ms(1) }))
      await sim.sleep(ms(10))
    })
    await expect(test).rejects.toThrow(/^planted/)
  })
})

it.each([
  ['a timer', () => setTimeout(throwError), 1],
  ['an interval', () => setInterval(throwError, 40), 2],
  ['a tick', () => process.nextTick(throwError), 1],
  ['a microtask', () => queueMicrotask(throwError), 1],
  [
    'a listener of rejections',
    ({ worker }) => [worker.on('unhandledRejection', throwError), reject()],
    1,
  ],
  [
    'a socket',
    () => {
      net.createServer((socket) => socket.on('data', throwError)).listen(80)
      const client = net.connect(80, 'worker')
      setInterval(() => client.write('a'), 35)
    },
    2,
  ],
])('a listener of uncaughtException gets the errors of %s', (_, fail, count) =>
  runNode(
    ({ worker, record }) => [worker.on('uncaughtException', record), fail({ worker })],
    (seen) => expect(seen).toEqual(Array(count).fill([new Error('planted'), 'uncaughtException'])),
  ),
)

it.each([
  ['a monitor', ({ worker }) => [worker.on('uncaughtExceptionMonitor', ignore), reject()]],
  [
    'a listener of another event',
    ({ worker }) => [worker.on('unhandledRejection', ignore), setTimeout(throwError)],
  ],
  [
    'the removal of all listeners',
    () => [process.removeAllListeners('unhandledRejection'), reject()],
  ],
])('an error fails the test despite %s', (_, start) =>
  expect(runNode(start)).rejects.toThrow(/^planted/),
)

it.each(['unhandledRejection', 'uncaughtException', 'SIGTERM', 'exit', 'warning'])(
  "leaves no node's listener of %s on the real process",
  async (event) => {
    const listener = () => {}
    await runNode(({ worker }) => [worker.on(event, listener), worker.once(event, listener)])
    expect(process.listeners(event)).not.toContain(listener)
  },
)

const ticker = defineNode('ticker', {
  initial: () => ({ hasTicked: false }),
  boot: (_, ctx) => ctx.after(ms(500), 'tick'),
  timeout: {
    tick(state) {
      state.hasTicked = true
    },
  },
})
const hasNotTicked = always('has not ticked', ticker, (states) => !states[0].hasTicked)

// All the other nodes and checks would fail at 500 ms, after the body has returned.
describe.each(['an inline node', 'a program'])(
  'an error of %s as the test ends',
  { tags: 'slow' },
  (kind) => {
    function runListener(listener: string, options = {}, programOptions = {}) {
      const code = `const server = net.createServer((socket) => setTimeout(() => socket.end(), 5000)).listen(80)
      net.connect(80, 'worker').resume()
      process.once('uncaughtException', ${listener})
      setTimeout(() => { throw new Error('planted') }, 100)`
      const file = writeTempFile(`import net from 'node:net'\n${code}`, 'main.mjs')
      const exitingFile = writeTempFile('setTimeout(() => process.exit(2), 500)', 'other.mjs')
      const start = new Function('net', code)
      const body = async (sim) => {
        sim.node('worker', kind === 'a program' ? program(file, programOptions) : () => start(net))
        sim.node('bystander', () => [setTimeout(throwError, 500), setTimeout(assert.fail, 500)])
        sim.node('other', program(exitingFile))
        sim.node('ticker', ticker())
        const end = Date.now() + 500
        sim.always(() => Date.now() < end)
        await sim.sleep(ms(100))
      }
      return runOnce(body, { budget: 0, diagnostics: 'error', holds: [hasNotTicked], ...options })
    }
    const exitLater = '() => setTimeout(() => process.exit(1), 3000)'

    it.each([
      exitLater,
      '() => setTimeout(() => process.exit(1), 30_000).unref()',
      '() => setImmediate(() => process.exit(1))',
      '() => server.close(() => process.exit(1))',
      '() => { process.exitCode = 1; server.close() }',
      'async () => { await null; await new Promise((done) => setTimeout(done, 2000)); process.exit(1) }',
      '(error) => setTimeout(() => { throw error }, 1000)',
    ])('fails it with the listener %s', async (listener) => {
      await expect(runListener(listener, { full: true })).rejects.toThrow(
        'its listener on process gets "planted"',
      )
      expect(process.exitCode).toBeUndefined()
    })

    it.each(['() => {}', '() => setInterval(() => {}, 1000)'])(
      'is a note with the listener %s',
      async (listener) => {
        await runListener(listener)
        const strict = runListener(listener, { diagnostics: { 'swallowed-error': 'error' } })
        await expect(strict).rejects.toThrow(/planted.*\[swallowed-error:worker\]/)
      },
    )

    it('prolongs the run only for work of the listener, and within limits', async () => {
      const findEnd = async (listener: string) =>
        (await runListener(listener, { until: seconds(600) }))[0].endedAt
      expect(await findEnd('() => {}')).toBe(ms(100))
      expect(await findEnd('() => setInterval(() => {}, 1000)')).toBe(ms(60_100))
      expect(await findEnd('() => setInterval(() => {}, 1)')).toBeLessThan(seconds(30))
    })

    it('does not fail it if the wait uses up the events', () =>
      runListener('() => setInterval(() => {}, 1)', { events: 200 }))

    if (kind === 'a program')
      it('does not prolong the run if the program has a supervisor', async () => {
        const [run] = await runListener(exitLater, {}, { restartAfter: seconds(1) })
        expect(run.endedAt).toBe(ms(100))
      })
  },
)

it("a scenario has the note of a program's error", () => {
  const file = writeTempFile(
    "process.on('unhandledRejection', () => {}); Promise.reject(1)",
    'main.mjs',
  )
  const logging = scenario({ title: 'logging', nodes: { api: program(file) }, until: ms(1) })
  expect(listEmitted(() => simulate(logging, { seed: 1 }))).toContain('swallowed-error:api')
})
