// Cases that need a new process. The arguments are the URL of the entry point, and a case's name.
import assert from 'node:assert/strict'
import { AsyncResource, executionAsyncId } from 'node:async_hooks'
import { once } from 'node:events'
import { Session } from 'node:inspector'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

const [entry, name] = process.argv.slice(2)
const { now } = Date
const { allowRealServers, simulated } = await import(entry)
if (name !== 'hermetic') allowRealServers()
const runOnce = (body) => simulated({ seed: 1, corpus: false }, body)

const server = net.createServer((socket) => socket.end('hello'))
await once(server.listen(0, '127.0.0.1'), 'listening')
const connect = () => net.connect(server.address().port, '127.0.0.1').resume()

/** A promise callback has an id only while an async hook is on. */
const isHookOn = () => Promise.resolve().then(() => executionAsyncId() !== 0)

async function awaitOften() {
  for (let index = 0; index < 5_000; index++) await index
}

/** @param defer Gets a callback inside a run, and returns a function that calls it. */
async function expectBlockedCallback(defer) {
  let resume
  let report
  const written = new Promise((resolve) => (report = resolve))
  await runOnce(() => {
    resume = defer(() => sleep(1).then(() => connect().write('flush', report)))
  })
  assert.equal(await isHookOn(), false)
  resume()
  assert.match(String(await written), /discards/)
}

const cases = {
  async client() {
    await runOnce((sim) => sim.sleep(1))
    assert.equal(await isHookOn(), false)
    const retryTimer = await new Promise((resolve) =>
      sleep(0).then(() => connect().on('close', () => resolve(setTimeout(connect, 600_000)))),
    )
    await sleep(350)
    assert.equal(await isHookOn(), true)
    clearTimeout(retryTimer)
    while (await isHookOn()) await sleep(50)
  },

  async hermetic() {
    await sleep(0).then(() => once(connect(), 'connect'))
    await runOnce((sim) => sim.sleep(1))
    assert.equal(await isHookOn(), false)
  },

  promise: () =>
    expectBlockedCallback((callback) => {
      let resume
      new Promise((resolve) => (resume = resolve)).then(callback)
      return resume
    }),

  resource: () => expectBlockedCallback((callback) => AsyncResource.bind(callback)),

  async debugger() {
    let disableCount = 0
    const { post } = Session.prototype
    Session.prototype.post = function (method, ...args) {
      if (method === 'Debugger.disable') disableCount++
      return post.call(this, method, ...args)
    }
    await runOnce((sim) => assert.ok(sim))
    await runOnce(awaitOften)
    assert.equal(disableCount, 0)
    await awaitOften()
    assert.equal(disableCount, process.env.NODE_V8_COVERAGE ? 0 : 1)
    await assert.rejects(
      runOnce(() => now()),
      /real Date.now/,
    )
  },
}

await cases[name]()
process.exit()
