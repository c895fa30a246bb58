import { expect, test } from 'vitest'
import early from '../../scenarios/caching/bugs/deletes-before-writing.ts'
import far from '../../scenarios/caching/write-from-the-far-region.ts'
import { ms, simulate, withParameters } from '../../src/engine.ts'
import { renderViewAsText } from '../front-ends/viewer/render-view-text.ts'
import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('caching', {
  'swarm-test': 12,
  'lease-refuses-a-stale-set': 3,
  'herd-waits-for-one-fill': 2,
  'cold-cluster-warms-up': 3,
  'write-from-the-far-region': 3,
  'markers-bypass-the-warm-cluster': 1,
  'cache-matches-its-model': 6,
  'two-regions-converge-after-chaos': 8,
})

test('without remote markers a writer in the far region misses its own write (§5)', () => {
  const { violations } = simulate(withParameters(far, { remoteMarkers: false }), { seed: 1 })
  expect(violations.map(({ property }) => property)).toEqual(['writers read their writes'])
})

test('the view shows a stale value beside that of the database', async () => {
  expect(await renderViewAsText('caching', early, ms(600))).toContain('k1|0, stale|1|')
})
