import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { text } from 'node:stream/consumers'
import { at, crash, defineProgram, isolate, ms, scenario, seconds, simulate } from 'lightcone'
import { httpCall } from 'lightcone/host'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { runOnce } from '../../inline/run-once.ts'
import { inlineProgram, runAndGetOutput } from '../../programs/inline-programs.ts'

const shared = { network: { sharedLocalhost: true } }
const hosts = ['localhost', '127.0.0.1', '::1', '0.0.0.0']
const formatUrl = (host: string) => `http://${host === '::1' ? '[::1]' : host}:3001`

const createScenario = (nodes, parts = {}) =>
  scenario({ title: 'One laptop', nodes, until: seconds(3), ...parts })

const listNotes = ({ diagnostics = [] }) =>
  diagnostics.filter(({ code }) => code === 'unshared-localhost').map(({ message }) => message)

const httpServer = `http.createServer(({ socket }, response) => response.end(socket.remoteAddress))
  .on('upgrade', ({ headers }, socket) => {
    const accept = require('crypto').createHash('sha1')
      .update(headers['sec-websocket-key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11').digest('base64')
    socket.write(['HTTP/1.1 101 OK', 'Upgrade: websocket', 'Connection: Upgrade',
      'Sec-WebSocket-Accept: ' + accept, '', ''].join('\\r\\n'))
  }).listen(3001, '127.0.0.1');`

const udpServer = `const udp = require('dgram').createSocket('udp4').bind(3001, '127.0.0.1')
  udp.on('message', (_, { port, address }) => udp.send(address, port, address))
  require('dgram').createSocket('udp4').bind(0);`

const udpClient = `const udp = require('dgram').createSocket('udp4').on('message', reached);`

describe.each([
  ['net', `net.connect(3001, host, reached).on('error', ignore)`],
  ['http', `http.get(url, reached).on('error', ignore)`],
  ['fetch', 'fetch(url).then(reached, ignore)'],
  ['WebSocket', `new WebSocket(url.replace('http', 'ws')).onopen = reached`],
  ['UDP', `${udpClient} udp.send('a', 3001, host)`],
  ['connected UDP', `${udpClient} udp.connect(3001, host, () => udp.send('a'))`],
])('a program that calls localhost with %s as it starts', (_, call) => {
  const createNodes = () => ({
    n1: inlineProgram(`const ignore = () => {}
      for (const [host, url] of ${JSON.stringify(hosts.map((host) => [host, formatUrl(host)]))}) {
        const reached = () => log(host);
        ${call}
      }`),
    n2: inlineProgram(httpServer + udpServer),
  })

  it('reaches the node with that port, unless a partition separates them', () => {
    const nodes = createNodes()
    const connected = createScenario(nodes, shared)
    expect(runAndGetOutput(connected).sort()).toEqual(hosts.toSorted())
    expect(listNotes(simulate(connected, { seed: 1 }))).toEqual([])
    const faults = [at(0, isolate('n2'))]
    expect(runAndGetOutput(createScenario(nodes, { ...shared, faults }))).toEqual([])
  })

  it('gets a note without the option, whichever node starts first', () => {
    const { n1, n2 } = createNodes()
    for (const separate of [createScenario({ n1, n2 }), createScenario({ n2, n1 })]) {
      expect(runAndGetOutput(separate)).toEqual([])
      expect(listNotes(simulate(separate, { seed: 1 }))).toEqual([
        expect.stringMatching(/^n1 .* 3001 .* n2 .*sharedLocalhost: true/),
      ])
    }
  })
})

const serve = (name: string, port = 3001) =>
  net.createServer((socket) => socket.on('error', () => {}).end(name)).listen(port, 'localhost')
const declareServer = (sim: Sim, name: string) => sim.node(name, () => serve(name))
const call = (port = 3001, host = 'localhost') =>
  text(net.connect(port, host)).catch(({ code }) => code)

