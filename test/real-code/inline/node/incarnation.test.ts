// Each case is refused, and passes once its advice has been followed. All end with a call of a fake.

import { execFileSync } from 'node:child_process'
import { generateKeyPairSync, generatePrimeSync } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import tls from 'node:tls'
import { Worker } from 'node:worker_threads'
import { createGzip } from 'node:zlib'
import { crash, ms } from 'lightcone'
import { program } from 'lightcone/host'
import type { Sim } from 'lightcone/inline'
import { expect, test, vi } from 'vitest'
import { writeProject, writeTempFile } from '../../programs/inline-programs.ts'
import { Cell } from '../programs/scripts.ts'
import { runOnce } from '../run-once.ts'

type Body = (sim: Sim, db: Cell) => unknown

function runWithFake(body: Body) {
  return runOnce(
    async (sim) => {
      const cell = new Cell()
      await body(sim, sim.fake('db', cell))
      await sim.until(() => cell.row !== undefined)
    },
    { diagnostics: 'off' },
  )
}

const expectAdvice = (body: Body, advice: string) =>
  expect(runWithFake(body)).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining(advice),
  })

const usesForPrograms = {
  'a probe for a file': "require('fs').existsSync('settings.json')",
  'a write to a file': "require('fs').promises.writeFile(__dirname + '/log', 'a')",
  UDP: "void require('dgram').createSocket('udp4').close()",
  'a DNS query': "require('dns').promises.resolve4('localhost')",
  'a signal': 'process.kill(process.pid, 0)',
  'a counter in a module': '++state.count',
  'a socket in a module': "(state.socket ??= require('net').connect(80, 'server')).write('a')",
  'a queue in a module': `new Promise((resolve) => {
    const enqueue = (task) => (state.queue ??= []).push(task) === 1 && setTimeout(() => state.queue.splice(0).forEach((run) => run()), 1000)
    enqueue(() => resolve(void enqueue(() => {})))
  })`,
  ...(process.getBuiltinModule('node:sqlite') && {
    'a SQLite file': "new (require('node:sqlite').DatabaseSync)(__dirname + '/app.db').close()",
  }),
}

test.for(Object.entries(usesForPrograms))('%s works in a program', async ([, use]) => {
  const folder = writeProject({
    'package.json': '{}',
    'work.cjs': `const state = { count: 0 }; module.exports = async (db) => db.put([await (${use})])`,
    'main.cjs': "require('./work.cjs')(require('db'))",
  })
  const work = createRequire(import.meta.url)(join(folder, 'work.cjs'))
  const withServer =
    (body: Body): Body =>
    (sim, db) => {
      sim.node('server', () => createServer().listen(80))
      body(sim, db)
    }
  await expectAdvice(
    withServer((sim, db) => sim.node('api', () => work(db))),
    'with program()',
  )
  await runWithFake(
    withServer((sim, db) =>
      sim.node('api', program(join(folder, 'main.cjs'), { modules: { db } })),
    ),
  )
})

/** Creates a value once for all runs, or in each, and uses it. */
function createEarlyOrLate<Value>(create: () => Value, use: (value: Value) => unknown = () => {}) {
  const early = create()
  const createBody =
    (get: () => Value): Body =>
    async (_, db) => {
      await use(get())
      await db.put(1)
    }
  return { early: createBody(() => early), late: createBody(create) }
}

test.for<[string, () => unknown]>([
  ['a prime', () => generatePrimeSync(8)],
  ['a key that needs entropy', () => generateKeyPairSync('x448')],
])('%s can be created before the test', async ([, create]) => {
  const { early, late } = createEarlyOrLate(create)
  await expectAdvice(late, 'before simulated()')
  await runWithFake(early)
})

function createLoop(): () => void {
  let wake = () => {}
  new Promise<void>((resolve) => {
    wake = resolve
  }).then(() => Date.now())
  return wake
}

test.for([
  [
    'a zlib stream',
    () => createEarlyOrLate(createGzip, (gzip) => buffer(gzip.end('a'))),
    'Create it inside',
  ],
  [
    'a background loop',
    () => createEarlyOrLate(createLoop, (wake) => wake()),
    'inside the test body',
  ],
  [
    'a queue',
    () =>
      createEarlyOrLate(
        (): (() => void)[] => [],
        (queue) => {
          queue.pop()?.()
          queue.push(createLoop())
        },
      ),
    'inside the test body',
  ],
] as const)('%s can be created inside the test', async ([, createBodies, advice]) => {
  const { early, late } = createBodies()
  await expectAdvice(early, advice)
  await runWithFake(late)
})

