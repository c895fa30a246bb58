// Compares `databaseFault` with plain servers that are really restarted and demoted.

import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import Redis from 'ioredis'
import { databaseFault, deploy, kill, ms, restart, seconds } from 'lightcone'
import { postgres, redis } from 'lightcone/databases'
import { allowRealServers, simulated } from 'lightcone/inline'
import { describe, expect, it, onTestFinished } from 'vitest'
import { connect, schema, startPlainPostgres, startPlainRedis } from './plain-servers.mjs'

allowRealServers()

const [db, cache] = await Promise.all([postgres({ setup: schema }), redis()])

const run = (server, body) =>
  simulated({ seed: 1, corpus: false, budget: ms(1) }, (sim) => {
    sim.node('server', server)
    return body(sim)
  })

/** Repeats an attempt until its result is truthy. */
async function poll(attempt) {
  for (; ; await sleep(20)) {
    const result = await attempt()
    if (result) return result
  }
}

describe('PostgreSQL', () => {
  const config = { host: 'server' }
  const summarize = ({ severity, code, message }) => [severity, code, message]

  async function observe(config, { restart, demote, promote }) {
    const open = () => poll(() => connect(config).catch(() => null))
    const [holder, waiter] = [await open(), await open()]
    await holder.query('update accounts set balance = 1')
    await holder.query('begin; update accounts set balance = 2')
    const errors = [
      once(holder, 'error').then(([error]) => error),
      waiter.query('begin; update accounts set balance = 3').then(
        // A real shutdown may release the lock before it reaches the waiter.
        async () => (await once(waiter, 'error'))[0],
        (error) => error,
      ),
    ]
    await sleep(100)
    await restart()
    const results = (await Promise.all(errors)).map(summarize)
    results.push(await poll(() => connect(config).catch(({ severity, code }) => severity && code)))
    for (const change of [demote, promote]) {
      await change()
      const client = await open()
      for (const sql of [
        'select sum(balance), pg_is_in_recovery() from accounts',
        'show transaction_read_only',
        "insert into jobs values ('a')",
        'select id from accounts order by id for update',
        'create table other ()',
      ])
        results.push(await client.query(sql).then(({ rows }) => rows, summarize))
    }
    return results
  }

  it('gives the replies of a plain server that restarts and is demoted', async () => {
    const plain = await startPlainPostgres()
    onTestFinished(plain.stop)
    await (await connect(plain.config)).query(schema)
    const standbyFile = `${plain.config.host}/data/standby.signal`
    const expected = await observe(plain.config, {
      // Without hot_standby, it stays in the recovery that a restart goes through.
      restart: () => plain.restart('-c hot_standby=off', () => writeFileSync(standbyFile, '')),
      demote: () => plain.restart(),
      promote: () => plain.restart('', () => rmSync(standbyFile)),
    })
    expect(expected.flat()).toEqual(expect.arrayContaining(['57P01', '57P03', '25006']))
    await run(db, async (sim) => {
      const results = await observe(config, {
        restart: () => sim.inject(databaseFault('server', 'restart')),
        demote: () => sim.inject(databaseFault('server', 'failover')),
        promote: () => sim.inject(restart('server')),
      })
      expect(results).toEqual(expected)
    })
  })

  it.each([
    ['a deploy', deploy('server'), '57P01'],
    ['a kill', kill('server', { lasts: 0 }), undefined],
    ['a restart of no duration', databaseFault('server', 'restart', { lasts: 0 }), '57P01'],
  ])('ends its sessions in %s, and comes back', (_, fault, code) =>
    run(db, async (sim) => {
      const ended = once(await connect(config), 'error')
      await sim.inject(fault)
      expect((await ended)[0].code).toBe(code)
      await (await connect(config)).query('delete from jobs')
    }),
  )

  it('closes the connections to the old primary when a failover ends', () =>
    run(db, async (sim) => {
      await sim.inject(databaseFault('server', 'failover', { lasts: seconds(1) }))
      expect((await once(await connect(config), 'error'))[0].code).toBe('57P01')
    }))
})

