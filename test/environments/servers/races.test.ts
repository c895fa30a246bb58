import Redis from 'ioredis'
import { races } from 'lightcone'
import { postgres, redis } from 'lightcone/databases'
import { simulated } from 'lightcone/inline'
import pg from 'pg'
import { expect, it } from 'vitest'
import { checkCache, type Declare, staleMessage } from '../../search/races/stale-cache.ts'

const [db, cache] = await Promise.all([
  postgres({ setup: "create table names (name text); insert into names values ('')" }),
  redis(),
])

/** The reader and the writer share a pool, and one connection to Redis. */
const declare: Declare = (sim, host) => {
  sim.node(host, host === 'db' ? db : cache)
  if (host === 'cache') {
    const client = new Redis({ host })
    return { get: () => client.get('name'), set: (value) => client.set('name', value) }
  }
  const pool = new pg.Pool({ host, user: 'postgres' })
  return {
    get: async () => (await pool.query('select name from names')).rows[0].name,
    set: (value) => pool.query('update names set name = $1', [value]),
  }
}

it('race runs find a stale set between PostgreSQL and Redis, and pass its fix', async () => {
  const options = { faults: [races()], seeds: 1, corpus: false, budget: 0 } as const
  await expect(simulated(options, checkCache(declare))).rejects.toMatchObject({
    seed: expect.stringMatching(/^race /),
    message: expect.stringContaining(staleMessage),
  })
  await simulated(options, checkCache(declare, true))
})
