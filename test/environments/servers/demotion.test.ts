// The failures and remedies that docs/recipes/database-failover.md gives for a demotion.
import Redis from 'ioredis'
import { seconds, serviceFaults } from 'lightcone'
import { postgres, redis } from 'lightcone/databases'
import { simulated } from 'lightcone/inline'
import pg from 'pg'
import { describe, expect, it } from 'vitest'

const [db, cache] = await Promise.all([
  postgres({ setup: 'create table visits (page text)' }),
  redis(),
])
const insert = "insert into visits values ('home')"

/** Writes twice during the faults, retrying often enough that no connection becomes idle. */
function runWrites(server, createWriter: () => () => Promise<unknown>): Promise<unknown> {
  const faults = [serviceFaults({ kinds: ['demotion'] })]
  return simulated({ seeds: 2, corpus: false, faults }, async (sim) => {
    sim.node('db', server)
    const write = createWriter()
    for (let written = 0, failures = 0; written < 2;) {
      try {
        await write()
        written++
      } catch (error) {
        if (++failures === 20) throw error
        await sim.sleep(seconds(5))
      }
    }
    await sim.endFaults()
  })
}

function createPool(options: pg.PoolConfig = {}): pg.Pool {
  const ignore = () => {}
  return new pg.Pool({ connectionString: 'postgres://app@db/app', ...options })
    .on('error', ignore)
    .on('connect', (client) => client.on('error', ignore))
}

/** Takes a connection from the pool, as a transaction does. */
function createPoolWriter(options?: pg.PoolConfig, isBroken = (_error) => false) {
  const pool = createPool(options)
  return async () => {
    const client = await pool.connect()
    let mustClose = false
    try {
      await client.query(insert)
    } catch (error) {
      mustClose = isBroken(error)
      throw error
    } finally {
      client.release(mustClose)
    }
  }
}

describe('after a demotion, a pg pool', () => {
  it('stays read-only with default settings', () =>
    expect(runWrites(db, createPoolWriter)).rejects.toThrow('read-only transaction'))

  it('recovers if a connection is closed on the error 25006', () =>
    runWrites(db, () => createPoolWriter({}, ({ code }) => code === '25006')))

  it('recovers with maxLifetimeSeconds', () =>
    runWrites(db, () => createPoolWriter({ maxLifetimeSeconds: 30 })))

  it('recovers with pool.query, which closes its connection on any error', () =>
    runWrites(db, () => {
      const pool = createPool()
      return () => pool.query(insert)
    }))
})

describe('after a demotion, ioredis', () => {
  const createWriter = (options) => {
    const client = new Redis('redis://db', options).on('error', () => {})
    return () => client.set('page', 'home')
  }

  it('stays read-only with default settings', () =>
    expect(runWrites(cache, () => createWriter({}))).rejects.toThrow('READONLY'))

  it('recovers if reconnectOnError returns true for READONLY', () =>
    runWrites(cache, () =>
      createWriter({ reconnectOnError: ({ message }) => message.includes('READONLY') }),
    ))
})
