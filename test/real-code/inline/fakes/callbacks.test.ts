import { AsyncLocalStorage } from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import { hostname } from 'node:os'
import { crash, serviceFaults } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { runOnce } from '../run-once.ts'
import {
  addPairs,
  Database,
  drops,
  retry,
  search,
  sleep,
  type Transaction,
  wholePairs,
} from './stores.ts'

test.for(['async', 'plain'])(
  'a transaction whose callback is %s survives all faults',
  { tags: 'slow' },
  (kind) =>
    search(serviceFaults(), async (sim) => {
      const rows = await addPairs(sim, (db, work) =>
        db.transaction(kind === 'async' ? work : (tx) => work(tx)),
      )
      expect(rows.join()).toMatch(wholePairs)
    }),
)

test('a transaction can fail after its callback has returned', async () => {
  const test = search(drops, async (sim) => {
    const db = sim.fake('db', new Database())
    let mails = 0
    const order = async (tx: Transaction) => {
      await tx.add('order')
      mails++
    }
    await db.transaction(order).catch(() => {})
    await sim.endFaults()
    expect(db.rows).toHaveLength(mails)
  })
  await expect(test).rejects.toThrow('`callback of transaction returns` #1')
})

test("a callback runs on its caller's node, and its error rolls back", () =>
  runOnce(async (sim) => {
    const db = sim.fake('db', new Database())
    const work = async (tx: Transaction) => {
      await tx.add('a')
      throw new RangeError(hostname())
    }
    const result = sim.node('api', () => {}).run(() => db.transaction(work))
    await expect(result).rejects.toEqual(new RangeError('api'))
    expect(db.rows).toEqual([])
  }))

test('a transaction rolls back if its caller crashes without closing the connection', () =>
  runOnce(async (sim) => {
    const db = sim.fake('db', new Database())
    sim.node('api', () => db.transaction((tx) => tx.add('a').then(() => sleep(1_000))))
    await sim.until(() => db.rows.length > 0)
    await sim.sleep(100_000)
    await sim.inject(crash('api'))
    expect(await db.transaction((tx) => tx.list())).toEqual([])
  }))

test(
  'a callback edits a draft in place, and AsyncLocalStorage passes through calls',
  { tags: 'slow' },
  () =>
    runOnce(async (sim) => {
      const storage = new AsyncLocalStorage<string>()
      const row = { count: 0 }
      const db = sim.fake('db', {
        edit: async (change: (draft: typeof row) => void) => change(row),
        within: async (work: () => Promise<unknown>) => storage.run('tx', work),
        current: async () => storage.getStore(),
      })
      await db.edit((draft) => draft.count++)
      expect(row.count).toBe(1)
      expect(await db.within(async () => db.current())).toBe('tx')
    }),
)

class Bus extends EventEmitter {
  async publish(message: string): Promise<void> {
    this.emit('message', message)
  }

  async deliver(message: string): Promise<void> {
    for (const listener of this.listeners('message')) await listener(message)
  }
}

async function publishAcrossCrash(sim: Sim, method: 'publish' | 'deliver'): Promise<void> {
  const bus = sim.fake('bus', new Bus())
  const received: string[] = []
  const listener = async (message: string) => received.push(`${hostname()} ${message}`)
  bus.on('message', listener)
  sim.node('api', () => bus.on('message', listener))
  await bus[method]('a')
  bus.off('message', listener)
  await sim.inject(crash('api'))
  await bus[method]('b')
  expect(received).toEqual(['test a', 'api a'])
}

test('a listener runs on its node until it is removed or the node crashes', () =>
  runOnce((sim) => publishAcrossCrash(sim, 'publish')))

test('awaiting the listener of a crashed node is refused', () =>
  expect(runOnce((sim) => publishAcrossCrash(sim, 'deliver'))).rejects.toThrow(
    "awaited the listener that 'api' had passed to on()",
  ))

test('a method that keeps running redelivers what a lost consumer has not acknowledged', async () => {
  const counts = new Set<number>()
  await search(serviceFaults({ kinds: ['drop', 'kill'] }), async (sim) => {
    const jobs = ['a']
    let count = 0
    const queue = sim.fake('queue', {
      async consume(handle: (job: string) => Promise<unknown>) {
        for (; jobs.length > 0; jobs.shift()) await handle(jobs[0]!)
      },
    })
    sim.node('worker', () => retry(() => queue.consume(async () => count++)))
    await sim.until(() => jobs.length === 0)
    counts.add(Math.min(count, 2))
  })
  expect(counts).toEqual(new Set([1, 2]))
})
