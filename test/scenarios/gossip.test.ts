import { type Scenario, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import told from '../../scenarios/gossip/a-rumour-dies-out.ts'

it('a rumour dies out in every run, and is never made up', { tags: 'slow' }, () => {
  const runs = Array.from({ length: 50 }, (_, seed) =>
    simulate(told as Scenario, { seed: seed + 1 }),
  )
  const violated = runs.flatMap(({ violations }) => violations.map(({ property }) => property))
  expect(new Set(violated)).toEqual(new Set(['everybody knows']))
  expect(violated.length).toBeGreaterThan(30)
})
