// biome-ignore-all lint/style/noCommonJs: tests Jest with CommonJS.
const { now: savedNow } = Date
const fs = require('node:fs')
const { createServer } = require('node:http')
const net = require('node:net')
const { once } = require('node:events')
const { beforeEach, afterEach, describe, expect, test } = require('@jest/globals')
const { defineNode, ms, races, scenario, simulate } = require('lightcone')
const { program } = require('lightcone/host')
const { allowRealServers, simulated } = require('lightcone/inline')
const mailer = require('./mailer.cjs')

jest.mock('./mailer.cjs')
allowRealServers()

const run = (body) => simulated({ seeds: 2, corpus: false, diagnostics: 'error' }, body)
const delay = (time) => new Promise((resolve) => setTimeout(resolve, time))

describe.each(['real', 'fake'])('with %s timers outside', (kind) => {
  beforeEach(() => {
    if (kind === 'fake') jest.useFakeTimers()
  })
  afterEach(() => {
    jest.useRealTimers()
  })

  test('time and randomness are virtual', () =>
    run(async (sim) => {
      await delay(50_000)
      await new Promise((resolve) => process.nextTick(setImmediate, resolve))
      const times = [Date.now(), Date.parse(new Date()), savedNow()]
      expect(times).toEqual(times.map(() => Date.UTC(2025, 0, 1, 0, 0, 50)))
      expect(new Intl.DateTimeFormat('en', { timeZone: 'UTC' }).format()).toBe('1/1/2025')
      expect(Temporal.Now.instant().epochMilliseconds).toBe(times[0])
      expect(Temporal.Now.plainDateISO()).toBeInstanceOf(Temporal.PlainDate)
      expect(process.pid).toBeGreaterThanOrEqual(2 ** 22)
      // A real value would make the repeated run differ.
      sim.save('values', [
        Math.random(),
        crypto.randomUUID(),
        performance.now(),
        process.hrtime.bigint(),
      ])
    }))
})

test('time is real outside a run', async () => {
  await delay(1)
  expect(Date.now()).toBeGreaterThan(Date.UTC(2025, 1))
  expect(new Date()).toEqual(expect.any(Date))
})

test('messages and errors keep their types', () =>
  run(async (sim) => {
    sim.node('echo', (node) => node.onMessage((message) => message))
    const message = { items: [{ id: 1 }], byId: new Map([[1, new Set([2])]]), at: new Date() }
    expect(await sim.call('echo', message)).toStrictEqual(message)
    await expect(sim.call('echo', 1, 1)).rejects.toBeInstanceOf(Error)
  }))

test('a program answers fetch', () =>
  run(async (sim) => {
    sim.node('api', program('./server.mjs'))
    await sim.sleep(ms(100))
    expect(await (await fetch('http://api')).text()).toBe('2025')
  }))

test('a node may require a module', () => run(() => expect(require('./lazy.cjs').answer).toBe(42)))

test('each run sees its own calls of a spy', () => {
  const spies = [jest.fn(), mailer.send]
  return run(() => {
    for (const spy of spies) {
      spy()
      expect(spy).toHaveBeenCalledTimes(1)
    }
  })
})

test('a program and a fake each get their own built-in classes', () =>
  run(async (sim) => {
    const create = () => ({
      list: [new Date(1), new Map([[1, new Set()]]), Buffer.of(1), new TypeError('a')],
      at: new Temporal.Instant(1n),
    })
    const rows = []
    const db = sim.fake('db', { get: async () => create(), put: async (row) => rows.push(row) })
    sim.node('api', program('./fake-user.mjs', { modules: { db } }))
    const row = await sim.until(() => rows[0])
    expect(row).toStrictEqual(create())
    expect(row.at).toBeInstanceOf(Temporal.Instant)
    for (const [index, type] of [Date, Map, Buffer, TypeError].entries())
      expect(row.list[index]).toBeInstanceOf(type)
  }))

