import { guardedStore, type Scenario, verify } from 'lightcone'
import { expect, it } from 'vitest'
import told from '../../../scenarios/redlock/verify/two-workers-and-one-server.ts'

const world = told as Scenario

it('fencing tokens give two workers mutual exclusion in all 37,262 states', () => {
  expect(verify(world)).toMatchObject({ verdict: 'verified', states: 37_262 })
})

it('a store that ignores fencing tokens accepts a late write after 14 steps', () => {
  const careless = {
    ...world,
    nodes: { ...world.nodes, store: guardedStore({ checksTokens: false }) },
  }
  const { verdict, violations } = verify(careless)
  expect(verdict).toBe('violated')
  expect(violations).toMatchObject([{ property: 'mutual exclusion at the store', depth: 14 }])
})
