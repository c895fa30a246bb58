import { connect, createServer } from 'node:net'
import { faultTrigger, isolate, minutes, races, seconds, serviceFaults } from 'lightcone'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'
import { catchFailure } from '../../../real-code/inline/run-once.ts'
import { createCorpus } from '../../testing/temporary-corpus.ts'

type Body = (sim: Sim) => unknown

async function fail(body: Body, options: SimulatedOptions = {}) {
  const { corpus, readPlans } = createCorpus()
  const { message } = await catchFailure(simulated({ seeds: 2, corpus, ...options }, body))
  expect(message).toMatch(/^The test is still waiting/)
  return { message, savedCount: readPlans().length }
}

const never = () => new Promise(() => {})
const createStore = (sim: Sim) => sim.fake('store', { async get() {} })

async function callAndSleep(sim: Sim) {
  await createStore(sim).get()
  await sim.sleep(minutes(20))
}

async function sleepRepeatedly(sim: Sim, count: number) {
  for (let turn = 0; turn < count; turn++) await sim.sleep(seconds(10))
}

function sleepBesideTimer(sim: Sim) {
  sim.node('busy', () => setInterval(() => {}, 1000))
  return sim.sleep(minutes(1000))
}

test.for<[string, Body, string, SimulatedOptions?]>([
  ['a long sleep', (sim) => sim.sleep(minutes(20)), 'until: minutes(40)'],
  ['many short sleeps', (sim) => sleepRepeatedly(sim, 9), 'returns at 90 s'],
  ['a timer of a day', () => new Promise((done) => setTimeout(done, 86_400_000)), 'returns at'],
  ['a wait before an error', (sim) => sim.until(() => false, seconds(90)), 'throws at 90 s'],
  ['a sleep in a busy system', sleepBesideTimer, 'is in a sim.sleep'],
  ['a sleep under serviceFaults()', callAndSleep, 'returns at', { faults: [serviceFaults()] }],
  ['a sleep with keepGoing', callAndSleep, 'returns at', { faults: [races()], keepGoing: true }],
])('%s runs out of time, and is not saved', { tags: 'slow' }, async ([, body, advice, options]) => {
  const { message, savedCount } = await fail(body, options)
  expect(message).toContain('The test runs out of time')
  expect(message).toContain(advice)
  expect(savedCount).toBe(0)
})

test.for<[string, Body]>([
  ['a deadlock', never],
  ['a deadlock beside a long sleep', (sim) => Promise.all([never(), sim.sleep(minutes(20))])],
  ['endless polling', (sim) => sleepRepeatedly(sim, Infinity)],
  [
    'a deadlock before the error of another node',
    (sim) => {
      sim.node('other', () => setTimeout(() => expect.fail(), 90_000))
      return sleepRepeatedly(sim, Infinity)
    },
  ],
])('%s is saved as a hang', { tags: 'slow' }, async ([, body]) => {
  const { message, savedCount } = await fail(body)
  expect(message).toContain('The test does not finish')
  expect(savedCount).toBe(1)
})

// Like those of a database, these connections get a probe every second.
describe('beside a connection with keep-alive probes', { tags: 'slow' }, () => {
  const options = { network: { connections: { socketKeepAlive: true } } }

  function connectToServer(sim: Sim) {
    sim.node('server', () => createServer((peer) => peer.on('error', () => {})).listen(80))
    return connect(80, 'server').on('error', () => {})
  }

  test('a deadlock is saved as a hang', async () => {
    const { message, savedCount } = await fail((sim) => {
      connectToServer(sim)
      return never()
    }, options)
    expect(message).toContain('The test does not finish')
    expect(savedCount).toBe(1)
  })

  test.for([
    ['a short outage after two hours', 2, { lasts: seconds(5) }],
    ['a lasting outage after three weeks', 21 * 24, {}],
  ])('a probe still notices %s', async ([, hours, duration]) => {
    const { message, savedCount } = await fail(async (sim) => {
      const socket = connectToServer(sim)
      await new Promise((done) => setTimeout(done, hours * 3_600_000))
      await sim.inject(isolate('server', duration))
      await new Promise((done) => socket.on('close', done))
    }, options)
    expect(message).toContain('the body returns at')
    expect(savedCount).toBe(0)
  })
})

test('a deadlock beside a periodic fault trigger is a hang', { tags: 'slow' }, async () => {
  const trigger = faultTrigger('never', { every: seconds(1), onTimer: () => null })
  const { message } = await fail(never, { faults: [trigger] })
  expect(message).toContain('The test does not finish')
})

test('a recovery that outlasts the time added for its fault is saved', async () => {
  const body = (sim: Sim) =>
    createStore(sim)
      .get()
      .catch(() => sim.sleep(minutes(60)))
  const { message, savedCount } = await fail(body, { faults: [serviceFaults()] })
  expect(message).toContain('returns at')
  expect(savedCount).toBe(1)
})
