// lightcone's front ends check each other on generated scenarios. See docs/development.md.

import { expect, test } from 'vitest'
import { listCaseSeeds, requireNoAlarm } from './random-cases.ts'
import { regressions } from './regressions.ts'
import { checkScenario, scenarioCases } from './scenario-cases.ts'

const known = Object.values(regressions).flatMap(({ knownAlarms = [] }) => knownAlarms)

test.for(Object.entries(regressions))('%s', { tags: 'slow' }, ([_title, input]) => {
  expect([...new Set(checkScenario(input).map(({ name }) => name))]).toEqual(
    input.knownAlarms ?? [],
  )
})

test.for(listCaseSeeds())(
  'the scenario of seed %i raises no alarm',
  { tags: 'slow', timeout: 0 },
  (seed) =>
    requireNoAlarm(scenarioCases, seed, (input) =>
      checkScenario(input).filter(
        ({ name }) =>
          !(known.includes(name) && input.features.some((it) => it.endsWith('KnownBug'))),
      ),
    ),
)
