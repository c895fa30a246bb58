import { type Scenario, verify } from 'lightcone'
import { expect, it } from 'vitest'
import told from '../../../scenarios/cassandra/verify/two-compare-and-sets.ts'
import { selectRules } from '../../../src/catalogue/systems/cassandra/bugs.ts'

const world = told as Scenario

it('of two compare-and-sets one at most succeeds in any of 29,329 states', () => {
  expect(verify(world)).toMatchObject({ verdict: 'verified', states: 29_329, depth: 41 })
})

it('CA2 overlooks-accepted-proposals lets both succeed after 29 steps', () => {
  const rules = selectRules('overlooks-accepted-proposals')
  const nodes = Object.fromEntries(
    Object.entries(world.nodes).map(([id, spec]) => {
      const options = spec.options as object
      return [id, { ...spec, options: 'rules' in options ? { ...options, rules } : options }]
    }),
  )
  expect(verify({ ...world, nodes })).toMatchObject({
    verdict: 'violated',
    violations: [{ property: 'linearizability', depth: 29 }],
  })
})
