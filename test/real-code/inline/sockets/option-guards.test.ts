import dns from 'node:dns/promises'
import { once } from 'node:events'
import http2 from 'node:http2'
import net from 'node:net'
import { crash, seconds } from 'lightcone'
import { expect, test } from 'vitest'
import { inlineProgram } from '../../programs/inline-programs.ts'
import { runOnce } from '../run-once.ts'

const blockList = new net.BlockList()

test.for<[string, () => unknown]>([
  ['blockList of net.Socket#connect', () => net.connect({ port: 1, blockList })],
  ['blockList of net.Server#listen', () => net.createServer({ blockList }).listen(1)],
  ['reusePort of net.Server#listen', () => net.createServer().listen({ port: 1, reusePort: true })],
  ['count of net.Socket#setKeepAlive', () => new net.Socket().setKeepAlive({ count: 3 })],
  ['maxSessionMemory of http2.createServer', () => http2.createServer({ maxSessionMemory: 1 })],
])('the option %s is refused', ([option, use]) =>
  expect(runOnce(use)).rejects.toThrow(`used the option ${option}`),
)

test('defaults pass, and the other options of sockets work', () =>
  runOnce(async (sim) => {
    sim.node('other', () => {})
    const server = net.createServer({ highWaterMark: 7 }).listen({ port: 1, reusePort: false })
    net.connect({ port: 1, blockList: undefined }).setKeepAlive(true, 1_000)
    expect((await once(server, 'connection'))[0].readableHighWaterMark).toBe(7)
    const { address: localAddress } = await dns.lookup('other')
    await expect(once(net.connect({ port: 1, localAddress }), 'connect')).rejects.toThrow(
      'EADDRNOTAVAIL',
    )
    await expect(dns.lookup('other', 6)).rejects.toThrow('ENOTFOUND')
    expect(await dns.lookup('localhost', { family: 6 })).toEqual({ address: '::1', family: 6 })
  }))

test('a program that gives setKeepAlive an object notices a dead peer', () => {
  const node = inlineProgram(
    `net.connect(80, 'server').setKeepAlive({ enable: true, initialDelay: 5000 })
      .on('error', ({ code }) => probe.expose({ code }))`,
    { state: { code: '' } },
  )
  return runOnce(
    async (sim) => {
      sim.node('server', () => net.createServer().listen(80))
      const client = sim.node('client', node)
      await sim.sleep(seconds(1))
      await sim.inject(crash('server', { lasts: seconds(1) }))
      await sim.sleep(seconds(30))
      expect(client.value.code).toBe('ECONNRESET')
    },
    { diagnostics: 'warn' },
  )
})
