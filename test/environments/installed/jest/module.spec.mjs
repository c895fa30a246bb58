import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import Redis from 'ioredis'
import { postgres, redis } from 'lightcone/databases'
import { simulated } from 'lightcone/inline'
import pg from 'pg'

test('databases have virtual time', async () => {
  const [db, cache] = [await postgres(), await redis()]
  await simulated({ seeds: 2, corpus: false }, async (sim) => {
    sim.node('db', db)
    sim.node('cache', cache)
    const client = new Redis({ host: 'cache' })
    await client.set('key', 'value', 'EX', 10)
    await delay(20_000)
    expect(await client.get('key')).toBe(null)
    const { rows } = await new pg.Pool({ host: 'db', user: 'app' }).query('select now()')
    expect(rows[0].now.toISOString()).toMatch(/^2025-01-01T00:00:20/)
  })
})
