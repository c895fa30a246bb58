import net from 'node:net'
import {
  at,
  chaos,
  crash,
  delayMessages,
  disconnect,
  kill,
  lateMessages,
  ms,
  seconds,
  serviceFaults,
} from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { atCall } from '../../../../src/simulator/faults/call-fault.ts'
import { listWarnings, runOnce } from '../run-once.ts'

const addEcho = (sim: Sim) => sim.node('echo', (node) => node.onMessage(() => 'pong'))
const ping = (sim: Sim) => sim.call('echo', { type: 'ping' }).catch(() => 'lost')

/** The first ping takes its callee down for 90 s. */
function runWithOutage(body: (sim: Sim) => Promise<unknown>) {
  const call = { from: 'test', to: 'echo', name: 'ping', nth: 1 }
  const faults = [atCall(call, 'request', kill('echo', { lasts: seconds(90) }))]
  const plan = { seed: '1', faults, conditions: [], operations: {} }
  return simulated({ faults: [serviceFaults()], plan, corpus: false, budget: ms(1) }, (sim) => {
    addEcho(sim)
    return body(sim)
  })
}

test.each([
  ['serviceFaults()', serviceFaults()],
  ['chaos()', chaos({ every: ms(100) })],
])('after sim.endFaults, no call fails under %s', { tags: 'slow' }, (_, source) =>
  simulated({ faults: [source], seeds: 20, until: seconds(10), corpus: false }, async (sim) => {
    addEcho(sim)
    for (let count = 0; count < 3; count++) await ping(sim)
    await sim.endFaults()
    for (let count = 0; count < 3; count++) expect(await ping(sim)).toBe('pong')
  }),
)

test('a fault at a call runs its course, even beyond until', async () => {
  const [run] = await runWithOutage(async (sim) => {
    expect(await ping(sim)).toBe('lost')
    await sim.endFaults()
    expect(await ping(sim)).toBe('pong')
  })
  expect(run!.endedAt).toBeGreaterThan(seconds(90))
})

test('sim.endFaults waits for a slow start', () =>
  runOnce(
    async (sim) => {
      const slow = sim.node('slow', () => sim.sleep(seconds(5)).then(() => 'ready'))
      await sim.sleep(seconds(7))
      await sim.endFaults()
      expect(slow.value).toBe('ready')
    },
    { faults: [at(seconds(6), crash('slow'))] },
  ))

test('a hang is reported at until without faults, and later with them', async () => {
  const never = (sim: Sim) => sim.until(() => false)
  await expect(runWithOutage(never)).rejects.toThrow(/still waiting after (60 s|1 min)/)
  const hang = runWithOutage(async (sim) => (await ping(sim)) === 'lost' && never(sim))
  await expect(hang).rejects.toThrow('extended for the faults')
})

test('sim.inject is refused after sim.endFaults', async () => {
  const late = runOnce(async (sim) => {
    addEcho(sim)
    await sim.endFaults()
    await sim.inject(crash('echo'))
  })
  await expect(late).rejects.toThrow('after sim.endFaults')
})

test('sim.endFaults waits for the retransmission after a silence, and for its delay', async () => {
  const call = { from: 'test', to: 'log', name: 'data', nth: 1 }
  const faults = [
    atCall(call, 'request', disconnect('test', 'log', { how: 'silence', lasts: seconds(70) })),
    atCall({ ...call, nth: 2 }, 'request', { type: 'hold', by: seconds(40) }),
  ]
  const plan = { seed: '1', faults, conditions: [], operations: {} }
  await simulated({ faults: [serviceFaults()], plan, corpus: false }, async (sim) => {
    let received = ''
    sim.node('log', () =>
      net.createServer((far) => far.on('data', (data) => (received += data))).listen(9),
    )
    const socket = net.connect(9, 'log')
    socket.write('a')
    await sim.sleep(seconds(1))
    socket.write('b')
    await sim.endFaults()
    expect(received).toBe('ab')
  })
})

test('sim.endFaults waits for a delayed message', () =>
  runOnce(async (sim) => {
    let hasArrived = false
    sim.node('sink', (node) => node.onMessage(() => (hasArrived = true)))
    await sim.inject(delayMessages({ by: seconds(20) }))
    sim.send('sink', { type: 'late' })
    await sim.endFaults()
    expect(hasArrived).toBe(true)
  }))

test('a sim.endFaults that is not awaited is reported', async () => {
  const forgetful = async (sim: Sim) => {
    sim.endFaults()
  }
  expect(await listWarnings(forgetful)).toEqual(['dropped-work:sim.endFaults'])
  expect(await listWarnings((sim) => sim.endFaults())).toEqual([])
})

/** Two nodes exchange beats. The check gets their arrivals, and when `sim.endFaults` resolved. */
function exchangeBeats(check) {
  const faults = [lateMessages({ every: seconds(20), by: [ms(1), seconds(10)] })]
  return simulated({ faults, corpus: false, budget: 1 }, async (sim) => {
    const arrivals = []
    for (const [name, peer] of [
      ['a', 'b'],
      ['b', 'a'],
    ])
      sim.node(name, (node) => {
        setInterval(() => node.send(peer, { type: 'beat', sentAt: Date.now() }), 200)
        node.onMessage(({ sentAt }) => {
          arrivals.push({ id: `${name} ${sentAt}`, delay: Date.now() - sentAt, at: Date.now() })
        })
      })
    await sim.endFaults()
    const endedAt = Date.now()
    await sim.sleep(seconds(10))
    check(arrivals, endedAt)
  })
}

test('a guided run fails no test by a message that it delays beyond sim.endFaults', {
  tags: 'slow',
}, async () => {
  let overdueCount = 0
  await exchangeBeats((arrivals, endedAt) => {
    const overdue = arrivals.filter(({ delay, at }) => delay > 100 && at > endedAt)
    overdueCount += overdue.length
    expect(overdue).toEqual([])
  })
  expect(overdueCount).toBeGreaterThan(0)
})

test('a guided run reports a failure that remains when such messages are released', {
  tags: 'slow',
}, async () => {
  const { message, plan } = await exchangeBeats((arrivals) => {
    const lateIds = arrivals.filter(({ delay }) => delay > 100).map(({ id }) => id)
    expect(lateIds.length - new Set(lateIds).size).toBeLessThan(10)
  }).catch((error) => error)
  expect(message).toContain('a search of targeted faults')
  // The faults stop after 2 s, and `sim.endFaults` resolves 2 s later.
  expect(Math.max(...plan.pins.flatMap(({ arrivals }) => arrivals))).toBeLessThan(seconds(4))
})
