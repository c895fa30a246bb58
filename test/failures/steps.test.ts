// The steps of async code. Those of handlers are tested in the folder of this name.

import { lateMessages, ms, planOf, type Scenario, seconds } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { recordSteps } from '../../src/failures/steps/record-steps.ts'
import { SliceRun } from '../../src/failures/steps/slice-run.ts'
import { SteeredRun } from '../../src/failures/steps/steered-run.ts'
import { FaultModel } from '../../src/search/fault-model/fault-model.ts'
import { withScenario } from '../real-code/inline/with-scenario.ts'

const record = (scenario: Scenario) =>
  recordSteps(scenario, {
    ...planOf(scenario, 1),
    faults: [],
    network: { latency: ms(1), pins: [] },
  })

const sleep = (time: number) => new Promise((resolve) => setTimeout(resolve, time))

async function sendOnce(sim: Sim) {
  sim.node('client', (node) => node.send('server', 'ping'))
  sim.node('server', (node) => node.onMessage(() => {}))
  await sim.sleep(ms(100))
}

it('a steered run ends when the body returns', () =>
  withScenario({}, sendOnce, ({ scenario }) => {
    const list = record(scenario)
    const delivery = list.steps.find(({ kind }) => kind === 'deliver')
    const steps = [...list.steps, { ...delivery, id: 99, name: 'unsent', at: seconds(1) }]
    const options = { timing: 'recorded', eventsMax: 100, patience: ms(10) } as const
    const steered = new SteeredRun(new FaultModel(scenario), { ...list, steps }, options)
    expect(steered.execute().verdict).toBe('passed')
  }))

it('a message that steering holds back arrives right after the run', () =>
  withScenario(
    { faults: [lateMessages({ by: [ms(100), seconds(10)] })] },
    sendOnce,
    ({ scenario }) => {
      const list = record(scenario)
      const steps = list.steps.filter(({ kind }) => kind !== 'deliver')
      const options = { timing: 'recorded', eventsMax: 100 } as const
      const steered = new SteeredRun(new FaultModel(scenario), { ...list, steps }, options)
      steered.execute()
      expect(steered.toPlan().network.pins).toMatchObject([{ arrivals: [ms(101)] }])
    },
  ))

it.each([
  { node: 'worker', isReached: true },
  { node: 'test', isReached: false },
])('in a slice, one sleep of $node stands in for another: $isReached', ({ node, isReached }) => {
  const sleepTwice = () => sleep(10).then(() => sleep(10))
  const body = async (sim: Sim) => {
    sim.node('worker', sleepTwice)
    await sleepTwice()
    await sim.sleep(ms(10))
  }
  return withScenario({}, body, ({ scenario }) => {
    const { plan, steps, run } = record(scenario)
    const [first, second] = steps.filter((step) => step.node === node && step.kind === 'timeout')
    const slice = new SliceRun(
      scenario,
      plan,
      steps.filter((step) => step !== first),
    )
    slice.execute(run.endedAt)
    expect(slice.reached.has(second)).toBe(isReached)
  })
})

it('in a slice, a random timer never fires before the delay that the code has computed', () => {
  const body = async (sim: Sim) => {
    sim.node('worker', async () => {
      for (;;) await sleep(1 + Math.random() * 100)
    })
    await sim.sleep(seconds(1))
  }
  return withScenario({}, body, ({ scenario, timerModels }) => {
    timerModels.learn(scenario, planOf(scenario, 1))
    const { plan, steps } = record(scenario)
    const boots = steps.filter(({ kind }) => kind === 'boot')
    const [first, second] = steps.filter(({ kind }) => kind === 'timeout')
    const isReachedAt = (at: number) => {
      const moved = { ...second, at }
      const slice = new SliceRun(scenario, plan, [...boots, moved])
      slice.execute(at)
      return slice.reached.has(moved)
    }
    expect([first.at - 1, first.at].map(isReachedAt)).toEqual([false, true])
  })
})
