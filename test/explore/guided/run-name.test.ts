import { expect, it } from 'vitest'
import { formatPlanOrigin, formatRunName } from '../../../src/explore/guided/run-name.ts'
import { recordRun } from '../../../src/explore/recording/recording.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import lock from '../../testing/lock-server.ts'

it.each([
  [17, 'seed 17'],
  ['game 3', 'guided run 3'],
  ['game over', 'seed game over'],
])('the run of %j is shown as %j', (seed, name) => {
  expect(formatRunName(seed)).toBe(name)
})

it('a recording is named by its seed only if that seed gives it', () => {
  const plan = planOf(lock, 51)
  const plans = [
    plan,
    { ...plan, faults: [] },
    { ...plan, seed: '51~1' },
    { ...plan, seed: 'game 3' },
  ]
  expect(plans.map((each) => formatPlanOrigin(recordRun(lock, each)))).toEqual([
    'seed 51',
    'derived from seed 51',
    'derived from seed 51',
    'derived from guided run 3',
  ])
})