describe('on a shared localhost', () => {
  it('the body and inline nodes reach a program, which sees a local caller', {
    tags: 'slow',
  }, () => {
    const server = inlineProgram(httpServer)
    return runOnce(async (sim) => {
      const client = sim.node('client', () => ({}))
      sim.node('server', server)
      for (const host of hosts) {
        const get = async () => (await fetch(formatUrl(host))).text()
        expect([await get(), await client.run(get)]).toEqual(['127.0.0.1', '127.0.0.1'])
      }
    }, shared)
  })

  it('a client calls a server on loopback by name, and follows its redirect', () =>
    runOnce(async (sim) => {
      const location = formatUrl('localhost')
      sim.node('leader', () => http.createServer((_, reply) => reply.end('led')).listen(3001))
      sim.node('follower', () =>
        http
          .createServer((_, reply) => reply.writeHead(307, { location }).end())
          .listen(3002, '::1'),
      )
      expect(await (await fetch('http://follower:3002')).text()).toBe('led')
    }, shared))

  it('httpCall reaches a program, and sends nothing to a free port', () => {
    const results = []
    const client = defineProgram('client', {
      initial: () => ({}),
      *run(_state, ctx) {
        for (const url of [...hosts.map(formatUrl), 'http://localhost:9'])
          results.push(yield* httpCall(ctx, url, { timeout: ms(100) }))
      },
    })
    simulate(createScenario({ client: client(), n1: inlineProgram(httpServer) }, shared), {
      seed: 1,
    })
    expect(results).toMatchObject([...hosts.map(() => ({ status: 200 })), 'unsent'])
  })

  it('a port is refused before it is bound and while its node is down', async () => {
    const [run] = await runOnce(async (sim) => {
      sim.node('n1', () => setTimeout(() => serve('n1'), 100))
      expect(await call()).toBe('ECONNREFUSED')
      await sim.sleep(ms(100))
      expect(await call()).toBe('n1')
      await sim.inject(crash('n1', { lasts: ms(100) }))
      expect(await call()).toBe('ECONNREFUSED')
      await sim.sleep(ms(300))
      expect(await call()).toBe('n1')
      await sim.inject(isolate('n1'))
      await sim.inject(crash('n1'))
      expect(await call()).toBe('ETIMEDOUT')
    }, shared)
    expect(listNotes(run)).toEqual([])
  })

  it.each(['crashed', 'closed it', 'exited'])(
    'a node takes over the port of one that has %s',
    (end) => {
      const first = inlineProgram(`const server = net.createServer().listen(3001)
      setInterval(() => {}, 1000)
      ${{ 'closed it': 'server.close()', exited: 'process.exit()' }[end] ?? ''}`)
      return runOnce(async (sim) => {
        sim.node('n1', first)
        const second = sim.node('n2', () => ({}))
        await sim.sleep(ms(1))
        if (end === 'crashed') await sim.inject(crash('n1'))
        await second.run(() => serve('n2').listening)
        expect(await call()).toBe('n2')
      }, shared)
    },
  )

  it('a port that two nodes bind stays private to each, also after a crash', async () => {
    const [run] = await runOnce(async (sim) => {
      const servers = [declareServer(sim, 'n1'), declareServer(sim, 'n2')]
      expect(await Promise.all(servers.map((server) => server.run(() => call())))).toEqual([
        'n1',
        'n2',
      ])
      await sim.inject(crash('n1'))
      expect([await call(), await call(3001, 'n2')]).toEqual(['ECONNREFUSED', 'n2'])
    }, shared)
    expect(listNotes(run)).toEqual([expect.stringContaining('n2:3001')])
  })

  it('a socket that is destroyed while it waits for the port never connects', () =>
    runOnce(async (sim) => {
      const accepted = []
      sim.node('n1', () => net.createServer((socket) => accepted.push(socket)).listen(3001))
      net.connect(3001).destroy()
      await sim.sleep(ms(100))
      expect(accepted).toHaveLength(0)
    }, shared))

  it('a real server is out of reach', async ({ onTestFinished }) => {
    const real = serve('real', 0)
    onTestFinished(() => {
      real.close()
    })
    await once(real, 'listening')
    const { port } = real.address() as net.AddressInfo
    await runOnce(async () => expect(await call(port)).toBe('ECONNREFUSED'), shared)
  })
})

describe('without a shared localhost', () => {
  const expectResult = (expected: string, port?: number) => async (sim: Sim) => {
    declareServer(sim, 'n1')
    expect(await call(port)).toBe(expected)
  }

  it("a pass has the note, which diagnostics: 'error' leaves a note", async () => {
    const [run] = await runOnce(expectResult('ECONNREFUSED'), { diagnostics: 'error' })
    expect(listNotes(run)).toHaveLength(1)
  })

  it('the error of a failure has the note', () =>
    expect(runOnce(expectResult('n1'))).rejects.toThrow('[unshared-localhost:TCP]'))

  it('a port that no other node binds gets no note', async () => {
    const [run] = await runOnce(async (sim) => {
      await expectResult('ECONNREFUSED', 3002)(sim)
      serve('test', 3002)
    })
    expect(listNotes(run)).toEqual([])
  })
})
