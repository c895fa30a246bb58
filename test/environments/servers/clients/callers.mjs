// Calls through each client: before it has connected, alone, and several at once. Each request
// carries the number of its line. As a program, it takes the client's name as its argument.
import { sql as drizzleSql } from 'drizzle-orm'
import { drizzle } from 'drizzle-orm/node-postgres'
import Redis from 'ioredis'
import createKnex from 'knex'
import pg from 'pg'
import postgres from 'postgres'
import { createClient } from 'redis'

const url = 'postgres://app@db/app'
const start = (task) => task()

export const callers = {
  async ioredis() {
    const redis = new Redis('redis://cache')
    const early = redis.get('line-17')
    await redis.get('line-18')
    await redis.get('line-19')
    const batch = redis.pipeline().get('line-20').exec()
    await Promise.all([early, batch])
  },
  async 'node-redis'() {
    const redis = await createClient({ url: 'redis://cache' }).connect()
    await redis.get('line-25')
    const first = redis.get('line-26')
    const second = redis.get('line-27')
    await Promise.all([first, second])
  },
  async 'a pg client'() {
    const client = new pg.Client(url)
    await client.connect()
    await client.query("select 'line-33'")
    const first = client.query("select 'line-34'")
    const second = client.query("select 'line-35'")
    await Promise.all([first, second])
  },
  async 'a pg pool'() {
    const pool = new pg.Pool({ connectionString: url, max: 1 })
    await pool.query("select 'line-40'")
    const first = pool.query("select 'line-41'")
    const second = pool.query("select 'line-42'")
    await Promise.all([first, second])
  },
  async 'postgres.js'() {
    const sql = postgres(url, { max: 1 })
    await sql`select 'line-47'`
    await sql`select 'line-48', ${1}::int`
    const first = sql`select 'line-49'`.execute()
    const second = sql`select 'line-50'`.execute()
    await Promise.all([first, second])
  },
  async knex() {
    const knex = createKnex({ client: 'pg', connection: url, pool: { max: 1, min: 0 } })
    await knex.raw("select 'line-55'")
    const first = start(async () => await knex.raw("select 'line-56'"))
    const second = start(async () => await knex.raw("select 'line-57'"))
    await Promise.all([first, second])
  },
  'knex without await'() {
    const knex = createKnex({ client: 'pg', connection: url, pool: { max: 1, min: 0 } })
    knex.raw("select 'line-62'").then(String)
    knex.raw("select 'line-63'").then(String)
    knex.raw("select 'line-64'").then(String)
  },
  async drizzle() {
    const db = drizzle({ connection: { connectionString: url, max: 1 } })
    await db.execute(drizzleSql`select 'line-68'`)
    const first = start(async () => await db.execute(drizzleSql`select 'line-69'`))
    const second = start(async () => await db.execute(drizzleSql`select 'line-70'`))
    await Promise.all([first, second])
  },
  async fetch() {
    await (await fetch('http://api/line-74')).text()
    const first = start(async () => await fetch('http://api/line-75'))
    const second = start(async () => await fetch('http://api/line-76'))
    await Promise.all([first, second])
  },
}

if (Object.hasOwn(callers, process.argv[2] ?? '')) await callers[process.argv[2]]()
