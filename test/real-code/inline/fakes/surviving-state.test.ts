import type { Sim } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { listWarnings, runOnce } from '../run-once.ts'

/** Each run gets a new fake around the same rows. Only `put` is declared async. */
function shareRows() {
  const rows = new Map<string, number>()
  return (sim: Sim) =>
    sim.fake('db', {
      get: (key: string) => Promise.resolve(rows.get(key)),
      claim: (key: string) => Promise.resolve(rows.size < rows.set(key, 1).size),
      remove: (key: string) => Promise.resolve(rows.delete(key)),
      async put(key: string) {
        rows.set(key, 1)
      },
    })
}

type Client = ReturnType<ReturnType<typeof shareRows>>

test.for<[string, (db: Client) => unknown]>([
  ['changes the requests', async (db) => (await db.get('a')) ?? db.claim('a')],
  ['fails the test', async (db) => expect(await db.claim('a')).toBe(true)],
])('state from the run that discovers a method is refused if it %s', async ([, use]) => {
  const connect = shareRows()
  await expect(runOnce((sim) => use(connect(sim)))).rejects.toThrow("fake 'db' outlives a run")
})

test.for<[string, (db: Client) => unknown, string[]]>([
  ['is overwritten is reported', (db) => db.put('a'), ['surviving-state:db']],
  ['the test removes first gets none', (db) => db.remove('a').then(() => db.claim('a')), []],
])('state that %s', async ([, use, expected]) => {
  const connect = shareRows()
  expect(await listWarnings((sim) => use(connect(sim)))).toEqual(expected)
})

test("a library's own counter gets no warning", async () => {
  const statistics = { calls: 0 }
  const body = (sim: Sim) =>
    sim.fake('db', { put: async (_: string) => statistics.calls++ >= 0 }).put('a')
  expect(await listWarnings(body)).toEqual([])
})

test("a library's own list gets no warning if an id equals an index", async () => {
  const durations: number[] = []
  const body = (sim: Sim) =>
    sim.fake('db', { put: async (_: string) => durations.push(5) > 0 }).put('0')
  expect(await listWarnings(body)).toEqual([])
})

test('with deepHash: false, the ids of a fake may come from a counter in a module', async () => {
  let id = 0
  const body = async (sim: Sim) => {
    const db = sim.fake('db', {
      insert: async () => ++id,
      has: (_: number) => Promise.resolve(true),
    })
    expect(await db.has(await db.insert())).toBe(true)
  }
  await runOnce(body, { deepHash: false })
})
