import { expect, it } from 'vitest'
import { recordRun } from '../../../src/failures/recording/recording.ts'
import { searchKinds, searchTraits } from '../../../src/search/runs/run-kinds.ts'
import { formatPlanOrigin, formatRunName, parseRunName } from '../../../src/search/runs/run-name.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import lock from '../../front-ends/testing/lock-server.ts'

it.each([
  [17, 'seed 17'],
  ['game 3', 'guided run 3'],
  ['jitter 3', 'jitter 3'],
  ['dense 3', 'dense 3'],
  ['race 3.2', 'a race run'],
  ['rough run 3', 'rough run 3'],
  ['systematic 3', 'a systematic run'],
  ['game over', 'seed game over'],
])('the run of %j is shown as %j', (seed, name) => {
  expect(formatRunName(seed)).toBe(name)
})

it.each(searchKinds)('the label of a %s run is parsed as no other kind', (kind) => {
  expect(parseRunName(searchTraits[kind].formatSeed(3))).toEqual({ kind, number: 3 })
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
