import { expect, it } from 'vitest'
import { findOtherFailures } from '../../../src/failures/shrink/other-failures.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { countedBoots, failingAfter, fewBoots } from './counted-boots.ts'
import { forgetfulVoters } from './forgetful-voters.ts'

const property = 'one leader a term'
const own = planOf(forgetfulVoters, 11)

it('finds the failures of the next seeds', { tags: 'slow' }, () => {
  const found = findOtherFailures(forgetfulVoters, own, property)
  expect(found).toHaveLength(4)
  for (const plan of found) {
    expect(Number(plan.seed)).toBeGreaterThan(11)
    expect(simulate(forgetfulVoters, { plan }).violations[0]?.property).toBe(property)
  }
})

it('searches further guided runs for a plan from a guided run', { tags: 'slow' }, () => {
  const found = findOtherFailures(forgetfulVoters, { ...own, seed: 'game 1' }, property)
  expect(found.length).toBeGreaterThan(0)
  for (const { seed } of found) expect(seed).toMatch(/^game /)
})

it('stops when its budget is spent or on request', { tags: 'slow' }, () => {
  expect(findOtherFailures(countedBoots, failingAfter(1), fewBoots.name)).toEqual([])
  expect(findOtherFailures(forgetfulVoters, own, property, { stop: () => true })).toEqual([])
})
