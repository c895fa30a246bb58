// Measures CPU time, of this process and the servers together: npm run bench -- databases. Linux only.

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import http from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import Redis from 'ioredis'
import { transform } from 'sucrase'
import { postgres, redis } from '../../../dist/entries/databases.js'
import { program } from '../../../dist/entries/host.js'
import { allowRealServers, simulated } from '../../../dist/entries/inline.js'
import { chaos, ms, seconds } from '../../../dist/lightcone.js'
import { fakeProvider, migrate, placeOrder } from './orders/fixtures.mjs'
import { connect, startPlainPostgres } from './plain-servers.mjs'

allowRealServers()

const msPerTick = 1_000 / Number(execFileSync('getconf', ['CLK_TCK']))
const keys = ['a', 'b', 'c', 'd', 'e']

/** Sums the CPU time of a process, its living descendants and those that have ended, in ms. */
function readCpuTime(pid = 'self') {
  try {
    const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ').slice(11, 15)
    const children = readdirSync(`/proc/${pid}/task`).flatMap(
      (task) => readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8').match(/\d+/g) ?? [],
    )
    const times = [
      ...ticks.map((count) => count * msPerTick),
      ...children.map((child) => readCpuTime(child)),
    ]
    return times.reduce((sum, time) => sum + time)
  } catch {
    // It has just ended.
    return 0
  }
}

/** `work` returns the number of units that it did. */
async function measure(name, work) {
  const [cpu, wall] = [readCpuTime(), performance.now()]
  const count = await work()
  const times = { cpu: (readCpuTime() - cpu) / count, wall: (performance.now() - wall) / count }
  console.log(
    `${name}: ${times.cpu.toFixed(2)} ms of CPU time, ${times.wall.toFixed(2)} ms elapsed (${count})`,
  )
  return times
}

/** Counts the runs of a test, including repeats and guided runs. */
async function countRuns(options, body) {
  let count = -1
  await simulated({ corpus: false, ...options }, (sim) => {
    count++
    return body(sim)
  })
  return count
}

let db, cache
await measure('starting PostgreSQL', async () => (db = await postgres({ setup: migrate })) && 1)
await measure('starting Redis', async () => (cache = await redis()) && 1)
const repeats = 1_500
await measure(
  'a statement',
  async () =>
    repeats *
    (await countRuns({ seed: 1 }, async (sim) => {
      sim.node('db', db)
      const client = await connect({ host: 'db', port: 5432 })
      for (let key = 0; key < repeats; key++)
        await client.query('insert into orders (key, amount) values ($1, 1)', [key])
    })),
)
await measure(
  'a Redis command',
  async () =>
    repeats *
    (await countRuns({ seed: 1 }, async (sim) => {
      sim.node('cache', cache)
      const client = new Redis('redis://cache')
      for (let key = 0; key < repeats; key++) await client.set(key, 1, 'EX', 60)
    })),
)

let simulatedRun
await measure('the whole test of the order service', async () => {
  simulatedRun = await measure('one of its runs', () =>
    countRuns({ seeds: 30, faults: [chaos()], healAt: seconds(3) }, async (sim) => {
      const charges = new Map()
      const env = { DATABASE_URL: 'postgres://db/app' }
      sim.node('db', db)
      for (const name of ['api1', 'api2']) sim.node(name, program('./orders/server.ts', { env }))
      sim.node('payments', () => http.createServer(fakeProvider(charges)).listen(80))
      for (const key of keys) {
        await placeOrder(key, 10)
        await sim.sleep(ms(200))
      }
      if (db.query("select from orders where status = 'paid'").length !== charges.size)
        throw new Error('charged twice')
    }),
  )
  return 1
})

// The same orders in real time, without faults: new processes and an empty table for each run.
const plain = await startPlainPostgres()
const url = `postgres://postgres@${encodeURIComponent(plain.config.host)}:5432/postgres`
await migrate(url)
const control = await connect(plain.config)
const source = transform(readFileSync(new URL('orders/server.ts', import.meta.url), 'utf8'), {
  transforms: ['typescript'],
}).code
const realRun = await measure('a run in real time, without faults', async () => {
  for (let count = 0; count < 3; count++) {
    await control.query('truncate orders')
    const payments = http.createServer(fakeProvider(new Map())).listen(0, '127.0.0.1')
    await once(payments, 'listening')
    const env = { DATABASE_URL: url, PAYMENTS_URL: `http://127.0.0.1:${payments.address().port}` }
    const code = `${source.replace(/app\.listen.*/, '')}
      const server = app.listen(0, '127.0.0.1', () => console.log(server.address().port))`
    const cwd = fileURLToPath(new URL('.', import.meta.url))
    const services = [1, 2].map(() =>
      spawn(process.execPath, ['--input-type=module', '--eval', code], { cwd, env }),
    )
    const ports = await Promise.all(
      services.map(async ({ stdout }) => Number((await once(stdout, 'data'))[0])),
    )
    for (const key of keys) {
      await placeOrder(
        key,
        10,
        ports.map((port) => `127.0.0.1:${port}`),
      )
      await sleep(200)
    }
    await Promise.all(services.map((service) => service.kill() && once(service, 'exit')))
    payments.close()
  }
  return 3
})
await plain.stop()
const formatRatio = (key) => (simulatedRun[key] / realRun[key]).toFixed(2)
console.log(
  `simulated to real: ${formatRatio('cpu')} of the CPU time, ${formatRatio('wall')} of the elapsed time`,
)
