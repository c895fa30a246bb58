import { createServer as createHttpServer, get } from 'node:http'
import { connect, createServer } from 'node:net'
import { crash, ms, partition, uniform } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { summarizeTest } from '../inline-summary.ts'

it.each([
  ['request', 100, /! 1\. +0 ms {2}db never gets put\(\) from test.*`put` fails/s],
  ['reply', 3_500, /test calls db: put\(\).*but test never gets the reply.*`put` fails/s],
])('a %s that outlives its connection to a fake is reported as lost', async (_, time, rows) => {
  const summary = await summarizeTest(
    async (sim: Sim) => {
      const db = sim.fake('db', { async put() {} })
      const result = db.put().catch(() => {})
      await sim.sleep(time)
      await sim.inject(crash('db', { lasts: 100 }))
      await result
      await sim.sleep(ms(10))
      expect.fail()
    },
    { network: { latency: uniform(ms(1), ms(1)) } },
  )
  expect(summary).toMatch(rows)
})

it.each([
  ['during the handshake', ms(5), ms(100), 'app connects to api (lost when app goes down)'],
  [
    'after its packet has left',
    ms(25),
    ms(1),
    '1 message is still in flight at the end: connect from app',
  ],
])('a connect whose sender crashes %s', { tags: 'slow' }, async (_, time, rest, remark) => {
  const summary = await summarizeTest(
    async (sim: Sim) => {
      sim.node('api', () => createServer().listen(80))
      sim.node('app', () => {
        connect(80, 'api')
      })
      await sim.sleep(time)
      await sim.inject(crash('app', { lasts: ms(500) }))
      await sim.sleep(rest)
      expect.fail()
    },
    { network: { latency: uniform(ms(10), ms(10)) } },
  )
  expect(summary).toContain(remark)
})

describe('with sockets', { tags: 'slow' }, () => {
  const summarize = (body: (sim: Sim) => Promise<unknown>) =>
    summarizeTest((sim) => body(sim).then(() => expect.fail()), {
      network: { latency: uniform(ms(10), ms(10)) },
    })
  const open = (host: string) => connect(80, host).on('error', () => {})
  const serve = (sim: Sim, name: string, onConnection = (_count: { value: number }) => {}) =>
    sim.node(name, () => {
      const count = { value: 0 }
      createServer((socket) => {
        onConnection(count)
        socket.on('error', () => {}).resume()
      }).listen(80)
      return count
    })

  it.each([
    [['api'], 'api'],
    [['app', 'api'], 'app'],
  ])('if %j crash, a held reply is lost with %s', async (victims, first) => {
    const summary = await summarize(async (sim) => {
      sim.node('api', () =>
        createHttpServer((_, reply) => setTimeout(() => reply.end(), 50)).listen(80),
      )
      sim.node('app', () => {
        get('http://api/').on('error', () => {})
      })
      await sim.sleep(ms(60))
      await sim.inject(partition([['api'], ['app']]))
      for (const name of victims) {
        await sim.sleep(ms(50))
        await sim.inject(crash(name, { lasts: ms(5_000) }))
      }
      await sim.sleep(ms(100))
    })
    expect(summary).toContain(`but the reply is lost when ${first} goes down`)
  })

  it('a reconnection is a part of its first request, unless there is more to it', async () => {
    const summary = await summarize(async (sim) => {
      for (const name of ['plain', 'silent', 'slow']) serve(sim, name)
      serve(sim, 'counting', (count) => count.value++)
      await sim.inject(partition([['slow'], ['test']], { lasts: ms(100) }))
      for (const name of ['plain', 'counting', 'slow']) open(name).write(`to ${name}`)
      open('silent')
      await sim.sleep(ms(3_000))
    })
    expect(summary).toContain("test connects and sends plain: 'to plain'")
    expect(summary.match(/(?<=test connects to )\w+/g)!.sort()).toEqual([
      'counting',
      'silent',
      'slow',
    ])
  })

  it('messages in flight at the end are counted, unless a fault has hit them', async () => {
    const summary = await summarize(async (sim) => {
      const sockets = ['a', 'b', 'c'].map((name) => serve(sim, name) && name)
      await sim.sleep(ms(1))
      const connected = sockets.map(open)
      await sim.sleep(ms(100))
      await sim.inject(partition([['c'], ['test']]))
      for (const socket of connected) socket.write('ping')
      await sim.sleep(ms(1))
    })
    expect(summary).toMatch(/2 messages are still in flight at the end: .* from test to a, b\./)
    expect(summary.match(/test sends .*/g)).toEqual([expect.stringMatching(/c: .*still held back/)])
  })
})
