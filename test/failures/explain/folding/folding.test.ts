import { at, crash, isolate, linearizable, ms, registerModel } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { summarizeTest } from '../inline-summary.ts'

/** Adds up the rows that contain a text, with the steps that they count. */
function countSteps(summary: string, text: string): number {
  const rows = summary.split('\n').filter((row) => row.includes(text))
  return rows.reduce((total, row) => {
    const [, count = 1, unit] = /\((\d+) (times|more)/.exec(row) ?? []
    return total + Number(count) + Number(unit === 'more')
  }, 0)
}

const toWord = (number: number) => String(number).replace(/\d/g, (digit) => 'qrstuvwxyz'[+digit]!)

type Message = { type: string; [field: string]: unknown }

/** Sends messages to `peer`, which stores each `level`. */
async function sendAll(sim: Sim, count: number, create: (index: number) => Message) {
  sim.node('other', () => {})
  sim.node('peer', startPeer)
  for (let index = 0; index < count; index++) {
    sim.send('peer', create(index))
    await sim.sleep(ms(10))
  }
}

const startPeer = (node: Pick<Sim, 'onMessage'>) => {
  const state = { level: 0 as unknown }
  node.onMessage(({ level = state.level }: Message) => Object.assign(state, { level }))
  return state
}

const summarizeMessages = (count: number, create: (index: number) => Message) =>
  summarizeTest((sim) => sendAll(sim, count, create).then(() => expect.fail()))

/** Goes up and down, so that no row breaks a trend. */
const scatter = (index: number) => 100 + ((index * 37) % 61)

class Store {
  rows: Record<string, { count: number }> = {}
  async get(key: string) {
    return this.rows[key]?.count ?? 0
  }
  async set(key: string, count: number, _expected?: number) {
    this.rows[key] = { count }
  }
  async increment(key: string) {
    this.rows[key]!.count++
  }
}

it('a short run is printed whole', { tags: 'slow' }, async () => {
  const summary = await summarizeMessages(18, (index) => ({ type: 'set', level: index + 1 }))
  expect(summary.match(/peer gets/g)).toHaveLength(18)
})

it('in a short run, equal replies are not folded across a change', async () => {
  const summary = await summarizeTest(async (sim) => {
    const store = sim.fake('store', new Store())
    for (let index = 0; index < 7; index++) await (index === 4 ? store.set('b', 1) : store.get('a'))
    expect.fail()
  })
  expect(summary).toMatch(/get.*\(4 times.*\n.*set.*\n.*get.*\n.*get/)
})

it('every kind of a large run has a row, and rows and counts add up to the run', {
  tags: 'slow',
}, async () => {
  const getType = (index: number) => (index === 31 ? 'leave' : index % 3 ? 'ping' : 'ack')
  const summary = await summarizeMessages(90, (seq) => ({ type: getType(seq), seq }))
  const counts = ['ack', 'ping', 'leave'].map((type) => countSteps(summary, `peer gets ${type}`))
  expect(counts).toEqual([30, 59, 1])
  expect(countSteps(summary, 'sends')).toBe(90)
  expect(summary.split('\n').length).toBeLessThan(15)
  expect(summary).not.toContain('Not shown')
})

describe('a large run', { tags: 'slow' }, () => {
  it('counts the kinds for which it has no room', async () => {
    const summary = await summarizeMessages(60, (index) => ({ type: toWord(index) }))
    expect(countSteps(summary, 'peer gets') + countSteps(summary, 'sends')).toBe(90)
    expect(summary).toContain('Not shown: 30 steps of 30 other kinds.')
  })

  it.each<[string, (index: number) => object, object, string]>([
    ['another word', (seq) => ({ seq, is: 'alive' }), { seq: 25, is: 'dead' }, '"dead"'],
    ["the node's own name", (seq) => ({ seq, of: 'other' }), { seq: 25, of: 'peer' }, '"peer"'],
    ['a negative number', (index) => ({ left: scatter(index) }), { left: -1 }, 'left: -1'],
    ['a number that breaks a trend', (seq) => ({ seq: seq + 10 }), { seq: 3 }, '{seq: 3}'],
    ['a field that goes down', (index) => ({ level: index + 10 }), { level: 3 }, '34 → 3'],
    [
      'a new id that is ignored',
      (level) => (level % 2 ? { id: 'k1' } : { level }),
      { id: 'k2' },
      '"k2"',
    ],
  ])('prints the one message with %s', async (_, createUsual, unusual, text) => {
    const summary = await summarizeMessages(60, (index) => ({
      type: 'news',
      ...(index === 25 ? unusual : createUsual(index)),
    }))
    expect(summary).toContain(text)
    expect(countSteps(summary, 'peer gets')).toBe(60)
    expect(summary.match(/peer gets/g)!.length).toBeLessThan(8)
  })

  it('has one row for all repeated messages that only renew a time', async () => {
    const summary = await summarizeTest(async (sim) => {
      sim.node('peer', (node) => {
        const state = { seenAt: 0 }
        node.onMessage(() => Object.assign(state, { seenAt: Date.now() }))
        return state
      })
      for (let index = 0; index < 60; index++) {
        sim.send('peer', { type: 'status', is: toWord(index % 3) })
        await sim.sleep(ms(10))
      }
      expect.fail()
    })
    expect(summary.match(/(?<=peer gets status \{is: ")\w/g)).toEqual(['q', 'r', 's', 'q'])
    expect(countSteps(summary, 'peer gets')).toBe(60)
  })

  it('names the other senders, and ignores a counter that passes a value of the failure', async () => {
    const summary = await summarizeTest(async (sim) => {
      sim.node('hub', (node) => {
        const state = { count: 0 }
        node.onMessage(() => state.count++)
        return state
      })
      for (const name of 'ab')
        sim.node(name, (node) => setInterval(() => node.send('hub', { type: 'beat' }), 10))
      await sim.sleep(ms(309))
      expect({ price: 25 }).toEqual({ price: 29 })
    })
    expect(summary).toContain('count: 0 → 1 (58 more with variations, also from b,')
  })

  it('prints the first message after a restart', async () => {
    const summary = await summarizeTest(async (sim) => {
      const sending = sendAll(sim, 60, (seq) => ({ type: 'ping', seq }))
      await sim.sleep(ms(259))
      await Promise.all([sim.inject(crash('peer', { lasts: ms(20) })), sending])
      expect.fail()
    })
    expect(summary).toMatch(/peer starts again.*peer gets ping \{seq: 28\}/s)
  })

  it('prints the first calls that overlap, and the first call after a fault', async () => {
    const summary = await summarizeTest(async (sim) => {
      sim.node('other', () => {})
      sim.node('server', (node) => node.onMessage(() => sim.sleep(ms(20))))
      const load = (key: number) => sim.call('server', { type: 'load', key })
      for (let key = 0; key < 120; key += 2) {
        if (key === 80) await sim.inject(crash('other'))
        await Promise.all((key === 40 ? [key, key + 1] : [key]).map(load))
      }
      expect.fail()
    })
    expect(summary.match(/(?<=key: )\d+/g)).toEqual(['0', '40', '41', '78', '80', '118'])
  })

  it('prints the previous write of what a late message changes', async () => {
    const action = { type: 'hold', by: ms(105) } as const
    const link = { from: 'test', to: 'peer', name: 'set', nth: 20, phase: 'request' } as const
    const summary = await summarizeTest(
      async (sim) => {
        const peer = sim.node('peer', startPeer)
        for (let seq = 0; seq < 30; seq++) {
          sim.send('peer', { type: 'set', level: scatter(seq) })
          await sim.sleep(ms(10))
        }
        expect(peer.value!.level).toBe(scatter(29))
      },
      { faults: [at(0, { type: 'call', ...link, action })] },
    )
    expect(summary).toMatch(/level: \d+ → 136.*\n! .*level: 136 → 132/)
  })

  it.each([
    ['two nodes', ['w1', 'w2']],
    ['two tasks of one node', ['w1', 'w1']],
  ])('prints the reads and writes of an update that %s lose', async (_, names) => {
    const summary = await summarizeTest(async (sim) => {
      const store = sim.fake('store', new Store())
      const nodes = new Map(['w1', 'w2'].map((name) => [name, sim.node(name, () => {})]))
      const work = async (worker: number) => {
        for (let round = 0; round < 30; round++) {
          const key = `k${round === 17 ? 0 : worker}`
          await store.set(key, (await store.get(key)) + 1 + worker)
        }
      }
      await Promise.all(names.map((name, worker) => nodes.get(name)!.run(() => work(worker))))
      expect.fail()
    })
    expect(summary.match(/get\("k0"\) → 17/g)).toHaveLength(2)
    expect(summary).toMatch(/count: 17 → 18.*\n.*count: 18 → 19, over w1's write/)
    expect(summary.match(/, over /g)).toHaveLength(1)
    expect(countSteps(summary, 'calls store')).toBe(120)
  })
})

it.each<[string, (store: Store) => Promise<void>]>([
  ['an update within the fake', (store) => store.increment('a')],
  ['a compare-and-set', (store) => store.set('a', 3, 2)],
  ['a write after a read', async (store) => store.set('a', (await store.get('a')) + 1)],
])('%s is not called a write over another', async (_, update) => {
  const summary = await summarizeTest(async (sim) => {
    const store = sim.fake('store', new Store())
    await store.set('a', 1)
    await Promise.all([store.increment('a'), sim.sleep(ms(20)).then(() => update(store))])
    expect.fail()
  })
  expect(summary).toContain('rows.a.count: 2 → 3')
  expect(summary).not.toContain(', over ')
})

it('the rows of a history end with the operation in conflict', async () => {
  const summary = await summarizeTest(
    async (sim) => {
      const store = sim.fake('store', new Store())
      const timer = setInterval(() => {}, 300)
      await sim.record({ f: 'write', key: 'x', value: 1 }, () => store.set('y', 1))
      await sim.record({ f: 'read', key: 'x' }, () => store.get('x'))
      await sim.sleep(ms(1_000))
      clearInterval(timer)
      await store.get('later')
    },
    { holds: [linearizable(registerModel())] },
  )
  expect(summary).toContain('get("x") → 0')
  expect(summary).not.toMatch(/later|setInterval/)
})

it('lost messages are counted by the reason for their loss', { tags: 'slow' }, async () => {
  const summary = await summarizeTest(async (sim) => {
    sim.node('peer', startPeer)
    const sendLevels = async (count: number) => {
      for (let index = 0; index < count; index++) {
        sim.send('peer', { type: 'set', level: scatter(index) })
        await sim.sleep(ms(20))
      }
    }
    for (let round = 0; round < 10; round++) {
      await sim.inject(crash('peer', { lasts: ms(59) }))
      await sendLevels(3)
      await sim.inject(isolate('peer', { lasts: ms(99) }))
      await sendLevels(5)
    }
    expect.fail()
  })
  expect(countSteps(summary, 'recipient down)')).toBe(30)
  expect(countSteps(summary, 'partitioned)')).toBe(50)
})

it('the count of folded calls mentions their other values and recipients', {
  tags: 'slow',
}, async () => {
  const summary = await summarizeTest(async (sim) => {
    for (const id of ['b1', 'b2']) sim.node(id, (node) => node.onMessage(() => 'ok'))
    for (let index = 0; index < 50; index++)
      await sim.call(`b${1 + (index % 2)}`, { type: 'GET', key: 100 + index })
    expect.fail()
  })
  expect(summary).toContain('more with variations, also to b2')
})
