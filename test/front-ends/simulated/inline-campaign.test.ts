import { chaos, ms, serviceFaults } from 'lightcone'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { activeSimulation } from '../../../src/simulator/simulation/simulation.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'

const isSystematic = () => activeSimulation!.plan.seed.startsWith('systematic')

const search = (options: SimulatedOptions, afterCall: (sim: Sim) => unknown) =>
  simulated(
    { seeds: 3, faults: [chaos()], corpus: false, diagnostics: 'off', ...options },
    async (sim) => {
      sim.node('server', (node) => node.onMessage(() => 'ok'))
      await sim.call('server', { type: 'get' }, ms(100)).catch(() => {})
      await sim.endFaults()
      await afterCall(sim)
    },
  )

it.each<[string, string, SimulatedOptions]>([
  ['last', 'chaos()', {}],
  ['first', 'chaos() and serviceFaults()', { faults: [chaos(), serviceFaults()] }],
  ['first', 'chaos() and keepGoing', { keepGoing: true }],
])('systematic runs come %s with %s', { tags: 'slow' }, async (position, _name, options) => {
  const kinds: boolean[] = []
  await search(options, () => kinds.push(isSystematic()))
  expect(kinds).toContain(true)
  expect(kinds[0]).toBe(position === 'first')
})

it('a systematic run after the seeds fails the test', { tags: 'slow' }, async () => {
  const { seed } = await catchFailure(search({}, () => expect(isSystematic()).toBe(false)))
  expect(seed).toBe('systematic 1')
})

it('state that the last systematic runs leave behind is noticed', async () => {
  let isDirty = false
  const test = search({}, async (sim) => {
    isDirty ||= isSystematic()
    if (isDirty) await sim.sleep(ms(1))
  })
  await expect(test).rejects.toMatchObject({ name: 'UsageError' })
})
