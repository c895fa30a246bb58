import { crash, serviceFaults } from 'lightcone'
import { expect, test } from 'vitest'
import { runOnce } from '../run-once.ts'
import { Database, Store, search, sleep } from './stores.ts'

test.for<[string, (signal: AbortSignal) => unknown]>([
  ['an argument', (signal) => signal],
  ['the field signal', (signal) => ({ signal })],
  ['the field abortSignal', (abortSignal) => ({ abortSignal })],
])('a signal as %s rejects a pending call, which still takes effect', ([, wrap]) =>
  runOnce(async (sim) => {
    const db = sim.fake('db', new Store<unknown>())
    const controller = new AbortController()
    const pending = db.put('a', wrap(controller.signal))
    controller.abort('stop')
    await expect(pending).rejects.toBe('stop')
    await expect(db.put('b', wrap(controller.signal))).rejects.toBe('stop')
    await sleep(1_000)
    expect([db.peek('a'), db.peek('b')].map(Boolean)).toEqual([true, false])
  }),
)

test('a timeout bounds a call under all faults', () =>
  search(serviceFaults(), async (sim) => {
    const db = sim.fake('db', new Store<unknown>())
    const start = Date.now()
    await db.put('a', AbortSignal.timeout(1_000)).catch(() => {})
    expect(Date.now() - start).toBeLessThan(2_000)
    await sim.endFaults()
  }))

test('a signal that a query builder was given rejects the query', () =>
  runOnce(async (sim) => {
    // biome-ignore lint/suspicious/noThenProperty: it is a query builder
    const query = { then() {}, abortSignal: (_: AbortSignal) => query, limit: () => query }
    const db = sim.fake('db', { from: () => query })
    const result = Promise.resolve(db.from().abortSignal(AbortSignal.timeout(100)).limit())
    await expect(result).rejects.toMatchObject({ name: 'TimeoutError' })
  }))

test('the connection in the reply to an aborted call is released', () =>
  runOnce(async (sim) => {
    const database = new Database()
    const db = sim.fake('db', { connect: async (_?: AbortSignal) => database.getConnection() })
    await expect(db.connect(AbortSignal.timeout(1))).rejects.toThrow()
    await sleep(1_000)
    expect(await (await db.connect()).list()).toEqual([])
  }))

test('a signal that fires after the reply leaves the hash as it is', async () => {
  const run = (fires: boolean) =>
    runOnce(async (sim) => {
      const db = sim.fake('db', new Store<unknown>())
      const controller = new AbortController()
      await sim.node('api', () => {}).run(() => db.put('a', controller.signal))
      if (fires) controller.abort()
    })
  expect((await run(true))[0].hash).toBe((await run(false))[0].hash)
})

test('a signal does not resume a caller that has crashed', () =>
  runOnce(async (sim) => {
    const db = sim.fake('db', { wait: async (_: AbortSignal) => sleep(5_000) })
    const controller = new AbortController()
    const errors: unknown[] = []
    sim.node('api', () => db.wait(controller.signal).catch((error) => errors.push(error)))
    await sleep(100)
    await sim.inject(crash('api'))
    controller.abort()
    await sleep(100)
    expect(errors).toEqual([])
  }))

test("a test that fails with a signal's reason has its code", () =>
  expect(runOnce(() => AbortSignal.abort().throwIfAborted())).rejects.toHaveProperty('code', 20))
