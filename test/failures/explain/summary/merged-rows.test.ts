import { createServer } from 'node:http'
import { constant, ms } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { summarizeTest } from '../inline-summary.ts'

const createCounter = (sim: Sim, name: string, count = 0) =>
  sim.fake(name, {
    count,
    async add() {
      return ++this.count
    },
    async reset() {
      this.count = -1
    },
  })

function summarize(body: (sim: Sim) => Promise<unknown>): Promise<string> {
  const fail = async (sim: Sim) => {
    await body(sim)
    expect.fail()
  }
  return summarizeTest(fail, { network: { latency: constant(ms(1)) } })
}

it('equal calls to several peers share a step, unless their replies differ', async () => {
  const summary = await summarize(async (sim) => {
    const peers = [createCounter(sim, 'a'), createCounter(sim, 'b'), createCounter(sim, 'c', 5)]
    await Promise.all(peers.map((peer) => peer.add()))
    await Promise.all(peers.map((peer) => peer.reset()))
  })
  expect(summary).toMatch(/calls a, b: add\(\) → 1; a, b: count: 0 → 1.*\n.*calls c: add\(\) → 6/)
  expect(summary).toContain('calls a, b, c: reset(); a, b: count: 1 → -1; c: count: 6 → -1')
})

it('an operation and its call are one step, with the times of its start and end', async () => {
  const summary = await summarize(async (sim) => {
    const counter = createCounter(sim, 'a')
    await sim.sleep(ms(10))
    await sim.record({ f: 'add' }, () => counter.add())
  })
  expect(summary).toContain('add → 1, answered by a (10 ms to 14 ms); add() → 1; a: count: 0 → 1')
  expect(summary).not.toMatch(/invokes|operation returns/)
})

it('an operation of several calls keeps its start, and shares the step of the last', async () => {
  const summary = await summarize(async (sim) => {
    const counter = createCounter(sim, 'a')
    await sim.sleep(ms(10))
    await sim.record({ f: 'add' }, () => counter.add().then(() => counter.add()))
  })
  expect(summary).toMatch(/invokes.*calls a: add\(\) → 1.*add → 2, answered by a \(10 ms to 16/s)
})

it('operations that begin in one step do not get the replies of each other', async () => {
  const summary = await summarize(async (sim) => {
    for (const name of ['a', 'b']) sim.node(name, (node) => node.onMessage(() => name))
    const client = sim.node('client', (node) => node)
    await client.run((node) =>
      Promise.all(['a', 'b'].map((to) => node.record({ f: 'get' }, () => node.call(to, 'name')))),
    )
  })
  expect(summary).toContain('get → "b", answered by b')
  expect(summary).not.toContain(', after')
})

it('overlapping operations on sockets are one step each', { tags: 'slow' }, async () => {
  const summary = await summarize(async (sim) => {
    const names = ['a', 'b']
    for (const name of names) sim.node(name, () => createServer((_, it) => it.end(name)).listen(80))
    await sim.sleep(ms(10))
    const read = async (name: string) => (await fetch(`http://${name}/`)).text()
    await Promise.all(names.map((name) => sim.record({ f: 'get' }, () => read(name))))
  })
  expect(summary.split('\n').slice(1)).toEqual([
    expect.stringMatching(/get → "a", answered by a \(10 ms to \d+ ms\); GET \/ → 200 OK 'a'/),
    expect.stringMatching(/get → "b", answered by b \(10 ms to \d+ ms\); GET \/ → 200 OK 'b'/),
  ])
})
