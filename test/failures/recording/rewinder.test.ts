import { expect, it } from 'vitest'
import { recordRun } from '../../../src/failures/recording/recording.ts'
import { Rewinder } from '../../../src/failures/recording/rewinder.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { Simulation } from '../../../src/simulator/simulation/simulation.ts'
import { rumourWorld } from '../../environments/browser/rumour-world.ts'

const plan = planOf(rumourWorld, 2)
const { steps } = recordRun(rumourWorld, plan)

/** Returns the states after `count` steps of a separate simulation. */
function getStatesAfter(count: number): unknown {
  const simulation = new Simulation(rumourWorld, { plan })
  for (let step = 0; step < count; step++) simulation.step()
  return JSON.parse(
    JSON.stringify(simulation.hosts.map(({ id, up, state }) => ({ id, up, state }))),
  )
}

it('returns the states after any step, in any order of requests', () => {
  const rewinder = new Rewinder(rumourWorld, plan)
  const last = steps.length - 1
  for (const step of [5, last, 3, 4, 4, last - 1, 1])
    expect(rewinder.getSnapshots(step)).toMatchObject(getStatesAfter(step) as object)
})

it('returns the freshly booted nodes for step 0', () => {
  const moment = new Rewinder(rumourWorld, plan).getSnapshots(0)
  expect(moment.map(({ id }) => id)).toEqual(Object.keys(rumourWorld.nodes))
  expect(moment.every(({ up }) => up)).toBe(true)
})

it('gives states that later steps do not change', () => {
  const rewinder = new Rewinder(rumourWorld, plan)
  const early = rewinder.getSnapshots(2)
  const text = JSON.stringify(early)
  rewinder.getSnapshots(steps.length - 1)
  expect(JSON.stringify(early)).toBe(text)
})
