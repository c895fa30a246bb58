import { ms } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'
import { createChain, createDiamonds, createPeers } from '../data/graphs.ts'

class Cell {
  row: unknown
  async put(row: unknown) {
    this.row = row
    return row
  }
}

const routes = {
  'a message'(sim: Sim, value: unknown) {
    sim.node('app', (node) => node.onMessage(() => 'ok'))
    return sim.call('app', { type: 'put', value })
  },
  'a saved value'(sim: Sim, value: unknown) {
    sim.node('app', (node) => node.save('row', { value }))
    return sim.sleep(ms(1))
  },
  'a call of a fake': (sim: Sim, value: unknown) => sim.fake('db', new Cell()).put(value),
}

async function report(body: (sim: Sim) => Promise<unknown>): Promise<string> {
  const test = runOnce((sim) => body(sim).then(() => expect.fail()), { full: true })
  return (await catchFailure(test)).message
}

describe.each(Object.entries(routes))('%s', (_, send) => {
  it.each<[string, () => unknown, string]>([
    ['a many-to-many graph', () => createPeers(30), '{id: 0, peers: ['],
    ['many paths to one object', () => createDiamonds(40), '{id: 40, left: '],
    ['a chain', () => createChain(1_000), '{id: 999, next: '],
    ['a large buffer', () => Buffer.alloc(1_000_000), '1000000 bytes'],
  ])('with %s has a full report of bounded length', { tags: 'slow' }, async (_, create, text) => {
    const message = await report((sim) => send(sim, create()))
    expect(message).toContain(text)
    expect(message.length).toBeLessThan(30_000)
  })
})

it.each(['a message', 'a saved value'] as const)('%s that is too deep is refused', (name) =>
  expect(runOnce((sim) => routes[name](sim, createChain(30_000)))).rejects.toThrow(
    new RegExp(`^Expected ${name} .* at value.next.next`),
  ),
)

it('a fake copies a value of any depth', () =>
  runOnce(async (sim) => {
    const end = { isEnd: true }
    let link = Object(await routes['a call of a fake'](sim, createChain(10_000, end)))
    while (link.next) link = link.next
    expect(link).toEqual(end)
    expect(link).not.toBe(end)
  }))

it('a report shows a back reference in a list, and new bytes of the same size', async () => {
  const message = await report(async (sim) => {
    const db = sim.fake('db', new Cell())
    for (const row of [createPeers(2), Buffer.alloc(5_000, 1), Buffer.alloc(5_000, 2)])
      await db.put(row)
  })
  expect(message).not.toContain('[undefined]')
  expect(message.replace(/\s+/g, ' ')).toMatch(
    /row: "<hex (01)+…(01)+, 5000 bytes, checksum \w+>" → "<hex 0202/,
  )
})
