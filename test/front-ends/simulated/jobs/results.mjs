import { writeFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { chaos, ms, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import { checkConformance, simulated } from 'lightcone/inline'
import { afterAll, afterEach, expect, inject, test } from 'vitest'
import { createPacer, log } from './processes.mjs'

console.log(`loaded with ${inject('greeting').toUpperCase()}`)
afterEach(() => log('afterEach'))
afterAll(() => log('afterAll'))

async function record(name, options, body) {
  const pace = createPacer(name)
  let localRuns = 0
  const diagnostics = { 'hidden-failure:console.assert': 'warn' }
  const result = await simulated({ diagnostics, ...options }, (sim) => {
    localRuns = pace()
    return body(sim)
  })
  log(`${name} took ${localRuns}`)
  const { callCoverage, guidedRuns, failed } = result
  writeFileSync(`${name}.json`, JSON.stringify({ result, callCoverage, guidedRuns, failed }))
}

async function storeKeys(sim, acceptedFaults) {
  const keys = []
  sim.node('store', (node) => node.onMessage(({ type }) => keys.push(type)))
  const put = (type) => sim.call('store', { type }, ms(900)).catch(() => put(type))
  for (const key of 'abcdefgh') await put(key)
  sim.knownFailure('a key may be stored twice', () => expect(keys).toHaveLength(8), acceptedFaults)
  console.assert(keys.length < 10)
}

// biome-ignore lint/suspicious/noIdenticalTestTitle: a job must tell two tests of one name apart
test('service', () => {
  log('another test')
  expect('kept').toMatchSnapshot()
})

test('service', () => record('service', { seeds: 40, faults: [serviceFaults()] }, storeKeys))

test('accepted', () =>
  record('accepted', { seeds: 40, faults: [serviceFaults({ kinds: ['drop'] })] }, (sim) =>
    storeKeys(sim, [{ phase: 'reply', kinds: ['drop'] }]),
  ))

test('generated', () => {
  const operations = fc.array(fc.nat(9), { minLength: 1 })
  const options = { seeds: 60, shard: '2/2', operations, swarm: { delay: [1, 2] } }
  return record('generated', { ...options, faults: [serviceFaults()] }, async (sim) => {
    await storeKeys(sim)
    for (const delay of sim.operations) await sim.sleep(ms(delay + sim.parameters.delay))
  })
})

test('store', async () => {
  const pace = createPacer('store')
  let localRuns = 0
  const request = async (_host, ...path) => (await fetch(`http://n1/${path.join('/')}`)).json()
  const adapter = {
    program: () => program('./store-server.mjs'),
    setup() {
      localRuns = pace()
    },
    put: request,
    get: request,
  }
  const jobs = Number(process.env.LIGHTCONE_JOBS)
  const options = { jobs, seeds: 40, swarm: { faults: ['late-reply'] }, diagnostics: 'off' }
  writeFileSync('store.json', JSON.stringify(await checkConformance('key-value', adapter, options)))
  log(`store took ${localRuns}`)
})

class Order {
  isPaid = false
  async render() {}
}

test('fake', () =>
  record('fake', { seeds: 200 }, async (sim) => {
    const orders = []
    // Each process must find out that this method is asynchronous.
    const store = sim.fake('store', {
      get: () => Promise.resolve(1),
      save: async (order) => orders.push(order),
    })
    expect(await store.get()).toBe(1)
    // And that this class is copied.
    const order = new Order()
    await store.save(order)
    order.isPaid = true
    expect(orders[0].isPaid).toBe(false)
  }))

test('guided', () => record('guided', { seeds: 70, faults: [chaos()], healAt: ms(50) }, storeKeys))

test('expected', () =>
  record('expected', { seeds: 300, fails: /greater/ }, () => {
    expect(Math.random()).toBeGreaterThan(0.1)
  }))

test('failing', () =>
  record('failing', { seeds: 100_000 }, () => {
    expect(Math.floor(1_000 * Math.random())).not.toBe(500)
  }))

test('soft', async ({ task }) => {
  await record('soft', { seeds: 200 }, () => {
    expect.soft(Math.random()).toBeLessThan(0.9)
  })
  writeFileSync(
    'soft-errors.json',
    JSON.stringify(task.result.errors.map(({ message }) => message)),
  )
})
