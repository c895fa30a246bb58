// `node services.js <corpus> save` or `<token or file> check`: an inline test of the service that
// `SERVICE` names, with its bug if `BUG` is set, and with the unrelated edit that `EDIT` names.
// Prints the report or the result.

import assert from 'node:assert/strict'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { chaos, ms, seconds } from 'lightcone'
import { simulated } from 'lightcone/inline'

const { SERVICE, BUG, EDIT } = process.env
const tune = (time) => Math.round(time * (EDIT === 'retune' ? 1.1 : 1))
const sleep = (time) => new Promise((resolve) => setTimeout(resolve, time))

async function retry(work, attempts = Infinity) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work()
    } catch (error) {
      if (attempt === attempts) throw error
      await sleep(tune(Math.min(50 * 2 ** attempt, 1_000)))
    }
  }
}

/** Two ways to serve and to call named operations. */
const http = {
  serve: (_node, routes) =>
    createServer(async (request, response) => {
      try {
        const result = await routes[request.url.slice(1)](await json(request))
        response.end(JSON.stringify(result ?? null))
      } catch {
        response.writeHead(503).end()
      }
    }).listen(80),
  async call(_node, to, type, data) {
    const signal = AbortSignal.timeout(tune(to === 'api' ? 2_000 : 200))
    const response = await fetch(`http://${to}/${type}`, {
      method: 'POST',
      body: JSON.stringify(data),
      signal,
    })
    return response.json()
  },
}
const messages = {
  serve: (node, routes) => node.onMessage((message) => routes[message.type](message)),
  call: (node, to, type, data) =>
    node.call(to, { type, ...data }, ms(tune(to === 'api' ? 2_000 : 200))),
}

/** Starts the backends and an `api` that has the edit. Returns a function that calls `api`. */
function deploy(sim, transport, backends, createRoutes) {
  for (const [name, routes] of Object.entries(backends))
    sim.node(name, (node) => transport.serve(node, { ...routes, health: () => true }))
  sim.node('api', (node) => {
    const send = (to, type, data = {}) => transport.call(node, to, type, data)
    const checkHealth = (to) => send(to, 'health').catch(() => {})
    const idle = () => setTimeout(idle, 200 + Math.random() * 100)
    if (EDIT === 'ping') setInterval(() => Object.keys(backends).forEach(checkHealth), 250)
    if (EDIT === 'jitter') idle()
    // For a service, `hello` is an added query before each call.
    const call = async (to, type, data) => {
      if (EDIT === 'hello') await checkHealth(to)
      return send(to, type, data)
    }
    transport.serve(node, createRoutes(call))
  })
  return (type, data = {}) => transport.call(sim, 'api', type, data)
}

const ids = [1, 2, 3, 4, 5]

const services = {
  async 'retry-without-key'(sim) {
    const charges = new Map()
    const payments = { charge: ({ key, id }) => charges.set(key, id).size }
    const api = deploy(sim, http, { payments }, (call) => ({
      checkout: ({ id }) =>
        retry(() => call('payments', 'charge', { id, key: BUG ? crypto.randomUUID() : id }), 3),
    }))
    for (const id of ids) await sleep(100).then(() => api('checkout', { id }).catch(() => {}))
    assert.equal(charges.size, new Set(charges.values()).size)
  },

  async 'cached-rejection'(sim) {
    const backends = { auth: { token: () => 'token' }, rates: { rate: () => 2 } }
    const api = deploy(sim, http, backends, (call) => {
      let token
      return {
        async price() {
          token ??= call('auth', 'token').catch((error) => {
            if (!BUG) token = undefined
            throw error
          })
          return call('rates', 'rate', { token: await token })
        },
      }
    })
    await sleep(500)
    assert.equal(await retry(() => api('price'), 10).catch(() => null), 2)
  },

  async 'cache-aside'(sim) {
    let stored = 0
    let entry = { oldest: 0, value: null }
    const db = {
      select: () => stored,
      update({ version }) {
        stored = Math.max(stored, version)
      },
    }
    const cache = {
      get: () => entry.value,
      invalidate({ version }) {
        entry = { oldest: BUG ? 0 : Math.max(entry.oldest, version), value: null }
      },
      fill({ version }) {
        if (version >= entry.oldest) entry.value = version
      },
    }
    const api = deploy(sim, messages, { db, cache }, (call) => ({
      async write({ version }) {
        await retry(() => call('db', 'update', { version }))
        await retry(() => call('cache', 'invalidate', { version }))
      },
      async read() {
        const cached = await retry(() => call('cache', 'get'))
        if (cached !== null) return cached
        const version = await retry(() => call('db', 'select'))
        await retry(() => call('cache', 'fill', { version }))
        return version
      },
    }))
    const read = () => retry(() => api('read'))
    await sleep(500)
    await Promise.all([read(), sleep(100).then(() => retry(() => api('write', { version: 1 })))])
    assert.equal(await read(), 1)
  },

  async 'gives-up'(sim) {
    const received = new Set()
    const customer = { hook: ({ id }) => Boolean(received.add(id)) }
    const api = deploy(sim, messages, { customer }, (call) => ({
      event: ({ id }) => retry(() => call('customer', 'hook', { id }), 2).catch(() => Boolean(BUG)),
    }))
    for (const id of ids) {
      do await sleep(100)
      while (!(await retry(() => api('event', { id }))))
    }
    assert.equal(received.size, ids.length)
  },
}

const [target, action] = process.argv.slice(2)
const options = {
  title: SERVICE,
  faults: [chaos()],
  healAt: seconds(3),
  // The budget ends the shrinking of a failure that recurs.
  ...(action === 'save' ? { corpus: target } : { replay: target, corpus: false, budget: 1 }),
}
let result = 'holds'
console.warn = (warning) => {
  if (warning.includes('[stale-')) result = 'stale'
}
await simulated(options, services[SERVICE]).catch((error) => {
  if (error.code !== 'ERR_ASSERTION') throw error
  result = action === 'save' ? error.message : 'fails'
})
console.log(result)
