import { setTimeout as sleep } from 'node:timers/promises'
import { simulated } from 'lightcone/inline'
import { Pool } from 'lightning-pool'
import { expect, test } from 'vitest'
import { expectBug } from './finding.js'

const pause = () => sleep(Math.random() * 100)

const check = ({ minIdle = 0, closesEarly = false }, options) =>
  simulated({ ...options }, async (sim) => {
    const factory = { create: () => pause().then(() => ({})), destroy: pause }
    const pool = new Pool(factory, { max: 2, minIdle })
    sim.always(() => expect(pool.size, 'the pool is too large').toBeLessThanOrEqual(2))
    async function use() {
      const resource = await pool.acquire().catch(() => null)
      await pause()
      if (resource !== null) pool.release(resource)
    }
    const uses = Promise.all([use(), use(), use()])
    await (closesEarly ? pause() : uses)
    await pool.close()
    await uses
  })

test('minIdle takes a pool beyond its max', () => check({ minIdle: 1 }, expectBug(/too large/)))

test('an acquire never settles if the pool closes while it creates the resource', () =>
  check({ closesEarly: true }, expectBug(/still waiting/)))

test('control: a pool without minIdle closes after its work', () => check({}))
