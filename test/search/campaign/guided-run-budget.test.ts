import { at, ms, pause, type Scenario, scenario } from 'lightcone'
import { replicatedLogSuite } from 'lightcone/conformance'
import { raft } from 'lightcone/raft'
import { expect, it } from 'vitest'
import election from '../../../bench/search-targets/tuned/election.js'
import {
  computeGuidedBudget,
  countAffordableGuidedRuns,
  hasGuidedRuns,
  type SearchEffort,
} from '../../../src/search/campaign/guided-run-budget.ts'
import { plainRaft } from '../guided/scenarios.ts'

/** Counts all guided runs that follow the seeds, if every run has 1,000 events. */
function countRuns(scenario: Scenario, seeds: number, effort: SearchEffort = 'full'): number {
  if (!hasGuidedRuns(scenario)) return 0
  for (let guidedRuns = 0; ;) {
    const tally = {
      seeds,
      events: 1_000 * seeds,
      guidedRuns,
      eventsOfGuidedRuns: 1_000 * guidedRuns,
    }
    const batchSize = countAffordableGuidedRuns(scenario, tally, effort)
    if (batchSize === 0) return guidedRuns
    guidedRuns += batchSize
  }
}

it('follows the default 100 seeds with hundreds of runs, and a few seeds with fewer', () => {
  expect(countRuns(plainRaft(), 100)).toBeGreaterThan(200)
  expect(countRuns(plainRaft(), 50)).toBeLessThan(50)
  expect(countRuns(plainRaft(), 15)).toBeLessThan(6)
  expect(countRuns(plainRaft(), 100, 'light')).toBeLessThan(50)
})

it('extends the search of a cheap scenario, unless it has few seeds', () => {
  expect(countRuns(plainRaft(), 100, 'extended')).toBe(707)
  expect(countRuns(plainRaft(), 99, 'extended')).toBe(countRuns(plainRaft(), 99))
})

it.each([
  ['large runs', plainRaft(), 6_000],
  ['a suite', replicatedLogSuite(raft), 1_000],
  ['programs', election, 1_000],
])('does not extend the search of %s', (_name, subject, eventsPerSeed) => {
  const tally = { seeds: 100, events: 100 * eventsPerSeed, guidedRuns: 0, eventsOfGuidedRuns: 0 }
  expect(computeGuidedBudget(subject, tally, 'extended')).toBe(
    computeGuidedBudget(subject, tally, 'full'),
  )
})

it('gives a long range of seeds as many runs as its generations get one by one', () => {
  expect(countRuns(plainRaft(), 4_000) / countRuns(plainRaft(), 1_000)).toBeCloseTo(4, 1)
})

it('makes no runs without fault generators', () => {
  expect(countRuns(plainRaft(undefined, [at(ms(300), pause('n1'))]), 100)).toBe(0)
})

it('makes as many runs for a swarm whose default parameters have no faults', () => {
  const { nodes, faults, until } = plainRaft()
  const createSwarm = (values) =>
    scenario({ isFaulty: false }, ({ isFaulty }) => ({
      title: 'Swarm',
      nodes,
      until,
      faults: isFaulty ? faults : [],
      swarm: { isFaulty: values },
    }))
  expect(countRuns(createSwarm([false, true]), 100)).toBe(countRuns(plainRaft(), 100))
  expect(countRuns(createSwarm([false]), 100)).toBe(0)
})
