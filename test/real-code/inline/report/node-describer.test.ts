// Each test has one bug, and names the evidence that a reader of the failure needs.

import { at, isolate, ms } from 'lightcone'
import type { Sim, SimulatedOptions } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { unwrap } from '../../../failures/explain/unwrap.ts'
import { catchFailure, runOnce } from '../run-once.ts'

async function explainFailure(body: (sim: Sim) => unknown, options?: SimulatedOptions) {
  const { message } = await catchFailure(runOnce(body, { ...options, full: true }))
  return unwrap(message.slice(0, message.indexOf('The whole causal trace')))
}

/** Forgets what is added while a batch is in flight. */
class Shipper {
  #buffer: string[] = []

  add(event: string) {
    this.#buffer.push(event)
  }

  async flush(send: (events: string[]) => Promise<unknown>) {
    await send([...this.#buffer])
    this.#buffer = []
  }
}

it('follows a missing value through tasks and private fields in a large run', {
  tags: 'slow',
}, async () => {
  const events = Array.from({ length: 60 }, (_, index) => `e${index}`)
  const message = await explainFailure(async (sim) => {
    const seen: string[] = []
    sim.node('collector', (node) => node.onMessage((batch: string[]) => seen.push(...batch)))
    const agent = sim.node('agent', (node) => ({ node, shipper: new Shipper() }))
    for (const event of events) {
      await agent.run(({ shipper }) => shipper.add(event))
      if (event !== 'e7')
        await agent.run(({ node, shipper }) => {
          shipper.flush((batch) => node.call('collector', batch)).catch(String)
        })
      if (event !== 'e6') await sim.sleep(ms(20))
    }
    expect(seen).toEqual(events)
  })
  expect(message).toMatch(/\(\d+ of \d+ steps;.*\* involves e7\)/)
  expect(message).toMatch(/^\* .* agent starts a task with event = "e7" .*#buffer \+ "e7"$/m)
  expect(message).toMatch(/^\* .* agent gets the reply .*#buffer: \["e6", "e7"\] → \[\]$/m)
  expect(message.split('\n\n')[1]).toContain('shipper.#buffer: ["e6", "e7"] → []')
  expect(message.match(/sim\.sleep/g)).toHaveLength(1)
  expect(message).toMatch(/✗ the assertion at node-describer\.test\.ts:\d+ fails/)
})

it('shows a lost reply without its envelope, and the timeout of its call', {
  tags: 'slow',
}, async () => {
  const message = await explainFailure(
    async (sim) => {
      sim.node('bank', (node) =>
        node.onMessage(() => new Promise((resolve) => setTimeout(resolve, 20, 8))),
      )
      await sim.call('bank', { amount: 8 }, ms(100))
    },
    { faults: [at(ms(10), isolate('bank'))] },
  )
  expect(message).toMatch(/^! .* test never gets reply 8 from bank/m)
  expect(message).toMatch(
    /test: call to bank times out after 100 ms \(node-describer\.test\.ts:\d+\)/,
  )
  expect(message).not.toContain('$')
})

it('shows the failing message whole, and a timer that changes only a variable', {
  tags: 'slow',
}, async () => {
  const entries = Array.from({ length: 40 }, (_, index) => ({ index }))
  const message = await explainFailure(async (sim) => {
    sim.node('follower', (node) => {
      let isReady = true
      setTimeout(() => (isReady = false), 5)
      node.onMessage(() => expect(isReady).toBe(true))
    })
    await sim.sleep(ms(10))
    sim.send('follower', { body: { entries, committedUpTo: 4242 } })
    await sim.sleep(ms(10))
  })
  expect(message).toMatch(/follower: setTimeout\(5 ms\) fires \(.*\): isReady: true → false/)
  const list = entries.map(({ index }) => `{index: ${index}}`).join(', ')
  expect(message).toContain(`follower gets {body: {entries: [${list}], committedUpTo: 4242}}`)
})

it('shows a shared variable changing at the node that changed it, and none of ours', {
  tags: 'slow',
}, async () => {
  const message = await explainFailure(async (sim) => {
    let total = 0
    for (const name of ['a', 'b'])
      sim.node(name, (node) => {
        node.onMessage((amount: number) => (total += amount))
        return node
      })
    for (const name of ['a', 'b', 'a']) await sim.call(name, 1)
    expect(total).toBe(2)
  })
  expect(
    message
      .split('What happens')[1]!
      .match(/(?<= )[ab] gets .*?;/g)!
      .map((line) => line.replace(/ gets .*\)/, '')),
  ).toEqual(['a: total: 0 → 1;', 'b: total: 1 → 2;', 'a: total: 2 → 3;'])
})

it('shows the one unusual exchange of a large run that fails only at its end', {
  tags: 'slow',
}, async () => {
  const message = await explainFailure(async (sim) => {
    const store = { count: 0 }
    sim.node('store', (node) =>
      node.onMessage(({ value }: { value?: number }) => (store.count = value ?? store.count)),
    )
    const increment = async () =>
      sim.call('store', { value: (await sim.call<number>('store', {})) + 1 })
    for (let round = 0; round < 50; round++)
      await Promise.all(round === 20 ? [increment(), increment()] : [increment()])
    expect(store.count).toBe(51)
  })
  expect(message.match(/test calls store: \{\} → 20\b/g)).toHaveLength(2)
  expect(message.match(/test calls store: \{value: 21\} → 21/g)).toHaveLength(2)
})

it('does not say that a task has no effect when its call leaves later', {
  tags: 'slow',
}, async () => {
  const message = await explainFailure(async (sim) => {
    sim.node('store', (node) => node.onMessage(() => 1))
    const client = sim.node('client', (node) => ({ node, ready: sim.sleep(ms(5)) }))
    expect(await client.run(({ node, ready }) => ready.then(() => node.call('store', {})))).toBe(2)
  })
  expect(message).toContain('client starts a task')
  expect(message).not.toMatch(/starts a task.*no visible effect/)
})
