import { chaos, crash, ms, races, seconds, serviceFaults, wipe } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { catchFailure, listWarnings, runOnce } from '../run-once.ts'
import { drops, retry, Store, search, sleep } from './stores.ts'

const saveTwice = (isFixed: boolean) => async (sim: Sim) => {
  const store = sim.fake('store', new Store())
  const save = (revision: number) =>
    isFixed ? store.update('a', (old = 0) => Math.max(old, revision)) : store.put('a', revision)
  await Promise.all([save(1), save(2)])
  expect(await store.get('a')).toBe(2)
}

test('races() reorders calls, and the report has their arguments and lines', {
  tags: 'slow',
}, async () => {
  const { message } = await catchFailure(
    simulated({ corpus: false, faults: [races()] }, saveTwice(false)),
  )
  expect(message).toMatch(/test calls store: put\("a", 1\).*connection-pool\.test\.ts:10/)
  expect(message).toContain('get("a") → 1')
  await search(races(), saveTwice(true))
})

test('a test whose fake is not a node is told of sim.fake', () =>
  expect(search(races(), () => new Store().put('a', 1))).rejects.toThrow(
    /found no call to fail.*sim\.fake/,
  ))

test('seeds alone reorder concurrent calls, also on open connections', async () => {
  const test = simulated({ corpus: false, budget: 0 }, async (sim) => {
    const store = sim.fake('store', new Store())
    await Promise.all([store.get('a'), store.get('a')])
    await Promise.all([store.put('a', 1), store.put('a', 2)])
    expect(store.peek('a')).toBe(2)
  })
  await expect(test).rejects.toThrow('1 to be 2')
})

test.for(['drop', 'close', 'kill'] as const)(
  '%s fails a call before and after its effect, with the chosen error',
  async (kind) => {
    const outcomes = new Set<string>()
    await search(serviceFaults({ kinds: [kind] }), async (sim) => {
      const fake = new Store()
      const store = sim.fake('store', fake, { error: () => new RangeError('lost') })
      const outcome = await store.put('a', 1).then(() => 'ok', String)
      await sim.endFaults()
      outcomes.add(`${outcome} ${await store.get('a')}`)
    })
    expect(outcomes).toEqual(new Set(['ok 1', 'RangeError: lost 1', 'RangeError: lost undefined']))
  },
)

test('a retry after a lost reply is reported as a call of the node that made it', async () => {
  const test = simulated({ corpus: false, faults: [drops] }, async (sim) => {
    const store = sim.fake('store', new Store())
    await sim.node('api', () => {}).run(() => retry(() => store.update('a', (n = 0) => n + 1)))
    await sim.endFaults()
    expect(await store.get('a')).toBe(1)
  })
  const { message } = await catchFailure(test)
  expect(message).toContain('drop the reply to `update` #1 from api to store')
  expect(message).toContain('but api never gets the reply')
})

test('an error of the fake keeps its class, and a test that never asserts it is warned of', async () => {
  class DuplicateKey extends Error {}
  const test = simulated(
    { seeds: 2, corpus: false, faults: [races()], diagnostics: 'error' },
    (sim) => {
      const store = sim.fake('store', { insert: () => Promise.reject(new DuplicateKey('a')) })
      return store.insert().catch((error) => {
        expect(error instanceof DuplicateKey).toBe(true)
      })
    },
  )
  await expect(test).rejects.toThrow('insert throws "DuplicateKey: a"')
})

test.each(Object.entries({ crash, wipe }))(
  'a %s fails the calls of a fake, but keeps its state, timers and running methods',
  (_name, fault) =>
    runOnce(async (sim) => {
      const rows: string[] = []
      const store = sim.fake('store', {
        async add(row: string) {
          await sleep(10_000)
          return rows.push(row)
        },
      })
      const interrupted = store.add('a').catch((error) => error.code)
      await sim.sleep(seconds(1))
      await sim.inject(fault('store', { lasts: ms(500) }))
      expect(await interrupted).toBe('ECONNRESET')
      await expect(store.add('refused')).rejects.toThrow(
        'The connection to store failed during add',
      )
      await sim.sleep(seconds(1))
      await store.add('b')
      expect(rows).toEqual(['a', 'b'])
    }),
)

test(
  'under chaos, every call ends and runs at most once, also between fakes',
  { tags: 'slow' },
  () =>
    simulated({ seeds: 15, corpus: false, faults: [chaos()], healAt: seconds(10) }, async (sim) => {
      const store = sim.fake('store', new Store())
      const cache = sim.fake('cache', { add: (key: string) => store.update(key, (n = 0) => n + 1) })
      const keys = [...'abcdef']
      for (const key of keys) await Promise.allSettled([cache.add(key), sleep(1_000)])
      for (const key of keys) expect(store.peek(key) ?? 0).toBeLessThan(2)
    }),
)

test('a call that the body does not await is warned of', async () => {
  const warnings = await listWarnings((sim) => {
    const store = sim.fake('store', new Store())
    store.put('a', 1)
    expect(store.peek('a')).toBeUndefined()
  })
  expect(warnings).toEqual(['dropped-work:unawaited-call'])
})
