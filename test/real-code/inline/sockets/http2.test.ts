import dns from 'node:dns'
import { once } from 'node:events'
import http2 from 'node:http2'
import https from 'node:https'
import { text } from 'node:stream/consumers'
import { ms, partition, serviceFaults } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { edgeProbes, probes } from '../../programs/http2/probes.mjs'
import { inlineProgram } from '../../programs/inline-programs.ts'
import { catchFailure, runOnce } from '../run-once.ts'
import { expectSameAsNode } from '../same-as-node.ts'

const serveEcho = (port = 80) =>
  http2
    .createServer()
    .on('stream', (stream) => stream.on('error', () => {}).pipe(stream))
    .listen(port)

const post = (session: http2.ClientHttp2Session, body: string) =>
  text(session.request({ ':method': 'POST', ':path': '/orders/17' }).end(body))

it('the probes log the same in an inline node as in Node.js', { tags: 'slow' }, async () => {
  const run = await expectSameAsNode(probes, 'test/real-code/programs/http2/http2.node.mjs')
  // The streams of Node.js differ between its versions, but the run must not.
  expect(run.hash).toBe('32e41aaa91d260c1')
})

it('limits and invalid input have the same effects as in Node.js', { tags: 'slow' }, async () => {
  await expectSameAsNode(edgeProbes, 'test/real-code/programs/http2/edges.node.mjs')
})

it('a client with TLS reaches a plain server, also on port 80', () =>
  runOnce(async (sim) => {
    sim.node('api', () => serveEcho())
    const session = http2.connect('https://api')
    expect(await post(session, 'a')).toBe('a')
    expect([session.encrypted, session.alpnProtocol]).toEqual([true, 'h2'])
  }))

it('a program reassembles frames that its socket splits', { tags: 'slow' }, () => {
  const code = `require('http2').createServer((request, response) => request.pipe(response)).listen(80)`
  const api = inlineProgram(code, { fragmentation: 1 })
  return simulated({ seeds: 5, corpus: false }, async (sim) => {
    sim.node('api', api)
    const session = http2.connect('http://api')
    const bodies = ['a'.repeat(100_000), 'b', 'c'.repeat(70_000)]
    expect(await Promise.all(bodies.map((body) => post(session, body)))).toEqual(bodies)
  })
})

it('no name has a TXT record, and a resolver keeps its settings', () =>
  runOnce(async () => {
    await expect(dns.promises.resolveTxt('test')).rejects.toMatchObject({ code: 'ENOTFOUND' })
    const resolver = new dns.promises.Resolver()
    resolver.setLocalAddress('127.0.0.1')
    resolver.setServers(['127.0.0.1:5399'])
    expect(resolver.getServers()).toEqual(['127.0.0.1:5399'])
  }))

describe('a report', { tags: 'slow' }, () => {
  it('names a plain request as in HTTP/1', async () => {
    const options = {
      seeds: 1,
      corpus: false,
      faults: [serviceFaults({ kinds: ['drop'] })],
    } as const
    const { message } = await catchFailure(
      simulated(options, async (sim) => {
        sim.node('api', () => serveEcho())
        const session = http2.connect('http://api').on('error', () => {})
        await once(session, 'remoteSettings').catch(() => null)
        if (!session.destroyed) await post(session, 'a')
      }),
    )
    expect(message).toContain('`POST /orders/*` #1 from test to api')
    expect(message).not.toContain('settings')
  })

  it('shows settings that a fault has delayed', async () => {
    const { message } = await catchFailure(
      runOnce(async (sim) => {
        sim.node('api', () => serveEcho())
        const session = http2.connect('http://api')
        await post(session, 'a')
        await sim.inject(partition([['test'], ['api']], { lasts: ms(100) }))
        session.settings({})
        await sim.sleep(ms(1_000))
        throw new Error('the end')
      }),
    )
    expect(message.match(/gets HTTP\/2 settings from \w+/g)).toEqual([
      'gets HTTP/2 settings from test',
    ])
  })
})

describe('a node is refused', () => {
  it('if it uses the session of another', async () => {
    const body = async (sim: Sim) => {
      sim.node('api', () => serveEcho())
      const session = http2.connect('http://api')
      await sim.node('other', () => {}).run(() => session.request())
    }
    await expect(runOnce(body)).rejects.toThrow("'other' used an HTTP/2 connection of 'test'")
  })

  it('if it uses a session that an earlier run has left connecting', async () => {
    let session!: http2.ClientHttp2Session
    await runOnce(
      async (sim) => {
        sim.node('api', () => serveEcho())
        await sim.inject(partition([['test'], ['api']]))
        session = http2.connect('http://api')
        session.unref()
      },
      { diagnostics: 'off' },
    )
    await expect(runOnce(() => session.request())).rejects.toThrow('grpc.use_local_subchannel_pool')
    expect(() => session.request()).toThrow('outside simulated()')
  })

  it('if it pushes, even if it catches the error', async () => {
    const body = (sim: Sim) => {
      const push = async (stream) => stream.pushStream({}, () => {})
      sim.node('api', () =>
        http2
          .createServer()
          .on('stream', (stream) => push(stream).catch(() => stream.end('a')))
          .listen(80),
      )
      return text(http2.connect('http://api').request())
    }
    await expect(runOnce(body)).rejects.toThrow('http2.ServerHttp2Stream#pushStream')
  })

  it('if its secure server gets a client of HTTP/2, but not one of HTTP/1', async () => {
    const call = (request: () => Promise<unknown>) =>
      runOnce((sim) => {
        sim.node('api', () =>
          http2
            .createSecureServer({ allowHTTP1: true }, (_, response) => response.end())
            .listen(443),
        )
        return request()
      })
    await call(() => once(https.get('https://api'), 'response'))
    await expect(call(() => once(http2.connect('https://api'), 'remoteSettings'))).rejects.toThrow(
      'HTTP/2 over TLS',
    )
  })
})
