import { simulate, withParameters } from 'lightcone'
import { expect, it } from 'vitest'
import diskIsLost from '../../../scenarios/consistent-hashing/a-disk-is-lost-while-nodes-join.ts'
import swarm from '../../../scenarios/consistent-hashing/swarm-test.ts'

it('the swarm finds the late hello within 1,000 seeds', { tags: 'slow' }, () => {
  const planted = withParameters(swarm, { bug: 'trusts-a-late-hello' })
  const seeds = Array.from({ length: 1_000 }, (_, index) => index + 1)
  const seed = seeds.find((seed) => simulate(planted, { seed }).violations.length > 0)
  expect(seed).toBeDefined()
  expect(simulate(swarm, { seed }).violations).toEqual([])
})

it("allows for slow anti-entropy (seed 1218) and for losing all of an incarnation's hellos (2830)", {
  tags: 'slow',
}, () => {
  for (const seed of [1218, 2830]) expect(simulate(diskIsLost, { seed }).verdict).toBe('passed')
})