const cases: Record<
  string,
  { advice: string; body(isFollowed: boolean, sim: Sim, db: Cell): unknown }
> = {
  'a child process': {
    advice: 'sim.fake',
    async body(isFollowed, sim, db) {
      const real = { version: async () => `${execFileSync(process.execPath, ['-v'])}` }
      const tool = isFollowed ? sim.fake('tool', { version: async () => 'v1' }) : real
      await db.put(await tool.version())
    },
  },
  'a thread': {
    advice: 'sim.fake',
    async body(isFollowed, sim, db) {
      const real = { resize: async () => new Worker('', { eval: true }).unref() }
      await (isFollowed ? sim.fake('pool', { resize: async () => {} }) : real).resize()
      await db.put(1)
    },
  },
  'a TLS socket': {
    advice: 'tls.connect',
    async body(isFollowed, sim, db) {
      tls.createServer().listen(443)
      await sim.sleep(ms(1))
      const socket = isFollowed ? tls.connect(443) : new tls.TLSSocket(undefined).connect(443)
      socket.on('secureConnect', () => db.put(1))
    },
  },
  'a wait for the clock': {
    advice: 'await a timer',
    async body(isFollowed, sim, db) {
      for (const start = Date.now(); Date.now() === start;) if (isFollowed) await sim.sleep(ms(1))
      await db.put(1)
    },
  },
  'fake timers': {
    advice: 'sim.sleep',
    body(isFollowed, sim, db) {
      setTimeout(() => db.put(1), 5)
      return isFollowed ? sim.sleep(ms(5)) : vi.advanceTimersByTime(5)
    },
  },
  "another node's disk": {
    advice: 'handle.run',
    async body(isFollowed, sim, db) {
      const api = sim.node('api', (node) => () => db.put([node.save('a', 1)]))
      await (isFollowed ? api.run((save) => save()) : (await sim.until(() => api.value))())
    },
  },
  "another node's server": {
    advice: "Create it in the node's function",
    body(isFollowed, sim, db) {
      const server = createServer().listen(80)
      sim.node('api', () => (isFollowed ? createServer() : server).listen(80, () => db.put(1)))
    },
  },
  "a crashed node's promise": {
    advice: 'handle.run',
    async body(isFollowed, sim, db) {
      const api = sim.node('api', createLoop)
      const wakeFirst = await sim.until(() => api.value)
      await sim.inject(crash('api', { lasts: ms(1) }))
      await (isFollowed ? api.run((wake) => wake()) : wakeFirst())
      await db.put(1)
    },
  },
}

test.for(Object.entries(cases))('the advice on %s works', async ([, { advice, body }]) => {
  await expectAdvice((sim, db) => body(false, sim, db), advice)
  await runWithFake((sim, db) => body(true, sim, db))
})

test("a driver that opens a socket to a fake can be replaced by the fake's client", async () => {
  const folder = writeProject({
    'driver.cjs': "exports.put = () => require('net').connect(27017, 'db')",
    'main.cjs': "require('./driver.cjs').put(1)",
  })
  const main = join(folder, 'main.cjs')
  await expectAdvice((sim) => sim.node('api', program(main)), 'in place of the module')
  await runWithFake((sim, db) =>
    sim.node('api', program(main, { modules: { './driver.cjs': db } })),
  )
})

test('a replacement file can define a base class that calls the fake', () => {
  const queue = writeTempFile(
    "exports.Worker = class { start() { require('db').compute(() => this.handle()) } }",
  )
  const main = writeTempFile(
    "new (class extends require('queue').Worker { async handle() { return Date.now() } })().start()",
  )
  return runWithFake((sim, db) => sim.node('api', program(main, { modules: { queue, db } })))
})

test("the manual's adapter gives a driver with callbacks the calls of a fake", () => {
  const [, adapter] = /with callbacks\n.*?```js\n(.*?)```/s.exec(
    readFileSync('docs/fake-rules.md', 'utf8'),
  )!
  const mysql2 = writeTempFile(adapter!, 'mysql2.mjs')
  const main = writeTempFile(
    "require('mysql2').createPool().getConnection((_, link) => link.query('select 1', (_, rows) => link.release(rows)))",
  )
  return runOnce(
    async (sim) => {
      const released: unknown[] = []
      const release = (rows: unknown) => released.push(rows)
      const db = sim.fake('db', {
        getConnection: async () => ({ query: async () => [1], release }),
      })
      sim.node('api', program(main, { modules: { mysql2, db } }))
      await sim.sleep(ms(500))
      expect(released).toEqual([[1]])
    },
    { diagnostics: 'off' },
  )
})
