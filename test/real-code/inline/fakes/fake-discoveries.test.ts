import { type Sim, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { createCorpus } from '../../../front-ends/testing/temporary-corpus.ts'
import { catchFailure, runOnce } from '../run-once.ts'
import { drops, listCallNames, Store } from './stores.ts'

test('a method that is not declared async fails before its effect, also in a replay', {
  tags: 'slow',
}, async () => {
  async function body(sim: Sim): Promise<void> {
    const rows = new Set<string>()
    const db = sim.fake('db', {
      add: (row: string) => Promise.resolve(rows.add(row)),
      undo: (row: string) => Promise.resolve(rows.delete(row)),
    })
    await db.add('a').catch(async () => {
      await db.undo('a').catch(() => {})
      expect(rows.size).toBe(0)
    })
  }
  const options = { corpus: false, faults: [drops] } as const
  const failure = await catchFailure(simulated(options, body))
  expect(failure.message).toContain('db never gets undo("a")')
  await expect(simulated({ ...options, plan: Object(failure).plan }, body)).rejects.toThrow(
    '1 to be +0',
  )
})

test('an instance that leads to async methods stays on the fake, and its class is restored', async () => {
  class Client {
    readonly database = new Schema()
    open(): Schema {
      return this.database
    }
  }
  class Schema {
    readonly tables: Record<string, Store> = {}
    table(name: string): Store {
      this.tables[name] ??= new Store()
      return this.tables[name]
    }
  }
  const { table } = Schema.prototype
  const names = await listCallNames(async (sim) => {
    const client = new Client()
    const driver = sim.fake('db', { connect: async () => client })
    await (await driver.connect()).open().table('a').put('key', 1)
    expect(client.database.table('a').peek('key')).toBe(1)
  })
  expect(names).toContain('connect.open.table.put')
  expect(Schema.prototype.table).toBe(table)
})

test.for(['1', 'invalid'])(
  'a method that returns or throws at once for %s is refused',
  async (json) => {
    const test = runOnce(async (sim) => {
      const db = sim.fake('db', {
        get: (cached = '') => (cached ? JSON.parse(cached) : Promise.resolve(1)),
      })
      await Promise.allSettled([Promise.resolve(json).then(db.get)])
      await db.get()
    })
    await expect(test).rejects.toThrow('db.get() returns a promise only sometimes')
  },
)

test('a method that is first seen after a failure of keepGoing leaves one error and one file', async () => {
  const { corpus, readPlans } = createCorpus()
  const test = simulated(
    { seeds: 2, corpus, save: true, keepGoing: true, faults: [drops] },
    async (sim) => {
      const db = sim.fake('db', Object.assign(new Store(), { undo: () => Promise.resolve() }))
      await db.put('a', 1).catch(async () => {
        expect(db.peek('a')).toBeUndefined()
        await db.undo().catch(() => {})
      })
    },
  )
  const { name, message } = await catchFailure(test)
  expect([name, message]).toEqual([
    'AssertionError',
    expect.stringContaining('a search of faults at calls'),
  ])
  expect(readPlans()).toHaveLength(1)
})

test('a method that is first seen while shrinking does not end the shrinking', {
  tags: 'slow',
}, async () => {
  const { corpus, readPlans } = createCorpus()
  const test = simulated(
    { seeds: 1, corpus, save: true, operations: () => [1, 1] },
    async (sim) => {
      const db = sim.fake('db', { clear: () => Promise.resolve() })
      await sim.sleep(1)
      if (sim.operations.length === 1) await db.clear()
      // Shrinking accepts no later failure.
      else await sim.sleep(100_000)
      expect(sim.operations).toEqual([])
    },
  )
  expect((await catchFailure(test)).message).toMatch(/calls db: clear\(\).*Found with seed 1\./s)
  expect(readPlans()).toHaveLength(1)
})
