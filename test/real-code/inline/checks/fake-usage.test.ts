import { program } from 'lightcone/host'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { writeTempFile } from '../../programs/inline-programs.ts'
import { drops, Store, search } from '../fakes/stores.ts'
import { listWarnings, runOnce } from '../run-once.ts'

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

test('a key of modules gets a note if no program loads it', async () => {
  const files = ['', "await import('mail')"].map((code) => writeTempFile(code, 'main.mjs'))
  const body = async (sim: Sim) => {
    const mail = sim.fake('mail', { async send() {} })
    for (const [index, file] of files.entries())
      sim.node(`api${index}`, program(file, { modules: { mail, './mail.js': mail } }))
    await sim.sleep(1_000_000)
  }
  expect(await listWarnings(body)).toEqual([])
  await expect(
    runOnce(body, { diagnostics: { 'unloaded-module': 'error' } }),
  ).rejects.toMatchObject({
    diagnostics: [{ code: 'unloaded-module', subject: './mail.js' }],
  })
})
