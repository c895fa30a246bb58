import { at, chaos, crash, kill, ms, seconds, serviceFaults } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { atCall } from '../../../src/simulator/faults/call-fault.ts'
import { runOnce } from '../run-once.ts'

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
])('after sim.endFaults, no call fails under %s', (_, source) =>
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
