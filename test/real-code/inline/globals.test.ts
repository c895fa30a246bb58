import { File as BufferFile } from 'node:buffer'
import { generatePrime, randomBytes, randomInt, randomUUID, randomUUIDv7 } from 'node:crypto'
import { lookup } from 'node:dns/promises'
import { readFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { cpus, freemem, hostname, loadavg, networkInterfaces, totalmem } from 'node:os'
import { createSlidingWindowHistogram, eventLoopUtilization } from 'node:perf_hooks'
import { Readable } from 'node:stream'
import { setTimeout as delay, setInterval as every, scheduler } from 'node:timers/promises'
import { debounce, promisify, throttle } from 'node:util'
import { runInNewContext, runInThisContext } from 'node:vm'
import { gunzipSync, gzipSync } from 'node:zlib'
import { clockJump, crash, defineNode, ms } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { findCurrentNode } from '../../../src/real-code/inline/node/incarnation.ts'
import { runOnce } from './run-once.ts'

describe('inside a node', { tags: 'slow' }, () => {
  it.each<[string, () => Promise<unknown>]>([
    ['setTimeout', () => new Promise((resolve) => setTimeout(resolve, 5_000))],
    ['timers/promises', () => delay(5_000)],
    ['promisify', () => promisify(setTimeout)(5_000)],
    ['scheduler.wait', () => scheduler.wait(5_000)],
    ['an interval iterator', () => every(5_000)[Symbol.asyncIterator]().next()],
    [
      'AbortSignal.timeout',
      () => delay(9_000, 0, { signal: AbortSignal.timeout(5_000) }).catch(String),
    ],
    [
      'a stream',
      () =>
        Readable.from([1, 2])
          .map(() => delay(2_500, 1))
          .toArray(),
    ],
  ])('%s waits on all the virtual clocks', (_, wait) =>
    runOnce(async () => {
      const read = () => [
        Date.now(),
        Date.parse(new Date().toISOString()),
        performance.now(),
        process.uptime() * 1_000,
        process.hrtime()[0] * 1_000,
        Number(process.hrtime.bigint() / 1_000_000n),
      ]
      const before = read()
      await wait()
      expect(read().map((time, index) => time - before[index]!)).toEqual(before.map(() => 5_000))
    }),
  )

  it('callbacks run in the order of Node.js, and can be cancelled', () =>
    runOnce(async () => {
      const order: string[] = []
      setTimeout(() => order.push('timeout'), 0)
      setImmediate(() => order.push('immediate'))
      queueMicrotask(() => order.push('microtask'))
      process.nextTick(() => order.push('tick'))
      clearTimeout(Number(setTimeout(() => order.push('cancelled'), 1)))
      const interval = setInterval(() => order.push('interval') > 5 && clearInterval(interval), 2)
      await delay(20)
      expect(order).toEqual(['tick', 'microtask', 'immediate', 'timeout', 'interval', 'interval'])
    }))

  it('each incarnation has its own process id, and each node its host name and address', async () => {
    const { pid } = process
    await runOnce(async (sim) => {
      const seen = []
      for (const name of ['a', 'b'])
        sim.node(name, () => {
          seen.push([hostname(), networkInterfaces().eth0[0].address, process.pid])
        })
      await sim.sleep(ms(1))
      await sim.inject(crash('a', { lasts: ms(1) }))
      await sim.sleep(ms(5))
      const [a, b] = [(await lookup('a')).address, (await lookup('b')).address]
      expect(seen.map(([name, address]) => [name, address]).sort()).toEqual([
        ['a', a],
        ['a', a],
        ['b', b],
      ])
      expect(new Set([pid, ...seen.map((identity) => identity[2])]).size).toBe(4)
    })
    expect(process.pid).toBe(pid)
  })

  it('the machine has one core, which is idle', () =>
    runOnce(async (sim) => {
      const [before] = cpus()
      await sim.sleep(ms(100))
      expect(cpus().map(({ times }) => times)).toEqual([
        { ...before.times, idle: before.times.idle + 100 },
      ])
      expect([loadavg(), freemem() / totalmem()]).toEqual([[0, 0, 0], 0.5])
      expect(process.cpuUsage()).toEqual({ user: 0, system: 0 })
      expect(process.threadCpuUsage()).toEqual({ user: 0, system: 0 })
      expect(navigator.hardwareConcurrency).toBe(1)
    }))

  it.each([
    ['a package refills a pool', 'node_modules/ids', 4_096, false],
    ['a package draws a key', 'node_modules/ids', 32, true],
    ['the user draws a payload', 'src', 4_096, true],
  ])('a callback for random bytes follows promises when %s', async (_, folder, size, isEvent) => {
    const draw = runInThisContext('(draw, size, callback) => draw(size, callback)', {
      filename: `/project/${folder}/index.js`,
    })
    await runOnce(async () => {
      const [order, start] = [[], performance.now()]
      const drawn = new Promise((resolve) =>
        draw(randomBytes, size, (_error, bytes) => resolve(order.push(bytes.length))),
      )
      for (const step of ['a', 'b']) order.push(await step)
      await drawn
      expect(order).toEqual(['a', 'b', size])
      expect(performance.now() > start).toBe(isEvent)
    })
  })

  it('a vm context has the virtual clock and random source, unless it brings its own', async () => {
    const seen = new Set()
    for (const _ of [1, 2])
      await runOnce(() => {
        const read = runInNewContext('() => [Math.random(), Date.now(), +new Date()]')
        const [random, ...times] = read()
        seen.add(random)
        expect(times).toEqual([Date.now(), Date.now()])
        expect(runInNewContext('Date', { Date: 'own' })).toBe('own')
      })
    expect(seen.size).toBe(1)
  })

  it('process.kill is refused', () =>
    expect(runOnce(() => process.kill(process.pid, 0))).rejects.toThrow('called process.kill'))

  it('a clock jump moves Date, but not timers or the monotonic clock', () =>
    runOnce(async (sim) => {
      const elapsed = sim.node('a', async () => {
        const [wall, monotonic] = [Date.now(), performance.now()]
        await delay(10)
        return [Date.now() - wall, performance.now() - monotonic]
      })
      await sim.inject(clockJump('a', ms(500)))
      expect(await elapsed.run((times) => times)).toEqual([510, 10])
    }))

  it('random values depend on the seed only', async () => {
    const draw = async (seed: number) => {
      let values: unknown[] = []
      await runOnce(
        () => {
          const words = crypto.getRandomValues(new Uint32Array(2))
          values = [
            Math.random(),
            randomUUID(),
            crypto.randomUUID(),
            randomUUIDv7(),
            randomBytes(8),
            randomInt(1e9),
            words,
          ]
        },
        { seed },
      )
      return values
    }
    const [first, again, other] = [await draw(1), await draw(1), await draw(2)]
    expect(again).toEqual(first)
    for (const [index, value] of first.entries()) expect(other[index]).not.toEqual(value)
  })

  it('synchronous compression works', () =>
    runOnce(() => expect(`${gunzipSync(gzipSync('a'))}`).toBe('a')))

  it.each<[string, () => unknown, RegExp]>([
    [
      'an asynchronous read',
      () => readFile('package.json'),
      /fs.promises.readFile at globals.test/,
    ],
    ['a synchronous read', () => readFileSync('package.json'), /fs.readFileSync at globals.test/],
    ['work on a thread', () => generatePrime(8, () => {}), /real asynchronous work/],
    ['a debounced function', debounce(() => {}, 5), /util.debounce at globals.test/],
    ['a throttled function', () => throttle(() => {}, 1, 5)(), /util.throttle at globals.test/],
    [
      'a window of time',
      () => createSlidingWindowHistogram({ chunks: 2, chunkDuration: 5 }),
      /chunkDuration at globals.test/,
    ],
    [
      'a wait for memory',
      () => Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5),
      /Atomics.waitAsync at globals.test/,
    ],
  ])('%s is refused by name', async (_, leak, message) => {
    const test = runOnce((sim) => {
      sim.node('a', () => (async () => leak())().catch(() => {}))
      return sim.sleep(ms(1))
    })
    await expect(test).rejects.toMatchObject({
      name: 'UsageError',
      message: expect.stringMatching(message),
    })
  })
})

