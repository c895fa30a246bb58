import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import http from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { isDeepStrictEqual, promisify } from 'node:util'
import grpc from '@grpc/grpc-js'
import { heal, kill, ms, partition, restart, seconds, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import {
  allowRealServers,
  checkConformance,
  type Sim,
  type SimulatedOptions,
  simulated,
} from 'lightcone/inline'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createServer, runProbes, withClient } from './grpc/connect-probes.mjs'
import expected from './grpc/expected.json' with { type: 'json' }
import { type ProbeResults, runOnNode } from './grpc/real-cluster.ts'
import service from './grpc/service.cjs'

allowRealServers()

const Client = grpc.makeGenericClientConstructor(service, 'Probe')
const once = { seed: 1, corpus: false } as const

function connect(host: string, options = {}, credentials = grpc.credentials.createInsecure()) {
  return new Client(`${host}:50051`, credentials, { 'grpc.enable_http_proxy': 0, ...options })
}

function serve(
  handlers: grpc.UntypedServiceImplementation,
  credentials = grpc.ServerCredentials.createInsecure(),
) {
  const server = new grpc.Server()
  server.addService(service, handlers)
  server.bindAsync('0.0.0.0:50051', credentials, () => {})
  return server
}

const echo = () => serve({ unary: ({ request }, done) => done(null, request) })

/** Resolves with `null` if the call fails. */
const tryCall = (client, request: object, metadata = new grpc.Metadata()) =>
  new Promise<Record<string, unknown> | null>((resolve) =>
    client.unary(request, metadata, { deadline: Date.now() + 1_000 }, (error, reply) =>
      resolve(error ? null : reply),
    ),
  )

async function retry(sim: Sim, client, request: object) {
  for (;;) {
    const reply = await tryCall(client, request)
    if (reply !== null) return reply
    await sim.sleep(ms(500))
  }
}

/** Returns the report of a test that fails, on one line. */
const getReport = (options: SimulatedOptions, body: (sim: Sim) => unknown) =>
  simulated({ corpus: false, ...options }, body).then(
    () => 'passed',
    ({ message }) => message.replace(/\s+/g, ' '),
  )

describe('the probes of grpc-js give the recorded results', () => {
  it('in real processes', async () => {
    const results: ProbeResults = {}
    // The probes sleep, and so can go wrong on a busy machine.
    for (let attempt = 0; attempt < 4; attempt++) {
      const open = Object.keys(expected).filter(
        (name) => !isDeepStrictEqual(results[name], expected[name]),
      )
      if (open.length > 0) Object.assign(results, await runOnNode(`^(${open.join('|')})$`))
    }
    expect(results).toEqual(expected)
  })

  it('in programs', async () => {
    const env = {
      PORT: '5000',
      BIND: '0.0.0.0',
      HOST: 'server',
      CUTTABLE: '0',
      CONTROL: 'http://test:80',
    }
    const [server, client] = ['server', 'client'].map((name) =>
      program(`./grpc/${name}.cjs`, { env }),
    )
    const faults = {
      '/kill': kill('server'),
      '/restart': restart('server'),
      '/cut': partition([['client'], ['server']]),
      '/heal': heal(),
    }
    const network = { connections: { realistic: true } }
    await simulated({ seeds: 3, corpus: false, until: seconds(600), network }, async (sim) => {
      sim.node('server', server!)
      sim.node('client', client!)
      const results = await new Promise<string>((resolve) =>
        http
          .createServer(async (request, response) => {
            const body = await text(request)
            if (request.url === '/results') resolve(body)
            else await sim.inject(faults[request.url!])
            response.end()
          })
          .listen(80),
      )
      expect(JSON.parse(results)).toEqual(expected)
    })
  })
})

it('the probes of Connect give the same in Node.js, in a program and inline', async () => {
  const real = await runProbes()
  expect(real['gRPC: an error']).toEqual([[5, 'nö way']])
  const probes = program('./grpc/connect-program.mjs')
  await simulated(once, async (sim) => {
    sim.node('probes', probes)
    expect(await (await fetch('http://probes')).json()).toEqual(real)
    expect(await runProbes()).toEqual(real)
  })
})

