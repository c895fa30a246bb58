import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { type ServiceFaultOptions, scenario, seconds, serviceFaults } from 'lightcone'
import { check } from 'lightcone/fast-check'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { catchFailure } from '../../../real-code/inline/run-once.ts'
import { inlineProgram } from '../../../real-code/programs/inline-programs.ts'
import { twoSockets } from './two-sockets.ts'

const run = (body: (sim: Sim) => unknown, options: SimulatedOptions = {}) =>
  simulated({ seeds: 2, corpus: false, ...options }, body)

const writeTwice = (secondSocket: number) => async (sim: Sim) => {
  let received = ''
  sim.node('store', () =>
    net.createServer((far) => far.on('data', (data) => (received += data))).listen(9),
  )
  const pool = [net.connect(9, 'store'), net.connect(9, 'store')]
  await sleep(100)
  pool[0]!.write('1')
  pool[secondSocket]!.write('2')
  await sleep(100)
  expect(received).toBe('12')
}

test('two sockets overtake each other without faults, and the seed repeats that', {
  tags: 'slow',
}, async () => {
  const { seed, hash, message } = await catchFailure(run(writeTwice(1)))
  expect(seed).toMatch(/^jitter /)
  expect(message).toContain('store: reordered-connections')
  expect(message).not.toContain('test: reordered-connections')
  expect((await catchFailure(run(writeTwice(1), { seed }))).hash).toBe(hash)
})

test('check() lets the sockets of programs overtake each other', { tags: 'slow' }, () => {
  const nodes = { store: inlineProgram(twoSockets.store), app: inlineProgram(twoSockets.app) }
  const pool = scenario({ title: 'Pool', nodes, until: seconds(1) })
  expect(() => check(pool, { runs: 2, seed: 1, corpus: false })).toThrow(
    /overtaken.*a search of other timings/s,
  )
})

test('one socket, and a FIFO network, keep their order', async () => {
  for (const seed of ['jitter 1', 'jitter 2', 'jitter 3']) {
    const [result] = await run(writeTwice(0), { seed })
    expect(result!.hasConcurrentSockets).toBeUndefined()
  }
  await run(writeTwice(1), { network: { order: 'fifo' } })
})

test.for<[ServiceFaultOptions, string[]]>([
  [{}, ['early timer of log', 'split read']],
  [{ exclude: ['early-timers'] }, ['split read']],
  [{ exclude: ['rechunked-tcp'] }, ['early timer of log']],
  [{ nodes: ['other'] }, []],
])('serviceFaults(%j) causes %j', async ([options, expected]) => {
  const seen = new Set<string>()
  const wait = async (node: string) => {
    const start = performance.now()
    await sleep(50)
    if (performance.now() - start < 49.99) seen.add(`early timer of ${node}`)
  }
  const onData = ({ length }: Buffer) => (length < 5 ? seen.add('split read') : wait('log'))
  const body = async (sim: Sim) => {
    sim.node('other', () => {})
    sim.node('log', () => net.createServer((far) => far.on('data', onData)).listen(9))
    const socket = net.connect(9, 'log')
    for (let count = 0; count < 3; count++) {
      socket.write('entry')
      await wait('test')
    }
  }
  await run(body, {
    faults: [serviceFaults({ kinds: ['rechunked-tcp', 'early-timers'], ...options })],
  })
  expect([...seen].sort()).toEqual(expected)
})
