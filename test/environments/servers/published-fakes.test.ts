// aws-sdk-client-mock is tested by its recipe.

import Redis from 'ioredis-mock'
import Keyv from 'keyv'
import { races, serviceFaults } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { createStorage } from 'unstorage'
import memoryDriver from 'unstorage/drivers/memory'
import { describe, expect, it } from 'vitest'

const search = (faults: ReturnType<typeof races>, body: (sim: Sim) => unknown) =>
  simulated({ seeds: 3, corpus: false, budget: 0, diagnostics: 'error', faults: [faults] }, body)

const drops = serviceFaults({ kinds: ['drop'] })

const retry = <Result>(action: () => Promise<Result>): Promise<Result> =>
  action().catch(() =>
    new Promise((resolve) => setTimeout(resolve, 1_000)).then(() => retry(action)),
  )

describe('ioredis-mock', () => {
  let port = 7_000
  const bookSeat = (createFake: () => Redis, isAtomic: boolean) =>
    search(races(), async (sim) => {
      const redis = sim.fake('redis', createFake())
      const book = async (guest: string) => {
        if (isAtomic) await redis.set('seat', guest, 'NX')
        else if (!(await redis.get('seat'))) await redis.set('seat', guest)
        return (await redis.get('seat')) === guest
      }
      expect((await Promise.all(['alice', 'bob'].map(book))).filter(Boolean)).toHaveLength(1)
    })

  it('shows a double booking, and passes with NX', async () => {
    const createFake = () => new Redis({ port: port++ })
    await expect(bookSeat(createFake, false)).rejects.toThrow('length of 1 but got 2')
    await bookSeat(createFake, true)
  })

  it('is refused if its instances share their data', () =>
    expect(bookSeat(() => new Redis(), false)).rejects.toThrow("'redis' outlives a run"))

  it('is undecided if shared data hides a lost write', async () => {
    const test = search(drops, async (sim) => {
      const redis = sim.fake('redis', new Redis({ port: 6_999 }))
      await redis.set('session', 'alice').catch(() => {})
      await sim.endFaults()
      expect(await redis.get('session')).toBe('alice')
    })
    await expect(test).rejects.toThrow('[surviving-state:redis]')
  })

  it('may be cleared through its client', () =>
    search(races(), async (sim) => {
      const redis = sim.fake('redis', new Redis({ port: 6_998 }))
      await redis.flushall()
      expect(await redis.incr('visits')).toBe(1)
    }))
})

describe('unstorage', () => {
  const addMembers = (hasOwnKeys: boolean) =>
    search(races(), async (sim) => {
      const storage = sim.fake('kv', createStorage())
      const list = async () =>
        hasOwnKeys ? storage.getKeys() : ((await storage.getItem<string[]>('all')) ?? [])
      const add = async (name: string) =>
        hasOwnKeys ? storage.setItem(name, true) : storage.setItem('all', [...(await list()), name])
      await Promise.all(['alice', 'bob'].map(add))
      expect(await list()).toHaveLength(2)
    })

  it('shows a lost update, and passes with a key for each member', async () => {
    await expect(addMembers(false)).rejects.toThrow('length of 2 but got 1')
    await addMembers(true)
  })

  it('gets a warning if its synchronous driver is the fake', async () => {
    const test = simulated({ seed: 1, corpus: false, diagnostics: 'error' }, async (sim) => {
      const storage = createStorage({ driver: sim.fake('kv', memoryDriver()) })
      expect(await storage.getItem('a')).toBeNull()
    })
    await expect(test).rejects.toThrow('[synchronous-fake:kv]')
  })
})

it('Keyv shows a lost logout, and passes with a retry', async () => {
  const logOut = (attempt: (action: () => Promise<unknown>) => Promise<unknown>) =>
    search(drops, async (sim) => {
      const sessions = sim.fake('kv', new Keyv())
      await retry(() => sessions.set('token', { user: 'alice' }))
      await attempt(() => sessions.delete('token'))
      await sim.endFaults()
      expect(await sessions.get('token')).toBeUndefined()
    })
  await expect(logOut((action) => action().catch(() => {}))).rejects.toThrow('to be undefined')
  await logOut(retry)
})