test('crypto.subtle works', () =>
  run(async () =>
    expect((await crypto.subtle.digest('SHA-256', new ArrayBuffer(1))).byteLength).toBe(32),
  ))

let runCount = 0

test.each([
  ['a file', () => fs.readFileSync(__filename), /fs.readFileSync at commonjs.spec.js/],
  ['a thread', () => require('node:crypto').generatePrime(8, () => {}), /real asynchronous work/],
  ['module state', () => delay(++runCount), /two different runs/],
  ['fake timers', () => jest.useFakeTimers(), /jest.useFakeTimers/],
  ['a hang', async () => await new Promise(() => {}), /test waits at commonjs.spec.js/],
  ['an unhandled rejection', () => [Promise.reject(new Error('planted'))], /^planted/],
  ['an unawaited check', () => [delay(5).then((it) => expect(it).toBe(1))], /^[^\n]*toBe/],
  ['an unawaited rejects', () => [expect(delay(5)).rejects.toThrow()], /^[^\n]*rejects/],
  ['an invariant', (sim) => sim.always(() => new Error('planted')), /^planted/],
])('%s fails the test', (_, body, message) => expect(run(body)).rejects.toThrow(message))

test('a real socket is refused', async () => {
  const server = net.createServer((peer) => peer.write('hello'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const socket = net.connect(server.address().port, '127.0.0.1').resume()
  const [peer] = await once(server, 'connection')
  await expect(run(() => socket.write('flush'))).rejects.toThrow(/outside the run/)
  socket.end()
  expect(await peer.toArray()).toHaveLength(0)
  server.close()
})

test.each([
  ['Math.random', () => Math.random()],
  ['Date.now', () => Date.now()],
  ['Temporal.Now.instant', () => Temporal.Now.instant()],
  ['setTimeout', () => setTimeout(() => {})],
])('a handler may not call %s', (name, call) => {
  const nodes = {
    a: defineNode('a', {
      initial: () => ({}),
      boot() {
        call()
      },
    })(),
  }
  const { violations } = simulate(scenario({ title: name, nodes, until: 1 }), { seed: 1 })
  expect(violations[0].message).toContain(`called ${name}`)
})

test.each([
  ['toMatchSnapshot', () => expect(1).toMatchSnapshot()],
  [
    'toThrowErrorMatchingSnapshot',
    () => expect(() => JSON.parse('')).toThrowErrorMatchingSnapshot(),
  ],
])('%s is refused in a run', (_, body) =>
  expect(run(body)).rejects.toThrow(/used a snapshot file at commonjs\.spec\.js/),
)

test('an inline snapshot works in a run', () => run(() => expect(1 + 1).toMatchInlineSnapshot('2')))

test('a one-time answer from outside the body is refused', () => {
  const send = jest.fn().mockResolvedValueOnce(429)
  return expect(run(() => send())).rejects.toThrow(/one-time answer .* at commonjs\.spec\.js/)
})

test.each([
  ['a status', async () => expect(await fetch('http://api/')).toMatchObject({ status: 404 })],
  ['a rejection', () => expect(fetch('http://api:81/')).rejects.toThrow()],
])('a test passes if it asserts the failure of its only call: %s', (_, check) =>
  simulated({ seeds: 1, corpus: false, faults: [races()] }, (sim) => {
    sim.node('api', () => createServer((_, response) => response.writeHead(404).end()).listen(80))
    return check()
  }),
)

test('expect.assertions counts the assertions of each run', () =>
  run(() => {
    expect.assertions(1)
    expect(1).toBe(1)
  }))

test('expect.assertions outside the body counts one run', async () => {
  expect.assertions(2)
  expect(await run(() => expect(1).toBe(1))).toHaveLength(2)
})

test.each([
  ['assertions', () => expect.assertions(1)],
  ['hasAssertions', () => expect.hasAssertions()],
])('expect.%s fails a run without an assertion', (_, body) =>
  expect(run(body)).rejects.toThrow('in this run, but got'),
)
