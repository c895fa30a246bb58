import { ms, type Scenario, verify } from 'lightcone'
import { expect, it } from 'vitest'
import leases from '../../../scenarios/raft/verify/lease-outlives-the-patience-of-followers.ts'
import preVotes from '../../../scenarios/raft/verify/pre-votes-while-time-passes.ts'

it("Raft lease reads are stale only if the leader's lease outlasts its followers' timeout", () => {
  const scenario: Scenario = leases
  const { verdict, violations } = verify(scenario)
  expect(verdict).toBe('shown')
  expect(violations).toMatchObject([{ property: 'no stale read', depth: 23, replays: true }])
  const { n2, ...others } = scenario.nodes
  const alike = {
    ...scenario,
    nodes: { ...others, n1: n2!, n2: n2! },
    holds: scenario.violates,
    violates: [],
  }
  const bounds = { clock: { tick: ms(100), until: ms(400) } }
  expect(verify(alike, { bounds })).toMatchObject({ verdict: 'verified' })
})

it('Raft with pre-vote satisfies the properties of Figure 3 for three clock ticks', () => {
  expect(verify(preVotes as Scenario)).toMatchObject({ verdict: 'verified', states: 54_914 })
})
