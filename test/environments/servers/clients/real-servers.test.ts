// Clients of real servers, in each state in which they queue commands, are used by a simulated test.
import { once } from 'node:events'
import net, { type AddressInfo, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import Redis from 'ioredis'
import knex from 'knex'
import { allowRealServers, simulated } from 'lightcone/inline'
import pg from 'pg'
import postgres from 'postgres'
import { createClient } from 'redis'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { startPlainPostgres, startPlainRedis } from '../plain-servers.mjs'

allowRealServers()

const [redisServer, postgresServer] = await Promise.all([startPlainRedis(), startPlainPostgres()])
afterAll(() => Promise.all([redisServer.stop(), postgresServer.stop()]))

const ignore = () => {}
const host = '127.0.0.1'
const user = 'postgres'

/** Each opens a client, and returns a function that sends a text through it. */
const libraries: Record<string, (port: number) => (text: string) => Promise<unknown>> = {
  ioredis(port) {
    const client = new Redis({ host, port }).on('error', ignore)
    return (text) => client.echo(text)
  },
  'lazy ioredis'(port) {
    const client = new Redis({ host, port, lazyConnect: true }).on('error', ignore)
    return (text) => client.echo(text)
  },
  'node-redis'(port) {
    const client = createClient({ socket: { host, port } }).on('error', ignore)
    client.connect().catch(ignore)
    return (text) => client.echo(text)
  },
  'pg.Client'(port) {
    const client = new pg.Client({ host, port, user }).on('error', ignore)
    client.connect().catch(ignore)
    return (text) => client.query(`select '${text}'`)
  },
  'pg.Pool'(port) {
    const pool = new pg.Pool({ host, port, user, max: 1 }).on('error', ignore)
    return (text) => pool.query(`select '${text}'`)
  },
  'postgres.js'(port) {
    const sql = postgres({ host, port, user, max: 1, onnotice: ignore })
    return async (text) => await sql.unsafe(`select '${text}'`)
  },
  knex(port) {
    const sql = knex({ client: 'pg', connection: { host, port, user }, pool: { min: 0, max: 1 } })
    return async (text) => await sql.raw(`select '${text}'`)
  },
}

/** Records what clients send to a server. Until `recover`, it may stall or drop them. */
async function startRelay(library: string, state: string) {
  const path = /redis/.test(library)
    ? redisServer.path
    : `${postgresServer.config.host}/.s.PGSQL.5432`
  const stalled: Socket[] = []
  const forward = (client: Socket) => {
    client.on('data', (data) => (relay.received += data))
    client.pipe(net.connect(path).on('error', ignore)).pipe(client)
  }
  const server = net.createServer((client) => {
    client.on('error', ignore)
    if (state === 'reconnecting') setTimeout(() => client.destroy(), 20)
    else if (state === 'stalled') stalled.push(client)
    else forward(client)
  })
  await once(server.listen(0, host), 'listening')
  onTestFinished(() => {
    server.close()
  })
  const recover = () => {
    state = 'ready'
    stalled.forEach(forward)
  }
  const relay = { port: (server.address() as AddressInfo).port, received: '', recover }
  return relay
}

describe.each(Object.entries(libraries))('%s', (library, open) => {
  test.each(['new', 'ready', 'stalled', 'reconnecting'])(
    'sends no command of a run when it is %s',
    async (state) => {
      const relay = await startRelay(library, state)
      const send = open(relay.port)
      if (state !== 'new') send('before').catch(ignore)
      const outcome = await simulated({ seeds: 3, corpus: false }, async (sim) => {
        await sim.sleep(1)
        send('simulated').catch(ignore)
      }).then(() => 'passes', String)
      if (state === 'ready' || /redis|pg.Client/.test(library)) expect(outcome).toMatch(/outside/)
      relay.recover()
      await Promise.race([send('after').catch(ignore), sleep(2_000)])
      await open(relay.port)('marker')
      expect(relay.received).toContain('marker')
      expect(relay.received).not.toContain('simulated')
    },
  )

  test('works after a simulated test that began while it was connecting', async () => {
    const relay = await startRelay(library, 'new')
    const send = open(relay.port)
    const before = send('before')
    await simulated({ seeds: 3, corpus: false }, (sim) => sim.sleep(1))
    await Promise.all([before, send('after')])
    expect(relay.received).toMatch(/before.*after/s)
  })
})

test('a stalled pool of postgres.js sends no command of a run over its next connection', async () => {
  const relay = await startRelay('postgres.js', 'stalled')
  const sql = postgres({ host, port: relay.port, user })
  sql`select 'before'`.catch(ignore)
  await simulated({ seeds: 3, corpus: false }, async (sim) => {
    await sim.sleep(1)
    sql`select 'simulated'`.catch(ignore)
  }).catch(ignore)
  relay.recover()
  await Promise.race([sql`select 'after'`.catch(ignore), sleep(2_000)])
  await libraries['pg.Client']!(relay.port)('marker')
  expect(relay.received).toContain('marker')
  expect(relay.received).not.toContain('simulated')
})

test.each([
  ['ioredis', 'stalled'],
  ['ioredis', 'reconnecting'],
  ['node-redis', 'reconnecting'],
  ['pg.Pool', 'stalled'],
])('%s works after it was %s throughout a test that left it alone', async (library, state) => {
  const relay = await startRelay(library, state)
  const send = libraries[library]!(relay.port)
  send('before').catch(ignore)
  await simulated({ seeds: 3, corpus: false }, (sim) => sim.sleep(1))
  relay.recover()
  await send('after')
  expect(relay.received).toContain('after')
})
