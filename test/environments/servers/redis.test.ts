import { hash } from 'node:crypto'
import Redis from 'ioredis'
import { ms, seconds, serviceFaults, wipe } from 'lightcone'
import { redis } from 'lightcone/databases'
import { allowRealServers, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { startPlainRedis } from './plain-servers.mjs'

allowRealServers()

const cache = await redis({
  async setup(path) {
    const client = new Redis(path)
    await client.set('seeded', 'é')
    await client.quit()
  },
})

const run = (body) =>
  simulated({ seed: 1, corpus: false, budget: ms(1) }, (sim) => {
    sim.node('cache', cache)
    return body(sim, () => new Redis('redis://cache').on('error', () => {}))
  })

it('is reached at its default address on a shared localhost', () =>
  simulated({ seed: 1, corpus: false, network: { sharedLocalhost: true } }, async (sim) => {
    sim.node('cache', cache)
    expect(await new Redis().get('seeded')).toBe('é')
  }))

it('expires keys in virtual time, also those of scripts, transactions and other databases', () =>
  run(async (sim, open) => {
    const client = open()
    await client.multi().set('a', 1, 'PX', 5_000).setex('b', 20, 1).rename('b', 'c').exec()
    await client.select(3)
    await client.eval(
      "redis.call('set', 'd', 1); redis.call('pexpire', 'd', 5000); redis.call('set', 'e', 1)",
      0,
    )
    await sim.sleep(seconds(4))
    expect([cache.query('GET', 'a'), await client.keys('*')]).toEqual(['1', ['d', 'e']])
    await sim.sleep(seconds(2))
    expect([cache.query('KEYS', '*'), await client.keys('*')]).toEqual([['c', 'seeded'], ['e']])
    expect(cache.query('TTL', 'c')).toBe(14)
    expect(Math.abs((await client.time())[0] - Date.now() / 1_000)).toBeLessThan(1.1)
  }))

it('expires each key on time while the only commands are polls that find nothing', () =>
  run(async (_sim, open) => {
    const client = open()
    await client.set('late', 1, 'PX', 2_500)
    await client.set('early', 1, 'PX', 1_500)
    for (const remaining of [2, 1, 0]) {
      await client.blpop('empty', 1)
      expect(cache.query('EXISTS', 'early', 'late')).toBe(remaining)
    }
  }))

it('does not blame its own sockets for a hang', async () => {
  const hang = run((_sim, open) => open().blpop('empty', 0))
  await expect(hang).rejects.toThrow(/still waiting/)
  await expect(hang).rejects.not.toThrow(/A client of/)
})

it('blocks until a push or a virtual deadline, and delivers messages', () =>
  run(async (sim, open) => {
    const [client, other, subscriber] = [open(), open(), open()]
    const start = Date.now()
    expect(await client.blpop('list', 30)).toBe(null)
    expect(Math.round((Date.now() - start) / 1_000)).toBe(30)
    const popped = client.blpop('list', 0)
    const messages = []
    await subscriber.on('message', (_, text) => messages.push(text)).subscribe('news')
    await other.pipeline().rpush('list', 'a').publish('news', 'b').exec()
    await sim.until(() => messages.length > 0)
    expect([await popped, messages]).toEqual([['list', 'a'], ['b']])
  }))

it('lets a consumer claim the entries that have been idle for long enough in virtual time', () =>
  run(async (sim, open) => {
    const [client, blocked] = [open(), open()]
    await client.xgroup('CREATE', 's', 'g', 0, 'MKSTREAM')
    const read = blocked.xreadgroup('GROUP', 'g', 'dead', 'BLOCK', 0, 'STREAMS', 's', '>')
    await sim.sleep(seconds(1))
    await client.xadd('s', '1-1', 'job', 'a')
    await read
    await sim.sleep(seconds(20))
    await client
      .multi()
      .xadd('s', '2-1', 'job', 'b')
      .xreadgroup('GROUP', 'g', 'dead', 'STREAMS', 's', '>')
      .exec()
    await sim.sleep(seconds(10))
    const listIdle = () =>
      cache
        .query('XPENDING', 's', 'g', '-', '+', 9)
        .map(([, owner, idle, count]) => [owner, Math.round(idle / 1_000), count])
    expect(listIdle()).toEqual([
      ['dead', 30, 1],
      ['dead', 10, 1],
    ])
    expect(await client.xclaim('s', 'g', 'heir', 15_000, '2-1')).toEqual([])
    expect(await client.xautoclaim('s', 'g', 'heir', 15_000, 0)).toEqual([
      '0-0',
      [['1-1', ['job', 'a']]],
      [],
    ])
    expect(listIdle()).toEqual([
      ['heir', 0, 2],
      ['dead', 10, 1],
    ])
  }))

it('answers the probes of clients alike in every server process', async () => {
  const replies = []
  for (const [index, server] of [cache, await redis()].entries())
    await simulated({ seed: 1, corpus: false }, async (sim) => {
      sim.node('cache', server)
      const client = new Redis('redis://cache')
      const probes = ['ACL WHOAMI', 'MODULE LIST', 'FUNCTION LIST', 'COMMAND', 'COMMAND LIST']
      replies[index] = await Promise.all(probes.map((probe) => client.call(...probe.split(' '))))
    })
  expect(replies[0][0]).toBe('default')
  expect(replies[1]).toEqual(replies[0])
})

it('accepts any user and password', () =>
  run(async () => expect(await new Redis('redis://app:secret@cache').get('seeded')).toBe('é')))

it('returns every key once in a scan of several pages, while keys are deleted', async () => {
  const paged = await redis({ scanPages: true })
  const keys = Array.from({ length: 45 }, (_, index) => `key${index}`)
  await simulated({ seed: 1, corpus: false }, async (sim) => {
    sim.node('cache', paged)
    const client = new Redis('redis://cache')
    await client.mset(keys.flatMap((key) => [key, 1]))
    await client.hset('hash', 'a', 1)
    const pages = []
    for await (const page of client.scanStream({ match: 'key*' })) {
      pages.push(page)
      await client.del(page)
    }
    expect([pages.length, pages.flat().sort()]).toEqual([5, keys.toSorted()])
    expect(await client.hscan('hash', 0)).toEqual(['0', ['a', '1']])
  })
})

it('scans in pages under serviceFaults(), except in query()', async () => {
  const plan = { seed: '1', faults: [], conditions: [], operations: {} }
  for (const faults of [[serviceFaults()], []])
    await simulated({ plan, faults, corpus: false }, async (sim) => {
      sim.node('cache', cache)
      const client = new Redis('redis://cache')
      await client.mset(Array.from({ length: 40 }, (_, index) => index))
      expect((await client.scan(0))[1]).toHaveLength(faults.length > 0 ? 10 : 21)
      expect(cache.query('SCAN', 0)[1]).toHaveLength(21)
    })
})

it.for([
  ['MSETEX', 1, 'a', 1, 'PX', 1_000],
  ['EVAL', "server.call('set', 'a', 1, 'px', 1000)", 0],
  ['EVAL', "redis.call('msetex', 1, 'a', 1, 'px', 1000)", 0],
])(
  'never lets a key outlive an expiry that only newer servers can set: %s %s',
  async (words, { skip }) => {
    const error = await run(async (sim, open) => {
      await open().call(...words)
      await sim.sleep(seconds(2))
      expect(cache.query('EXISTS', 'a')).toBe(0)
    }).catch(({ message }) => message)
    skip(/unknown (\w+ )?command|nonexistent global/i.test(error), 'The server is too old.')
    if (/msetex/i.test(words.join())) expect(error).toContain('MSETEX with an expiry')
    else expect(error).not.toBeTypeOf('string')
  },
)

it('returns to its setup in a wipe', () =>
  run(async (sim, open) => {
    await open().set('seeded', 'changed')
    await sim.inject(wipe('cache', { lasts: ms(1) }))
    await sim.sleep(ms(2))
    expect(cache.query('GET', 'seeded')).toBe('é')
  }))

it.each([
  [['SPOP', 'a'], 'SPOP cannot'],
  [['CLIENT', 'LIST'], 'CLIENT LIST cannot'],
  [['EVAL', "return redis.call('randomkey')", 0], 'RANDOMKEY in a script cannot'],
])('refuses %s by name', async (words, text) => {
  await expect(run((_, open) => open().call(...words))).rejects.toThrow(text)
})

it('explains a script by its comment, its first key and the length of binary arguments', async () => {
  const body = async (_, open) => {
    const script = '--[[\n  Adds a job.\n]]\nreturn 1'
    expect(await open().eval(script, 4, 'a', 'b', 'c', 'd', Buffer.of(0, 255), 'é')).toBe(2)
  }
  await expect(run(body)).rejects.toThrow(/EVAL [\da-f]{7} "Adds a job." 4 a ... <hex 00ff> é → 1/)
})

it('tells apart scripts that begin alike by their SHA-1, however they are called', async () => {
  const scripts = ['set', 'append'].map((name) => `-- Seats\nredis.call('${name}', KEYS[1], 'x')`)
  const hashes = scripts.map((script) => hash('sha1', script))
  const { message } = await run(async (_, open) => {
    const client = open()
    for (const script of scripts) await client.eval(script, 1, 'seat')
    await client.evalsha(hashes[1].toUpperCase(), 1, 'seat')
    expect(await client.get('seat')).toBeNull()
  }).catch((error) => error)
  const [first, second] = hashes.map((each) => `${each.slice(0, 7)} "Seats" 1 seat`)
  for (const text of [`EVAL ${first}`, `EVAL ${second}`, `EVALSHA ${second}`])
    expect(message).toContain(text)
})

it('explains arguments that are empty, have spaces or end within a character', async () => {
  const body = async (_, open) => {
    const client = open()
    await client.rpush('names', '', 'a b', '{"a": 1}', Buffer.from('東京').subarray(0, 4))
    expect(await client.rpop('names')).toBe('東京')
  }
  await expect(run(body)).rejects.toThrow(
    /RPUSH names "" "a b" \{"a": 1\} 東\ufffd → 4.*RPOP names → "東\ufffd"/s,
  )
})

it('attributes a queued command to its own line, not to the one that created its client', async () => {
  const body = async (_, open) => {
    const client = open()
    await client.get('queued')
    expect(await client.get('direct')).toBe('1')
  }
  const { message } = await run(body).catch((error) => error)
  const getLine = (key) =>
    Number(new RegExp(`GET ${key} → null \\(redis\\.test\\.ts:(\\d+)\\)`).exec(message)[1])
  expect(getLine('queued')).toBe(getLine('direct') - 1)
})

it('refuses a write in query()', async () => {
  await expect(run(() => cache.query('DEL', 'seeded'))).rejects.toThrow('read-only')
})

it('gives the replies of a plain server', async () => {
  const commands = `set a 1 ex 100; ttl a; set a 2 keepttl get; ttl a; persist a; ttl a; pttl none
    set a 3 nx px 100000; set b 1 xx ex 5; set a 1 ex 0; set a 1 ex x; set a 1 ex 1.5; set a 1 ex 5 px 5
    setex b 100 v; setex b -1 v; psetex c 100000 v; ttl c; getex c ex 200; ttl c; getex c persist; ttl c
    expire b 50 gt; expire b 500 gt; ttl b; expire b x; expire b -1; exists b; expireat c 1; get c
    set d 1; expireat d 4000000000; expiretime d; pexpiretime d; copy d e; expiretime e; expire none 5
    sadd s 1 2 3; smembers s; sscan s 0; sinter s s; smembers d; keys [s]; scan 0 match s; ttl
    hset h b 1 a 2; hgetall h; hscan h 0; zadd z 1 b 1 a; zscan z 0; zrange z 0 -1 withscores
    xadd x 5-1 f *; xadd x maxlen ~ 9 6-1 f *; xadd x 1-1 f v; xrange x - +; xread block 1 streams x 5-1
    xadd x 7-1 f v; xgroup create x g 0; xreadgroup group g a streams x >; xpending x g; xinfo groups x
    xclaim x g b 900000 5-1; xclaim x g b 0 5-1 idle 1000000 justid; xclaim x g c 900000 5-1 6-1
    xdel x 6-1; xautoclaim x g d 0 0 count 2; xautoclaim x g d 0 7-1 justid; xautoclaim x g d 900000 0
    xpending x g idle 900000 - + 9; xpending x no - + 9; xclaim x no a 0 5-1; xautoclaim x g d 0 0 count 0
    xpending x g; config get maxmemory-policy
    rpush l a b; blpop l 1; blmove l m left left 1; blpop l 0.01; blpop l -1; incr h; nonsense
    multi; set t 1 ex 100; ttl t; blpop l 1; exec; evalsha 00 0`
    .split(/[;\n] */)
    .map((command) => command.split(' '))
  const script =
    "#!lua\nreturn {redis.call('ttl', KEYS[1]), #ARGV, ARGV[1], redis.pcall('incr', 'h').err}"
  commands.push(['eval', script, 1, 't', 'x'])
  async function play(client) {
    const replies = []
    for (const words of commands)
      replies.push([
        words.join(' '),
        await client.call(...words).catch(({ message }) => message.split(' ')[0]),
      ])
    client.disconnect()
    return replies
  }
  const plain = await startPlainRedis()
  const expected = await play(new Redis(plain.path)).finally(plain.stop)
  await run(async (_, open) => expect(await play(open())).toEqual(expected))
})