describe('a retry', () => {
  const faults = [serviceFaults({ kinds: ['drop', 'delay'] })]
  const sellTicket =
    (isIdempotent: boolean, options = {}) =>
    async (sim: Sim) => {
      const tickets: string[] = []
      sim.node('office', () =>
        serve({
          unary({ request: { id } }, done) {
            if (!isIdempotent || !tickets.includes(id)) tickets.push(id)
            done(null, {})
          },
        }),
      )
      await retry(sim, connect('office', options), { id: 'a' })
      await sim.endFaults()
      expect(tickets).toEqual(['a'])
    }

  it('that counts twice is found, shrunk, saved and replayed, and its fix passes', async () => {
    const corpus = mkdtempSync(join(tmpdir(), 'lightcone-'))
    onTestFinished(() => rmSync(corpus, { recursive: true }))
    const options = { title: 'tickets', faults, seeds: 3, corpus }
    const report = await getReport(options, sellTicket(false))
    expect(report).toContain('probe.Probe/Unary {id: "a"} → OK {}, but test never gets the reply')
    expect(report).toContain(
      'fault#1: drop the reply to `probe.Probe/Unary` #1 from test to office',
    )
    expect(report).not.toMatch(/fault#2|settings|window|the end of a stream|grpc-js/)
    const [file] = readdirSync(corpus, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.json'),
    )
    expect(readFileSync(join(corpus, file!), 'utf8')).toContain('"probe.Probe/Unary"')
    expect(await getReport(options, sellTicket(false))).toMatch(/saved failure/i)
    await simulated(options, sellTicket(true))
  })

  it('has the same run on every version of Node.js, with either pool', async () => {
    for (const options of [{}, { 'grpc.use_local_subchannel_pool': 1 }]) {
      const [run] = await simulated({ ...once, faults }, sellTicket(true, options))
      expect(run!.hash).toBe('0012a4969812cb52')
    }
  })

  it("of the package's own policy is tried too", async () => {
    const retryPolicy = {
      maxAttempts: 2,
      initialBackoff: '0.1s',
      maxBackoff: '1s',
      backoffMultiplier: 2,
      retryableStatusCodes: [14],
    }
    const config = JSON.stringify({ methodConfig: [{ name: [{}], retryPolicy }] })
    const report = await getReport({ faults, seeds: 1 }, async (sim) => {
      let count = 0
      sim.node('office', () => serve({ unary: (_, done) => done(null, { count: ++count }) }))
      await tryCall(connect('office', { 'grpc.service_config': config }), {})
      expect(count).toBeLessThan(2)
    })
    expect(report).toContain('drop the reply to `probe.Probe/Unary` #1')
  })
})

it('a crash right after a reply finds an entry that was acknowledged without a sync', async () => {
  const check = (env: Record<string, string>) => {
    const ledger = program('./grpc/ledger.cjs', { env })
    return getReport({ seeds: 1, faults: [serviceFaults({ kinds: ['crash'] })] }, async (sim) => {
      sim.node('ledger', ledger)
      const client = connect('ledger')
      await retry(sim, client, { entry: 'a' })
      expect((await retry(sim, client, {})).entries).toContain('a')
    })
  }
  expect(await check({ SKIPS_SYNC: '1' })).toContain(
    'probe.Probe/Unary {entry: "a"} → OK {entries: "a"}',
  )
  expect(await check({})).toBe('passed')
})

it('a reply is lost if its process exits in the next iteration of the event loop', () => {
  const ledger = program('./grpc/ledger.cjs', { env: { EXITS: '1' } })
  return simulated({ ...once, diagnostics: 'off' }, async (sim) => {
    sim.node('ledger', ledger)
    const client = connect('ledger')
    expect(await tryCall(client, {})).toEqual({ entries: '' })
    expect(await tryCall(client, { entry: 'a' })).toBeNull()
  })
})

describe('a report', () => {
  const fail = (body: (sim: Sim) => Promise<unknown>) =>
    getReport({ seed: 1, network: { connections: { realistic: true } } }, async (sim) => {
      await body(sim)
      throw new Error('the end')
    }).then((report) => report.split(/Inputs of this run|Found with/)[0])

  it('matches replies that overtake each other to their calls', async () => {
    const report = await fail((sim) => {
      sim.node('api', () =>
        serve({
          unary: ({ request: { wait } }, done) =>
            setTimeout(
              () => (wait > 10 ? done(null, { wait }) : done({ code: 5, details: 'nö' })),
              wait,
            ),
        }),
      )
      const client = connect('api')
      return Promise.all([20, 10].map((wait) => tryCall(client, { wait })))
    })
    expect(report).toContain('probe.Probe/Unary {wait: 20} → OK {wait: 20}')
    expect(report).toContain('probe.Probe/Unary {wait: 10} → NOT_FOUND "nö"')
  })

  it('has a step for each message of a stream, and none for pings or its successful end', async () => {
    const report = await fail(async (sim) => {
      sim.node('api', () =>
        serve({
          down(call) {
            for (const n of [1, 2]) setTimeout(() => call.write({ n }), 300 * n)
            setTimeout(() => call.end(), 900)
          },
        }),
      )
      await connect('api', { 'grpc.keepalive_time_ms': 200 }).down({}).toArray()
      await sim.sleep(ms(10))
    })
    expect(report).toContain('probe.Probe/Down {} → {n: 1}')
    expect(report).toContain('api sends test: {n: 2} on probe.Probe/Down')
    expect(report).not.toMatch(/ping|pong|settings|the status/)
  })

  it.each([
    'test calls api: ping (still held back',
    'api sends test: the status OK on probe.Probe/Down (still held back',
  ])('shows what a fault has hit: %s', async (step) => {
    const report = await fail(async (sim) => {
      sim.node('api', () =>
        serve({
          down(call) {
            call.write({})
            setTimeout(() => call.end(), 150)
          },
        }),
      )
      connect('api', { 'grpc.keepalive_time_ms': 200 }).down({}).resume()
      await sim.sleep(ms(100))
      await sim.inject(partition([['test'], ['api']]))
      await sim.sleep(ms(300))
    })
    expect(report).toContain(step)
  })

  it('shows the end of a stream if it has an effect', async () => {
    const report = await fail((sim) => {
      sim.node('api', () => {
        const state = { ended: 0 }
        serve({
          up: (call, done) => call.resume().on('end', () => done(null, { n: ++state.ended })),
        })
        return state
      })
      return new Promise((resolve) => {
        const call = connect('api').up(resolve)
        setTimeout(() => call.end(), 100)
      })
    })
    expect(report).toMatch(/test sends api: the end of a stream on probe.Probe\/Up.*ended: 0 → 1/)
  })

  it('shows the effect of a delayed request with it, and not with its cancellation', async () => {
    const report = await fail(async (sim) => {
      sim.node('api', () => {
        const state = { count: 0 }
        serve({ unary: (_, done) => done(null, { n: ++state.count }) })
        return state
      })
      const client = connect('api')
      await tryCall(client, {})
      await sim.inject(partition([['test'], ['api']], { lasts: ms(1_100) }))
      await tryCall(client, {}).then(() => tryCall(client, { isLast: true }))
      await sim.sleep(seconds(5))
    })
    expect(report).toContain('RST_STREAM CANCEL on probe.Probe/Unary {}')
    expect(report).toMatch(/\{isLast: true\}[^!]*count: 2 → 3/)
    expect(report).not.toContain('grpc-js')
  })

  it('has one step for a unary call that exceeds the window', async () => {
    const report = await fail((sim) => {
      sim.node('api', echo)
      return tryCall(connect('api'), { text: 'x'.repeat(200_000) })
    })
    expect(report).toContain('1. ')
    expect(report).not.toContain(' 2. ')
  })

  it('leaves out the fields of a server and a client that a node returns', async () => {
    const report = await fail((sim) => {
      sim.node('api', () => ({ server: echo() }))
      return sim
        .node('caller', () => ({ client: connect('api') }))
        .run(({ client }) => tryCall(client, {}))
    })
    expect(report).toContain('caller calls api: probe.Probe/Unary')
    expect(report).not.toMatch(/channel|Tracker/i)
  })

  it('hides a credential in the metadata, wherever it appears', async () => {
    const metadata = new grpc.Metadata()
    metadata.set('authorization', 'Bearer s3cr3t-0f-th3-t3st')
    const report = await fail((sim) => {
      sim.node('api', echo)
      return tryCall(connect('api'), { copy: 's3cr3t-0f-th3-t3st' }, metadata)
    })
    expect(report).toContain('<secret')
    expect(report).not.toContain('s3cr3t')
  })

  it.each(['Connect', 'gRPC', 'gRPC-Web'])(
    'has one step for a call of Connect in %s',
    async (protocol) => {
      const report = await fail((sim) => {
        sim.node('api', () => createServer().listen(80))
        return withClient(protocol, 'api', 80, (client) => client.unary({ text: 'a' }))
      })
      expect(report).toMatch(
        /test calls api: probe.Notes\/Unary \{1: "a"\} → (OK |200 )?\{1: "a"\}/,
      )
      expect(report).not.toContain('api sends test')
    },
  )
})

describe('the module state of grpc-js', () => {
  const callEcho = (sim: Sim) => {
    sim.node('api', echo)
    return tryCall(connect('api'), { n: 1 }).then((reply) => expect(reply).toEqual({ n: 1 }))
  }

  it.each<[string, (sim: Sim) => unknown]>([
    ['connected', (sim) => sim.node('api', echo)],
    ['waiting to retry', (sim) => sim.node('api', () => {})],
    ['connecting', (sim) => sim.node('api', echo) && sim.inject(partition([['test'], ['api']]))],
  ])('does not pass on a connection that a test has left %s', async (_, prepare) => {
    await simulated({ ...once, diagnostics: 'off' }, async (sim) => {
      await prepare(sim)
      await tryCall(connect('api'), {})
    })
    await simulated(once, callEcho)
  })

  it('keeps no client of a run in its list for Channelz', async () => {
    await simulated(once, callEcho)
    const request = { start_channel_id: '0', max_results: '100' }
    const { GetTopChannels } = grpc.getChannelzHandlers()
    const reply = await promisify(GetTopChannels)({ request } as never)
    expect(reply!.channel).toEqual([])
  })

  it('does not join the clients of two nodes', () =>
    simulated(once, async (sim) => {
      const other = sim.node('other', () => connect('api'))
      await callEcho(sim)
      expect(await other.run((client) => tryCall(client, {}))).toEqual({})
    }))

  it('a client of an earlier run is refused, and later tests pass', async () => {
    let client: grpc.Client | undefined
    const report = await getReport({ seeds: 2 }, (sim) => {
      sim.node('api', echo)
      return sim.sleep(1).then(() => tryCall((client ??= connect('api')), {}))
    })
    expect(report).toMatch(/an earlier run.*grpc\.use_local_subchannel_pool/)
    await simulated(once, callEcho)
  })
})

it.each([
  ['passes a store', false],
  ['finds the stale read of a store', true],
])('the key-value suite %s whose servers and adapter use gRPC', async (_, cachesReads) => {
  const call = async (host: string, request: object) => {
    const client = connect(host)
    const reply = await tryCall(client, request)
    client.close()
    if (reply === null) throw new Error('The call has failed.')
    return reply.value
  }
  const result = checkConformance(
    'key-value',
    {
      server() {
        const values = new Map<string, string>()
        serve({
          unary({ request: { key, value } }, done) {
            if (value !== undefined) values.set(key, value)
            done(null, { value: values.get(key) })
          },
        })
      },
      start: () => new Map<string, unknown>(),
      put: (_, key, value) => call('server', { key, value }),
      async get(cache, key) {
        if (!cachesReads || !cache.get(key)) cache.set(key, await call('server', { key }))
        return cache.get(key)
      },
    },
    { timeout: ms(100), seeds: 3, corpus: false },
  )
  if (cachesReads) await expect(result).rejects.toThrow(/linearizability.*probe.Probe\/Unary/s)
  else await result
})

describe('TLS', () => {
  const advice = /ServerCredentials\.createInsecure\(\)/

  it('of a server is refused in a program that starts', async () => {
    const ledger = program('./grpc/ledger.cjs', { env: { USES_TLS: '1' } })
    const body = (sim: Sim) => sim.node('ledger', ledger) && sim.sleep(ms(10))
    await expect(simulated(once, body)).rejects.toThrow(advice)
  })

  it('of a server is refused inline', async () => {
    const credentials = grpc.ServerCredentials.createSsl(null, [])
    const start = () => serve({}, credentials)
    const body = (sim: Sim) => sim.node('api', start) && sim.sleep(ms(10))
    await expect(simulated(once, body)).rejects.toThrow(advice)
  })

  it('of a client reaches a server without it', () => {
    const credentials = grpc.credentials.createSsl()
    return simulated(once, async (sim) => {
      sim.node('api', echo)
      expect(await tryCall(connect('api', {}, credentials), {})).toEqual({})
    })
  })
})
