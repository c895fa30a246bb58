import { simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { listWarnings } from '../run-once.ts'
import { drops, Store, search } from './stores.ts'

test('only a fake that is used without any call is named', async () => {
  const warnings = await listWarnings(async (sim) => {
    const [cache, db] = ['cache', 'db', 'unused'].map((name) => sim.fake(name, new Store()))
    await db.put('a', 1)
    expect([cache.peek('a'), db.peek('a')]).toEqual([undefined, 1])
  })
  expect(warnings).toEqual(['synchronous-fake:cache'])
})

test('a call in some run suffices', () =>
  simulated({ seeds: 8, corpus: false, diagnostics: 'error' }, async (sim) => {
    const db = sim.fake('db', new Store())
    expect(Math.random() < 0.5 ? db.peek('a') : await db.get('a')).toBeUndefined()
  }))

test("a method that returns a library's promise is named", async () => {
  class LibraryPromise {
    static resolve = () => new LibraryPromise()
    // biome-ignore lint/suspicious/noThenProperty: it is a promise
    then(resolve: (value: number) => void): void {
      resolve(1)
    }
  }
  const warnings = await listWarnings(async (sim) => {
    expect(await sim.fake('db', { get: LibraryPromise.resolve }).get()).toBe(1)
  })
  expect(warnings).toEqual(['synchronous-fake:db.get'])
})

test('a test without any call to fail names its synchronous fake', () =>
  expect(search(drops, (sim) => sim.fake('kv', new Map()).get('a'))).rejects.toThrow(
    "the fake 'kv' was used",
  ))
