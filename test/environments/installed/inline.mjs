// Checks the parts of inline tests that depend on Node.js internals, and prints a run's hash.

import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import http from 'node:http'
import { Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import zlib from 'node:zlib'

// As in vitest, lightcone's own stack frames then point into its src/ folder.
process.setSourceMapsEnabled(true)

const { now: savedNow } = Date
const { setTimeout: savedSetTimeout } = globalThis
const { crash, ms, uniform } = await import('lightcone')
const { simulated } = await import('lightcone/inline')

const options = { seed: 1, network: { latency: uniform(ms(1), ms(20)) } }
const storage = new AsyncLocalStorage()

const [run] = await simulated(options, async (sim) => {
  sim.node('server', (node) =>
    node.onMessage(async (items) => {
      await new Promise((resolve) => process.nextTick(resolve))
      await delay(Math.random() * 10, 0, { signal: AbortSignal.timeout(50) })
      return [await Readable.from(items).toArray(), crypto.randomUUID(), Date.now()]
    }),
  )
  const [items] = await sim.call('server', [1, 2])
  assert.deepEqual(items, [1, 2])
  const readLater = () => new Promise((resolve) => setTimeout(() => resolve(storage.getStore())))
  assert.equal(await storage.run('kept', readLater), 'kept')
  await sim.inject(crash('server'))
  await assert.rejects(sim.call('server', []), { name: 'TimeoutError' })
})

const failures = [
  [() => readFile('package.json'), /fs.promises.readFile at inline.mjs/],
  [() => process.getBuiltinModule('crypto').generatePrime(8, () => {}), /real asynchronous work/],
  [() => savedSetTimeout(() => {}, 1), /real timer/],
  [() => savedNow(), /real Date.now at inline.mjs/],
  [() => [Promise.reject(new Error('unhandled'))], /^unhandled/],
  [async () => await new Promise(() => {}), /test waits at inline.mjs/],
  [() => navigator.locks.request('leader', () => {}), /used navigator.locks at .*browser-tabs.md/],
  [() => navigator.locks.query(), /used navigator.locks at/],
]
for (const [body, message] of failures) await assert.rejects(simulated(options, body), { message })

await simulated({ seeds: 2 }, async (sim) => {
  sim.node('web', () => http.createServer((_, response) => response.end('a')).listen(80))
  assert.equal(await (await fetch('https://web')).text(), 'a')
  const [response] = await once(http.get('http://web'), 'response')
  assert.equal(`${await response.toArray()}`, 'a')
})

await simulated(options, async () =>
  assert.equal(`${await promisify(zlib.gunzip)(zlib.gzipSync('a'))}`, 'a'),
)

await simulated(options, () => process.on('SIGHUP', () => {}))
assert.equal(process.listenerCount('SIGHUP'), 0)

// Fake timers replace `performance` by an object without a prototype.
globalThis.performance = Object.assign(Object.create(null), { now: () => 0 })
await simulated(options, () => assert.equal(performance.now(), 1_000))

console.log(run.hash)
