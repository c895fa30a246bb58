// lightcone's front ends check each other on generated scenarios. See docs/development.md.

import { expect, test } from 'vitest'
import { listCaseSeeds, requireNoAlarm } from './random-cases.ts'
import { regressions } from './regressions.ts'
import { checkScenario, scenarioCases } from './scenario-cases.ts'

test.for(Object.entries(regressions))('%s', { tags: 'slow' }, ([_title, input]) => {
  expect(checkScenario(input)).toEqual([])
})

test.for(listCaseSeeds())(
  'the scenario of seed %i raises no alarm',
  { tags: 'slow', timeout: 0 },
  (seed) => requireNoAlarm(scenarioCases, seed, checkScenario),
)
