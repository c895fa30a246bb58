import { ms, planOf, seconds, simulate } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { recordSteps } from '../../../src/failures/steps/record-steps.ts'
import { SteeredRun } from '../../../src/failures/steps/steered-run.ts'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { withScenario } from '../../real-code/inline/with-scenario.ts'

/** Sleeps ten times. Returns the delays in ms before and after each is made as short as it can be. */
function hurry(computeDelay: (round: number) => number) {
  let delays: number[] = []
  const body = async (sim: Sim) => {
    delays = []
    sim.node('sleeper', async () => {
      for (let round = 0; round < 10; round++) {
        delays.push(Math.floor(computeDelay(round)))
        await new Promise((resolve) => setTimeout(resolve, delays.at(-1)))
      }
    })
    await sim.sleep(seconds(30))
  }
  return withScenario({}, body, ({ scenario, timerModels }) => {
    const start = { ...planOf(scenario, 1), network: { latency: ms(1), pins: [] } }
    timerModels.learn(scenario, start)
    const list = recordSteps(scenario, start)
    const before = delays
    const options = { timing: 'earliest', eventsMax: 100 } as const
    const steered = new SteeredRun(new FaultModel(scenario), list, options)
    steered.execute()
    const plan = steered.toPlan()
    expect(plan.timers).toBeUndefined()
    simulate(scenario, { plan })
    return { before, after: delays, words: plan.draws.sleeper }
  })
}

it.each([
  ['rises', () => 150 + Math.random() * 150],
  ['falls', () => 300 - Math.random() * 150],
])('a delay that %s with a random number is moved through that number', async (_, compute) => {
  const { after, words } = await hurry(compute)
  expect(Math.max(...after)).toBeLessThan(170)
  expect(new Set(after).size).toBe(1)
  expect(new Set(words).size).toBe(10)
})

it('each round of a backoff keeps its own range', async () => {
  const { after } = await hurry((round) => (100 + Math.random() * 100) * (round % 2 ? 4 : 1))
  expect(after.map((delay) => delay < 130 || (delay >= 400 && delay < 520))).not.toContain(false)
})

it.each([
  ['ignores its random number', () => 100 + 0 * Math.random()],
  ['needs two random numbers', () => 1 + 500 * Math.random() + 500 * Math.random()],
])('a delay that %s stays', async (_, compute) => {
  const { before, after } = await hurry(compute)
  expect(after).toEqual(before)
})
