import { chaos, ms, partitions, seconds } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { AllowedFaults } from '../../../../src/search/fault-model/allowed-faults.ts'
import { GuidedSearch } from '../../../../src/search/guided/guided-search.ts'
import { profileTraffic } from '../../../../src/search/guided/strategy/traffic-profile.ts'
import { withScenario } from '../../../real-code/inline/with-scenario.ts'

const pingFor = (duration: number, endsFaults: boolean) => async (sim: Sim) => {
  sim.node('a', (node) => node.onMessage(() => node.send('b', { type: 'ping' })))
  sim.node('b', (node) => node.onMessage(() => {}))
  for (let time = 0; time < duration; time += ms(100)) {
    sim.send('a', { type: 'ping' })
    await sim.sleep(ms(100))
  }
  if (!endsFaults) return
  await sim.endFaults()
  await sim.call('a', { type: 'read' })
}

it.each([
  { busy: 1, endsFaults: true, settlesEarly: true },
  { busy: 1, endsFaults: false, settlesEarly: true },
  { busy: 4, endsFaults: true, settlesEarly: false },
  { busy: 4, endsFaults: false, settlesEarly: false },
])(
  'an inline test is profiled by its own length: %o',
  async ({ busy, endsFaults, settlesEarly }) => {
    const body = pingFor(seconds(busy), endsFaults)
    const profile = await withScenario({ faults: [chaos()] }, body, ({ scenario }) =>
      profileTraffic(scenario, new AllowedFaults(scenario), { until: scenario.until }),
    )
    expect(profile).toMatchObject({ horizon: seconds(busy + 2), settlesEarly })
  },
)

it('the first guided faults of a short test do not depend on its time limit', async () => {
  const listFirstFaults = (until: number) =>
    withScenario(
      { faults: [partitions({ every: ms(500), lastFor: [ms(50), seconds(2)] })], until },
      pingFor(seconds(3), true),
      ({ scenario }) => {
        const search = new GuidedSearch(scenario)
        return [2, 3, 4, 5, 6, 7, 8, 9].map((number) => {
          const { faults, pins = [] } = search.recordPlan(number)
          return [faults.find(({ fault }) => fault.type === 'partition'), pins[0]]
        })
      },
    )
  const faults = await listFirstFaults(seconds(60))
  expect(faults.flat().some(Boolean)).toBe(true)
  expect(await listFirstFaults(seconds(600))).toEqual(faults)
})
