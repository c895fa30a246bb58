import { expect, it } from 'vitest'
import { liveScenario } from '../../../../../src/failures/recording/live-scenario.ts'
import { recordRun } from '../../../../../src/failures/recording/recording.ts'
import { Rewinder } from '../../../../../src/failures/recording/rewinder.ts'
import { Timeline } from '../../../../../src/front-ends/viewer/model/timeline.ts'
import { findDivergence } from '../../../../../src/front-ends/viewer/model/what-if/divergence.ts'
import { createFuturePlan } from '../../../../../src/front-ends/viewer/model/what-if/future.ts'
import { ms } from '../../../../../src/simulator/kernel/time.ts'
import { type Plan, planOf } from '../../../../../src/simulator/simulation/scenario/plan.ts'
import { rumourWorld } from '../../../../environments/browser/rumour-world.ts'

const live = liveScenario(rumourWorld, null)
const plan = planOf(rumourWorld, 4)
const moment = ms(700)

const pinned: Plan = { ...plan, network: { latency: ms(3), pins: [] } }

it.each([
  ['a seed', plan],
  ['a plan without chance', pinned],
])('a future of %s is identical up to the branch point, and differs by seed', (_, base) => {
  const past = live.record(base)
  const futures = ['1', '2'].map((seed) =>
    live.record(createFuturePlan(past, moment, live.plan(seed))),
  )
  for (const future of futures) {
    const divergence = findDivergence(new Timeline(past), new Timeline(future))!
    expect(future.journal.at[divergence]).toBeGreaterThan(moment)
    expect(future.journal.at[divergence]).toBeLessThan(moment + ms(100))
  }
  expect(new Set([past, ...futures].map(({ hash }) => hash)).size).toBe(3)
})

it('a future can be rewound to any step', () => {
  const future = createFuturePlan(live.record(plan), moment, live.plan('1'))
  const { steps } = recordRun(rumourWorld, future)
  const [rewinder, onward] = [new Rewinder(rumourWorld, future), new Rewinder(rumourWorld, future)]
  rewinder.getSnapshots(steps.length - 1)
  for (const step of [steps.length >> 2, steps.length >> 1, (steps.length * 7) >> 3])
    expect(rewinder.getSnapshots(step)).toEqual(onward.getSnapshots(step))
})
