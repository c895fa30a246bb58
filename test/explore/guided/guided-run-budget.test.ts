import { at, ms, pause, type Scenario, scenario } from 'lightcone'
import { expect, it } from 'vitest'
import {
  countAffordableGuidedRuns,
  hasGuidedRuns,
  type SearchEffort,
} from '../../../src/explore/guided/guided-run-budget.ts'
import { plainRaft } from './scenarios.ts'

/** Counts all guided runs that follow the seeds, if every run has 1,000 events. */
function countRuns(scenario: Scenario, seeds: number, effort: SearchEffort = 'full'): number {
  if (!hasGuidedRuns(scenario)) return 0
  for (let games = 0; ; ) {
    const tally = { seeds, events: 1_000 * seeds, games, eventsOfGames: 1_000 * games }
    const batchSize = countAffordableGuidedRuns(scenario, tally, effort)
    if (batchSize === 0) return games
    games += batchSize
  }
}

it('follows the default 100 seeds with hundreds of runs, and a few seeds with fewer', () => {
  expect(countRuns(plainRaft(), 100)).toBeGreaterThan(200)
  expect(countRuns(plainRaft(), 50)).toBeLessThan(50)
  expect(countRuns(plainRaft(), 15)).toBeLessThan(6)
  expect(countRuns(plainRaft(), 100, 'light')).toBeLessThan(50)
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
