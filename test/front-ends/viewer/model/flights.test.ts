import {
  at,
  clog,
  constant,
  crash,
  type Disconnected,
  defineNode,
  isolate,
  ms,
  percent,
  scenario,
  seconds,
} from 'lightcone'
import { expect, it } from 'vitest'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import { reconstructFlights } from '../../../../src/front-ends/viewer/model/flights.ts'
import { Timeline } from '../../../../src/front-ends/viewer/model/timeline.ts'
import type { TimedFault } from '../../../../src/simulator/faults/fault.ts'
import type { NetworkOptions } from '../../../../src/simulator/network/network.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'

type Message = { type: 'ping'; count: number }

const pinging = defineNode<{ sent: number }, Message, Record<never, never>, 'ping'>('pinging', {
  initial: () => ({ sent: 0 }),
  boot: (_state, ctx) => ctx.after(ms(10), 'ping'),
  timeout: {
    ping(state, ctx) {
      ctx.send('b', { type: 'ping', count: ++state.sent })
      ctx.after(ms(10), 'ping')
    },
  },
})
const pinged = defineNode<{ last: number }, Message>('pinged', {
  initial: () => ({ last: 0 }),
  on: {
    ping(state, { count }) {
      state.last = count
    },
  },
})

function flights(network: NetworkOptions, ...faults: TimedFault<'a' | 'b'>[]) {
  const world = scenario({
    title: 'One pings the other',
    nodes: { a: pinging(), b: pinged() },
    network: { latency: constant(ms(3)), ...network },
    faults,
    until: seconds(1),
  })
  return reconstructFlights(new Timeline(recordRun(world, planOf(world, 1))))
}

it('a flight runs from its send to its delivery', () => {
  const [first] = flights({})
  expect(first).toMatchObject({
    from: 0,
    to: 1,
    sentAt: ms(10),
    due: ms(13),
    endedAt: ms(13),
    status: 'delivered',
  })
  expect(first!.message).toEqual({ type: 'ping', count: 1 })
})

it('reports messages dropped on sending, and those lost at a crashed receiver', () => {
  const lost = flights({ loss: percent(30) }).filter(({ status }) => status === 'lost')
  expect(lost.length).toBeGreaterThan(10)
  expect(lost.every(({ sentAt, endedAt }) => sentAt === endedAt)).toBe(true)
  const down = flights({}, at(ms(500), crash('b'))).filter(({ status }) => status === 'lost')
  expect(down.length).toBeGreaterThan(40)
  expect(down.every(({ sentAt, endedAt }) => endedAt - sentAt === ms(3))).toBe(true)
})

it('reports both copies of a duplicated message', () => {
  const copies = flights({ duplication: percent(50) }).filter(({ duplicated }) => duplicated)
  const messages = new Set(copies.map(({ sent }) => sent))
  expect(messages.size).toBeGreaterThan(20)
  expect(copies).toHaveLength(2 * messages.size)
})

it('reports messages held on a clogged link, and until when', () => {
  const held = flights({}, at(ms(100), clog(['a'], ['b'], { lasts: ms(200) }))).filter(
    ({ status }) => status === 'late',
  )
  expect(held.length).toBe(20)
  expect(held.every(({ due, endedAt }) => due < endedAt && endedAt === ms(300))).toBe(true)
})

it('reports corrupted messages, whether detected or silent', () => {
  for (const corruptionIs of ['detected', 'silent'] as const) {
    const damaged = flights({ corruption: percent(30), corruptionIs }).filter(
      ({ status }) => status === 'damaged',
    )
    expect(damaged.length).toBeGreaterThan(10)
  }
})

it('reports messages cut in flight, and how far they got', () => {
  const cut = flights({ inFlight: 'lost' }, at(ms(101), isolate('b'))).filter(
    ({ sentAt, endedAt }) => endedAt > sentAt && endedAt === ms(101),
  )
  expect(cut).toMatchObject([{ status: 'lost', sentAt: ms(100), due: ms(103) }])
})

it('includes messages still in flight when the run ends', () => {
  const flying = flights({}).filter(({ status }) => status === 'flying')
  expect(flying).toMatchObject([{ sentAt: seconds(1), end: -1 }])
})

it('distinguishes messages over connections, and omits locally generated ones', () => {
  type Both = Message | Disconnected | { type: 'word'; word: number }
  const talker = defineNode<object, Both, Record<never, never>, 'ping'>('talker', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(0, 'ping', ctx.connect('b')),
    on: { disconnected() {} },
    timeout: {
      ping(_state, ctx, connection) {
        ctx.send(connection, { type: 'word', word: ctx.now })
        ctx.send('b', { type: 'ping', count: ctx.now })
        ctx.after(ms(1), 'ping', connection)
      },
    },
  })
  const listener = defineNode<object, Both>('listener', {
    initial: () => ({}),
    on: { ping() {}, word() {}, disconnected() {} },
  })
  const world = scenario({
    title: 'One talks to the other in two ways',
    nodes: { a: talker(), b: listener() },
    network: { latency: constant(ms(3)) },
    faults: [at(ms(100), isolate('a'))],
    until: seconds(3),
  })
  const all = reconstructFlights(new Timeline(recordRun(world, planOf(world, 1))))
  const words = all.filter(
    ({ message, status }) => message.type === 'word' && status === 'delivered',
  )
  const pings = all.filter(
    ({ message, status }) => message.type === 'ping' && status === 'delivered',
  )
  expect(words.length).toBeGreaterThan(80)
  expect(words.every(({ sent, message }) => sent === -1 && 'word' in message)).toBe(true)
  expect(words.slice(10).every(({ sentAt, endedAt }) => endedAt - sentAt === ms(3))).toBe(true)
  expect(
    pings.every(
      ({ sent, sentAt, message }) => sent >= 0 && 'count' in message && message.count === sentAt,
    ),
  ).toBe(true)
  expect(all.some(({ message }) => message.type === 'disconnected')).toBe(false)
})