describe('outside async nodes', () => {
  it('the clock is real', () => {
    expect(Date.now()).toBeGreaterThan(Date.UTC(2025, 1))
    expect(new Date().constructor).toBe(Date)
  })

  it('a handler node still may not use Math.random', { tags: 'slow' }, async () => {
    const gambler = defineNode('gambler', { initial: () => ({}), boot: () => Math.random() })()
    const test = runOnce((sim) => Promise.all([sim.node('a', gambler), sim.sleep(1)]))
    await expect(test).rejects.toThrow(/called Math.random/)
  })
})

it('version 7 UUIDs and the utilization of the loop use the virtual clock', () =>
  runOnce(async () => {
    const first = eventLoopUtilization()
    await delay(255)
    expect(randomUUIDv7()).toMatch(/^01941f29-7cff-7\w{3}-[89ab]\w{3}-\w{12}$/)
    const idle = { idle: 255, active: 0, utilization: 0 }
    expect(performance.eventLoopUtilization(first)).toEqual(idle)
    expect(eventLoopUtilization(eventLoopUtilization(), first)).toEqual(idle)
  }))

it('a debounced function works outside a run', async () => {
  const double = debounce((value: number) => 2 * value, 1)
  expect(await Promise.all([double(1), double(2)])).toEqual([4, 4])
})

it('date formats, marks and events use the virtual clock', { tags: 'slow' }, () =>
  runOnce(async () => {
    const format = new Intl.DateTimeFormat('en', { timeZone: 'UTC' })
    expect([format.format(), format.formatToParts().at(-1)!.value]).toEqual(['1/1/2025', '2025'])
    performance.mark('start')
    await delay(5_000)
    expect(performance.measure('a', 'start').duration).toBe(5_000)
    expect(performance.measure('b', { start: 'start' }).duration).toBe(5_000)
    expect(performance.getEntriesByName('start')).toHaveLength(1)
    expect(new Event('a').timeStamp).toBe(performance.now())
  }),
)

it("a File gets the node's time, unless it is given one", async () => {
  await runOnce(async () => {
    await delay(5_000)
    const form = new FormData()
    form.append('a', new Blob([]))
    const files = [new File([], 'a'), new BufferFile([], 'a'), form.get('a')]
    for (const file of files) expect(file).toHaveProperty('lastModified', Date.now())
    const given = new File([], 'a', new File([], 'b', { type: 'text/plain', lastModified: 7 }))
    expect([given.type, given.lastModified, given.constructor]).toEqual(['text/plain', 7, File])
  })
  expect(new File([], 'a').lastModified).toBeGreaterThan(Date.UTC(2026, 0))
})

it("a write to the console's own stream is captured", async () => {
  const lines: unknown[] = []
  await runOnce(() => {
    Reflect.get(console, '_stdout').write('logged\n')
    lines.push(findCurrentNode()!.run.output?.pop()?.text)
  })
  expect(lines).toContain('logged')
})
