// lightcone's front ends check each other on generated scenarios. See docs/development.md.

import { expect, test } from 'vitest'
import { listCaseSeeds, requireNoAlarm } from './random-cases.ts'
import { regressions } from './regressions.ts'
import { checkScenario, type ScenarioCase, scenarioCases } from './scenario-cases.ts'

test.for(Object.entries(regressions))('%s', { tags: 'slow' }, ([_title, input]) => {
  expect(checkScenario(input)).toEqual([])
})

// The few seeds of the gate may miss these.
test.for<Omit<ScenarioCase, 'depth'>>([
  { protocol: 'counter', faults: ['duplication'], features: [], stages: ['verify', 'explain'] },
  { protocol: 'upload', faults: ['loss'], features: [], stages: ['verify', 'explain'] },
  { protocol: 'lock', faults: ['crashes'], features: [], stages: ['verify', 'turns'] },
  { protocol: 'archive', faults: ['crash'], features: ['withoutHealAt'], stages: ['explain'] },
  { protocol: 'archive', faults: ['crash'], features: ['drawnOperations'], stages: ['explain'] },
])('$protocol with $faults and $features raises no alarm', { tags: 'slow' }, (input) => {
  expect(checkScenario({ ...input, depth: 1 })).toEqual([])
})

test.for(listCaseSeeds())(
  'the scenario of seed %i raises no alarm',
  { tags: 'slow', timeout: 0 },
  (seed) => requireNoAlarm(scenarioCases, seed, checkScenario),
)
