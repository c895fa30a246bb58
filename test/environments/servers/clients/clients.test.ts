import { execFileSync } from 'node:child_process'
import { createRequire } from 'node:module'
import { PrismaPg } from '@prisma/adapter-pg'
import { Queue, Worker } from 'bullmq'
import { eq } from 'drizzle-orm'
import { drizzle } from 'drizzle-orm/node-postgres'
import { integer, pgTable } from 'drizzle-orm/pg-core'
import { runMigrations, run as runWorker } from 'graphile-worker'
import { ms, seconds } from 'lightcone'
import { postgres, redis } from 'lightcone/databases'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { PgBoss } from 'pg-boss'
import { createClient } from 'redis'
import { expect, it } from 'vitest'
import { connect, schema } from '../plain-servers.mjs'

const [db, cache] = await Promise.all([
  postgres({
    async setup(connectionString) {
      const client = await connect({ connectionString })
      await client.query(schema)
      await client.end()
      await runMigrations({ connectionString })
    },
  }),
  redis(),
])
const readClock = () => Date.now() - Date.UTC(2025, 0)
const connectionString = 'postgres://app@db/app'

/** `simulated` repeats the first seed, before and after the second. */
const run = (body) =>
  simulated({ seeds: 2, corpus: false, budget: ms(1), until: seconds(120) }, (sim) => {
    sim.node('db', db)
    sim.node('cache', cache)
    return body(sim)
  })

it('drizzle commits a transaction', () =>
  run(async () => {
    const accounts = pgTable('accounts', { id: integer(), balance: integer() })
    await drizzle(connectionString).transaction((transaction) =>
      transaction.update(accounts).set({ balance: 5 }).where(eq(accounts.id, 1)),
    )
    expect(db.query('select id from accounts where balance = 5')).toEqual([{ id: 1 }])
  }))

it('Prisma commits a transaction', () => {
  // Generating needs no engine, and must not download one.
  const env = { ...process.env, PRISMA_SCHEMA_ENGINE_BINARY: '/bin/true', CHECKPOINT_DISABLE: '1' }
  const cwd = new URL('..', import.meta.url)
  execFileSync('node_modules/.bin/prisma', ['generate', '--schema', 'clients/schema.prisma'], {
    cwd,
    env,
  })
  const { PrismaClient } = createRequire(import.meta.url)('../node_modules/generated-prisma')
  return run(async () => {
    const adapter = new PrismaPg({ connectionString })
    await new PrismaClient({ adapter, errorFormat: 'minimal' }).$transaction((transaction) =>
      transaction.accounts.update({ where: { id: 1 }, data: { balance: { increment: 5 } } }),
    )
    expect(db.query('select id from accounts where balance = 5')).toEqual([{ id: 1 }])
  })
})

it('pg-boss installs its schema, and runs a delayed job', () =>
  run(async (sim) => {
    const boss = await new PgBoss({ connectionString, registerInstance: false }).start()
    const times = []
    await boss.createQueue('mail')
    await boss.send('mail', {}, { startAfter: 10 })
    await boss.work('mail', async () => times.push(readClock()))
    await sim.until(() => times.length > 0)
    expect(times[0]).toBeGreaterThan(10_000)
  }))

it('pg-boss runs a job with its default options in a program', () => {
  const api = program('./boss.mjs', { nodeVersion: process.version })
  return run(async (sim) => {
    sim.node('api', api)
    expect(await (await fetch('http://api')).json()).toEqual({ to: 'alice' })
  })
})

it('graphile-worker retries a job', () =>
  run(async (sim) => {
    let attempts = 0
    function mail() {
      if (++attempts === 1) throw new Error('the first attempt fails')
    }
    const options = {
      connectionString,
      taskList: { mail },
      parsedCronItems: [],
      noHandleSignals: true,
    }
    await (await runWorker(options)).addJob('mail')
    await sim.until(() => attempts === 2)
    expect(readClock()).toBeGreaterThan(2_700)
  }))

it('BullMQ runs a delayed job', () =>
  run(async (sim) => {
    const connection = { host: 'cache' }
    const times = []
    new Worker('mail', async () => times.push(readClock()), { connection })
    await new Queue('mail', { connection }).add('a', {}, { delay: 10_000 })
    await sim.until(() => times.length > 0)
    expect(Math.round(times[0] / 1_000)).toBe(10)
  }))

it('node-redis sees a key expire', () =>
  run(async (sim) => {
    const client = await createClient({ url: 'redis://cache' }).connect()
    await client.set('a', '1', { expiration: { type: 'EX', value: 5 } })
    expect(await client.get('a')).toBe('1')
    await sim.sleep(seconds(6))
    expect(await client.get('a')).toBe(null)
  }))
