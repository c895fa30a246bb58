import Redis from 'ioredis'
import { crashes, ms, seconds } from 'lightcone'
import { postgres, redis } from 'lightcone/databases'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { connect, schema } from '../plain-servers.mjs'

const statements = [
  'begin; select from accounts for share',
  'begin; update accounts set balance = 0 where id = 2',
  'begin isolation level serializable',
  'commit',
  'update accounts set balance = balance + 1 where id = 1 returning *',
  'update accounts set balance = balance + 1 where id = 2 returning *',
  'update accounts set balance = (select sum(balance) % 99 from accounts)',
  'insert into jobs values (gen_random_uuid() || now()::text); notify news',
  'delete from jobs where name = (select name from jobs limit 1 for update skip locked) returning *',
  "set lock_timeout = '50ms'",
  'listen news',
]
const commands = [
  'set a 1 px 30 nx',
  'pttl a',
  'blpop l 0.02',
  'rpush l 1',
  'xadd x * a 1',
  'keys *',
]
const pick = (items) => items[Math.floor(Math.random() * items.length)]

it('two pairs of servers give the same hashes for random commands under faults', async () => {
  const codes = new Set()
  async function work() {
    const cache = new Redis('redis://cache').on('error', () => {})
    for (let client = null; ; await new Promise((resolve) => setTimeout(resolve, 2))) {
      client ??= await connect({ host: 'db', port: 5432, user: 'app' }).catch(() => null)
      await client?.query(pick(statements)).catch(async ({ code }) => {
        codes.add(code)
        await client.query('rollback').catch(() => (client = null))
      })
      if (Math.random() < 0.3) await cache.call(...pick(commands).split(' ')).catch(() => {})
    }
  }
  async function listHashes() {
    const [db, cache] = await Promise.all([postgres({ setup: schema }), redis()])
    const options = {
      seeds: 3,
      faults: [crashes({ every: ms(500), downFor: [ms(10), ms(50)] })],
      healAt: seconds(1),
      corpus: false,
    }
    const hashes = []
    for (let seed = 1; seed <= options.seeds; seed++) {
      const [{ hash }] = await simulated({ ...options, seeds: [seed, seed] }, (sim) => {
        sim.node('db', db)
        sim.node('cache', cache)
        for (const name of ['a', 'b', 'c']) sim.node(name, () => ({ done: work() }))
        return sim.sleep(ms(1_000))
      })
      hashes.push(hash)
    }
    return hashes
  }
  expect(await listHashes()).toEqual(await listHashes())
  expect([...codes]).toEqual(expect.arrayContaining(['40P01', '55P03']))
})
