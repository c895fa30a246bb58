import { AsyncLocalStorage } from 'node:async_hooks'
import dgram from 'node:dgram'
import dns from 'node:dns/promises'
import { once } from 'node:events'
import net from 'node:net'
import { buffer, text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import tls from 'node:tls'
import { crash, delayMessages, isolate, minutes, ms, percent } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { flowProbes } from '../../programs/sockets/flow-probes.mjs'
import { runOnce } from '../run-once.ts'
import { expectSameAsNode } from '../same-as-node.ts'

const declareEcho = (sim: Sim) =>
  sim.node('echo', () => net.createServer((far) => far.on('error', () => {}).pipe(far)).listen(7))

const getErrorCode = async (socket: net.Socket) => (await once(socket, 'error'))[0].code

it('a socket reaches the node of its host name', { tags: 'slow' }, () =>
  runOnce(async (sim) => {
    declareEcho(sim)
    const socket = net.connect(7, 'echo').end('é')
    await once(socket, 'connect')
    expect(socket.remoteAddress).toBe((await dns.lookup('echo')).address)
    expect(await text(socket)).toBe('é')
  }),
)

describe('a socket', { tags: 'slow' }, () => {
  it('that reads late or slowly behaves as in Node.js', async () => {
    await expectSameAsNode(flowProbes, 'test/real-code/programs/sockets/flow.node.mjs')
  })

  it('delivers all bytes in order despite loss', () =>
    runOnce(
      async (sim) => {
        declareEcho(sim)
        const sent = Buffer.from(Array.from({ length: 600_000 }, (_, index) => index % 251))
        expect(sent.equals(await buffer(net.connect(7, 'echo').end(sent)))).toBe(true)
      },
      { network: { loss: percent(10), connections: { timeout: minutes(1) } } },
    ))

  it.each([false, true])('that is idle notices an outage only with socketKeepAlive: %s', (isOn) =>
    runOnce(
      async (sim) => {
        declareEcho(sim)
        const socket = net.connect(7, 'echo').on('error', () => {})
        await once(socket, 'connect')
        await sim.inject(isolate('echo'))
        await sim.sleep(ms(5_000))
        expect(socket.destroyed).toBe(isOn)
      },
      { network: { connections: { socketKeepAlive: isOn } } },
    ),
  )

  it('waits for a peer that does not read', () =>
    runOnce(async (sim) => {
      const readLate = (far: net.Socket) => setTimeout(() => far.resume(), 1_000)
      sim.node('slow', () => net.createServer(readLate).listen(7))
      const start = Date.now()
      await new Promise((resolve) => net.connect(7, 'slow').write(Buffer.alloc(1e6), resolve))
      expect(Date.now() - start).toBeGreaterThan(1_000)
    }))

  it('fails as it does in programs', () =>
    runOnce(async (sim) => {
      declareEcho(sim)
      expect(await getErrorCode(net.connect(7, 'nobody.invalid'))).toBe('ENOTFOUND')
      expect(await getErrorCode(net.connect(7, '192.0.2.1'))).toBe('EHOSTUNREACH')
      expect(await getErrorCode(net.connect(8, 'echo'))).toBe('ECONNREFUSED')
      const socket = net.connect({
        port: 7,
        host: 'echo',
        keepAlive: true,
        keepAliveInitialDelay: 1e3,
      })
      await once(socket, 'connect')
      await sim.inject(crash('echo', { lasts: ms(1) }))
      expect(await getErrorCode(socket)).toBe('ECONNRESET')
      await sim.inject(isolate('echo'))
      expect(await getErrorCode(socket.connect(7, 'echo'))).toBe('ETIMEDOUT')
    }))

  it('has a virtual idle timeout, and keeps its async context', () =>
    runOnce(async (sim) => {
      declareEcho(sim)
      const storage = new AsyncLocalStorage()
      const socket = storage.run(1, () => net.connect({ port: 7, host: 'echo', timeout: 5_000 }))
      expect(await new Promise((ok) => socket.on('connect', () => ok(storage.getStore())))).toBe(1)
      storage.disable()
      const start = Date.now()
      await once(socket, 'timeout')
      expect(Date.now() - start).toBe(5_000)
    }))

  it('reaches its own node on localhost, and keeps its server from closing', () =>
    runOnce(async () => {
      const server = net.createServer((far) => far.resume()).listen(0, 'localhost')
      const socket = net.connect((server.address() as net.AddressInfo).port)
      await once(server, 'connection')
      const closed = once(server.close(), 'close').then(() => socket.writableEnded)
      await delay(10)
      socket.end()
      expect(await closed).toBe(true)
    }))

  it('may claim to use TLS', () =>
    runOnce(async (sim) => {
      sim.node('secure', () => tls.createServer((far) => far.end(`${far.encrypted}`)).listen(7))
      const socket = tls.connect(7, 'secure', { servername: 'secure' })
      await once(socket, 'secureConnect')
      expect(await text(socket)).toBe('true')
    }))

  it('is refused to other nodes', async () => {
    const test = runOnce(async (sim) => {
      declareEcho(sim)
      const client = sim.node('client', () => net.connect(7, 'echo'))
      await sim.sleep(ms(100))
      client.value!.write('a')
    })
    await expect(test).rejects.toThrow(/'test' used a socket of 'client'/)
  })

  it('is not used for DNS queries or datagrams, which are refused', async () => {
    const [server, resolver] = [dgram.createSocket('udp4'), new dns.Resolver()]
    await once(server.bind(0, '127.0.0.1'), 'listening')
    const { port } = server.address()
    resolver.setServers([`127.0.0.1:${port}`])
    await expect(runOnce(() => resolver.resolve4('a.invalid'))).rejects.toThrow(/dns.resolve4/)
    await expect(runOnce(() => server.send('a', port, '127.0.0.1'))).rejects.toThrow(/Socket.send/)
    server.send('first', port, '127.0.0.1')
    expect(`${(await once(server, 'message'))[0]}`).toBe('first')
    server.close()
  })

  it('is refused if it is real', async () => {
    const server = net.createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const socket = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1')
    const [[far]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')])
    await expect(runOnce(() => socket.write('a'))).rejects.toThrow(/socket from outside the run/)
    socket.destroy()
    server.close()
    expect(await text(far)).toBe('')
  })
})

it.each([
  ['has healed before', ms(100), 'on time'],
  ['heals later', ms(600), 'later'],
  ['outlasts the connection', ms(5_000), null],
])(
  'delayed data meets a partition only when it arrives: one that %s',
  { tags: 'slow' },
  (_, lasts, arrival) =>
    runOnce(async (sim) => {
      declareEcho(sim)
      const startedAt = performance.now()
      let arrivedAt: number | null = null
      const client = sim.node('client', () =>
        net
          .connect(7, 'echo')
          .on('error', () => {})
          .on('data', () => {
            arrivedAt = performance.now()
          }),
      )
      await sim.sleep(ms(100))
      await sim.inject(delayMessages({ from: ['echo'], by: ms(300), lasts: ms(50) }))
      await client.run((socket) => socket.write('x'))
      await sim.sleep(ms(50))
      await sim.inject(isolate('echo', { lasts }))
      await sim.sleep(ms(6_000))
      expect(arrivedAt && (arrivedAt - startedAt < 450 ? 'on time' : 'later')).toBe(arrival)
    }),
)
