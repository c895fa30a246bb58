// biome-ignore-all lint/complexity/noVoid: these bodies leave work unawaited on purpose
// Inline tests that leave work unfinished. `inline-campaign.test.ts` runs them and reads the warnings.
import assert from 'node:assert'
import { once } from 'node:events'
import http from 'node:http'
import { pipeline, Readable, Writable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { crash, linearizable, ms, registerModel } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'

const run = (body, options) => simulated({ seeds: 1, corpus: false, ...options }, body)

const declareEcho = (sim) => sim.node('echo', (node) => node.onMessage((value) => value))
const declareClient = (sim) => sim.node('client', (node) => node)
const declareTicker = (sim) =>
  sim.node('ticker', (node) => void setInterval(() => node.send('test', 1), 30))
const repeat = async (step) => {
  for (;;) await step()
}
const pass = () => expect(1).toBe(1)

for (const [name, body] of [
  [
    'the loser of a race',
    (sim, check) => Promise.race([sim.sleep(5), sim.sleep(ms(50)).then(check)]),
  ],
  ['an immediate', (_, check) => void setImmediate(check)],
  [
    'the callback of a pipeline',
    (_, check) => {
      const write = (_chunk, _encoding, done) => setTimeout(done, 5)
      pipeline(Readable.from(['a']), new Writable({ write }), check)
    },
  ],
  [
    'work that awaits an unreferenced timer',
    (_, check) => void once(AbortSignal.timeout(20), 'abort').then(check),
  ],
  [
    'work that awaits a message',
    (sim, check) => {
      declareTicker(sim)
      new Promise(sim.onMessage).then(check)
    },
  ],
  [
    'forEach(async) over requests of the body',
    async (sim, check) => {
      sim.node('a', (node) => node.onMessage((id, from) => node.send(from, id)))
      const waiting = new Map()
      sim.onMessage((id) => waiting.get(id)())
      await sim.sleep(5)
      new Set([1, 2]).forEach(async (id) => {
        sim.send('a', id)
        await new Promise((resolve) => waiting.set(id, resolve))
        check()
      })
    },
  ],
  [
    'forEach(async) in a task',
    (sim, check) => {
      declareEcho(sim)
      return declareClient(sim).run((node) =>
        new Set([1, 2]).forEach(async (id) => void check(await node.call('echo', id))),
      )
    },
  ],
  [
    'a timer after a fetch',
    async (sim, check) => {
      sim.node('a', () => http.createServer((_, response) => response.end('ok')).listen(80))
      await sim.sleep(1)
      await (await fetch('http://a')).text()
      setTimeout(check, 9)
    },
  ],
  ['a timer of a task', (sim, check) => declareClient(sim).run(() => void setTimeout(check, 9))],
]) {
  it(`late: ${name}`, () => run((sim) => body(sim, pass)))
  // A race handles the rejection, as it does that of a deadline.
  if (name === 'the loser of a race') continue
  it(`failing: ${name}`, () => run((sim) => body(sim, () => expect(1).toBe(2))))
  it(`failing: node:assert in ${name}`, () => run((sim) => body(sim, () => assert.equal(1, 2))))
}

it('failing: the handler of the body', () =>
  run((sim) => [declareTicker(sim), sim.onMessage((value) => expect(value).toBe(2))]))

it('sleep: not awaited', () => run((sim) => void sim.sleep(5)))

it('endless: a loop of the body', () => run(() => void repeat(() => delay(1))))

for (const [name, body] of [
  [
    'a request that loses a race after an unanswered send',
    (sim) => {
      sim.node('mute', () => {})
      const request = async () => {
        sim.send('mute', 1)
        expect(await new Promise(sim.onMessage)).toBe(1)
      }
      return Promise.race([request(), sim.sleep(ms(50))])
    },
  ],
  [
    'a receive loop that gets fewer messages than it sent',
    async (sim) => {
      sim.node('a', (node) => node.onMessage((id, from) => id > 1 && node.send(from, id)))
      repeat(async () => expect(await new Promise(sim.onMessage)).toBe(2))
      await sim.sleep(5)
      for (const id of [1, 2]) sim.send('a', id)
      await sim.sleep(ms(100))
    },
  ],
  ['a handler of the body', (sim) => [declareTicker(sim), sim.onMessage(pass)]],
  ['an interval of the body', () => void setInterval(pass, 10)],
  [
    'the loops, timers and handlers of a node',
    (sim) => {
      sim.node('a', (node) => {
        node.onMessage(pass)
        setTimeout(pass, 7)
        repeat(() => delay(10).then(pass))
      })
      setTimeout(() => sim.send('a', 1), 50)
    },
  ],
  [
    'a loop that a task starts',
    (sim) => declareClient(sim).run(() => void repeat(() => delay(10).then(pass))),
  ],
  ['a deadline', (sim) => Promise.race([delay(1), sim.sleep(ms(9)).then(() => assert.fail())])],
  ['another error', () => void setTimeout(() => JSON.parse('{'), 5)],
  ['a late misuse', (sim) => void setTimeout(() => sim.inject(crash('nobody')), 5)],
  [
    'an invariant that ends with the test',
    (sim) => {
      let count = 0
      sim.always(() => expect(count).toBe(0))
      setTimeout(() => count++, 5)
    },
  ],
  ['a result of false', () => new Set().delete(1)],
])
  it(`silent: ${name}`, () => run(body))

for (const [name, body] of [
  [
    'the handler of a node, after a send',
    async (sim) => {
      sim.node('a', (node) => node.onMessage((value) => assert.equal(value, 2)))
      await sim.sleep(5)
      sim.send('a', 1)
    },
  ],
  ['the start of a node', (sim) => sim.node('a', () => delay(5).then(() => expect(1).toBe(2)))],
  ['a soft assertion', () => void setTimeout(() => expect.soft(1).toBe(2), 5)],
  [
    'an interval that stops itself',
    () => {
      const interval = setInterval(() => [clearInterval(interval), expect(1).toBe(2)], 5)
    },
  ],
])
  it(`failing: ${name}`, () => run(body))

it('failing: a soft assertion of the context', ({ expect }) =>
  run(() => void setTimeout(() => expect.soft(1).toBe(2), 5)))

it('silent: an interval whose check holds only during the test', () =>
  run(async () => {
    const start = Date.now()
    setInterval(() => expect(Date.now() - start).toBeLessThan(100), 10)
    await delay(50)
  }))

it('silent: a deadline that a finish hook clears', () =>
  run(() => {
    const deadline = setTimeout(() => assert.fail(), 5)
    onTestFinished(() => clearTimeout(deadline))
  }))

const onDeadline = vi.fn()
afterAll(() => expect(onDeadline).not.toHaveBeenCalled())

it('silent: neither the test nor its hooks see what runs past the end', async () => {
  let count = 0
  await run(() => void setTimeout(onDeadline, 5, count++), { seeds: 5 })
  // Discovery, the seeds and two determinism checks.
  expect(count).toBe(1 + 5 + 2)
  expect(onDeadline).not.toHaveBeenCalled()
})

it('late: after another error and a violation', () => {
  const body = async (sim) => {
    await sim.record({ f: 'write', value: 1 }, async () => {})
    await sim.record({ f: 'read' }, async () => 1)
    setTimeout(() => JSON.parse('{'), 1)
    setTimeout(() => sim.record({ f: 'read' }, async () => 2), 2)
    setTimeout(pass, 3)
  }
  return run(body, { holds: [linearizable(registerModel())] })
})

it('late: not counted by expect.assertions', async ({ expect }) => {
  expect.assertions(0)
  await run(() => void setTimeout(() => expect(1).toBe(1), 5))
})