describe('Redis', () => {
  const commands =
    `get a; ttl none; set a 2; set a 2 px 100000; expire a 100; blpop l 1; ping; select 0
    multi; get a; set a 3 ex 100; exec; publish c m; client setname x; script exists 0
    eval return(redis.call('get','a')) 0; eval return(redis.call('set','a',4,'ex',9)) 0
    eval return(redis.pcall('set','a',4).err) 0; eval return(redis.pcall('set','a',4,'ex',9).err) 0`
      .split(/[;\n] */)
      .map((command) => command.split(' '))

  async function open(address) {
    const options = { enableReadyCheck: false, lazyConnect: true, retryStrategy: null }
    const client = new Redis({ ...address, ...options }).on('error', () => {})
    return client.connect().then(
      () => client,
      () => null,
    )
  }

  async function play(client) {
    const replies = [(await client.info()).match(/^(role|loading):\w+/gm)]
    for (const words of commands) {
      const reply = await client.call(...words).catch(({ message }) => message.split(' script:')[0])
      replies.push([words.join(' '), reply])
    }
    return replies
  }

  async function observe(address, { demote, restart }) {
    const [client, waiter] = [await open(address), await open(address)]
    await client.set('a', 1)
    const ended = [client, waiter].map((each) => new Promise((end) => each.on('end', end)))
    const popped = waiter.blpop('list', 0).catch(({ message }) => message)
    await sleep(100)
    await demote(client)
    await ended[1]
    const results = [await popped, await play(client)]
    await restart(client)
    await ended[0]
    return [...results, await play(await poll(() => open(address)))]
  }

  it('gives the replies of a plain server that is demoted and restarts', async () => {
    const plain = await startPlainRedis()
    // A master that never answers leaves the replica with its data.
    const master = createServer((socket) => socket.on('error', () => {})).listen(0, '127.0.0.1')
    await once(master, 'listening')
    onTestFinished(() => plain.stop().finally(() => master.close()))
    const expected = await observe(
      { path: plain.path },
      {
        demote: (client) => client.replicaof('127.0.0.1', master.address().port),
        async restart(client) {
          await client.replicaof('no', 'one')
          await client.eval("for i = 1, 100000 do redis.call('set', i, i) end", 0)
          await client.save()
          await plain.restart('--key-load-delay 500 --loading-process-events-interval-bytes 1024')
        },
      },
    )
    expect(`${expected}`).toMatch(/UNBLOCKED.*READONLY.*LOADING/)
    await run(cache, async (sim) => {
      const inject = (kind) => () => sim.inject(databaseFault('server', kind))
      const actions = { demote: inject('failover'), restart: inject('restart') }
      expect(await observe({ host: 'server' }, actions)).toEqual(expected)
    })
  })

  it.each(['restart', 'failover'])('expires keys during a %s, and then accepts writes', (kind) =>
    run(cache, async (sim) => {
      const client = new Redis('redis://server').on('error', () => {})
      await client.set('a', 1, 'PX', 500)
      await sim.inject(databaseFault('server', kind, { lasts: seconds(2) }))
      await sim.sleep(seconds(1))
      expect(cache.query('GET', 'a')).toBe(null)
      await sim.sleep(seconds(2))
      expect(await client.incr('a')).toBe(1)
    }),
  )
})

describe('after a demotion, only new connections can write', () => {
  const demote = (sim) => sim.inject(databaseFault('server', 'demotion', { lasts: seconds(1) }))

  it('to PostgreSQL', () =>
    run(db, async (sim) => {
      await demote(sim)
      const stale = await connect({ host: 'server' })
      await sim.endFaults()
      const fresh = await connect({ host: 'server' })
      await fresh.query('update accounts set balance = 1')
      await expect(stale.query('update accounts set balance = 2')).rejects.toMatchObject({
        code: '25006',
      })
      expect((await stale.query('select pg_is_in_recovery() as r')).rows).toEqual([{ r: true }])
    }))

  it('to Redis', () =>
    run(cache, async (sim) => {
      const stale = new Redis({ host: 'server' })
      await stale.set('a', 1)
      await demote(sim)
      await sim.endFaults()
      await expect(stale.set('a', 2)).rejects.toThrow('READONLY')
      await new Redis({ host: 'server' }).set('a', 3)
      expect(await stale.get('a')).toBe('3')
    }))
})
