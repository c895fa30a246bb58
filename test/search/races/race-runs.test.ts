import { deserialize, serialize } from 'node:v8'
import { expect, test } from 'vitest'
import { races, serviceFaults, simulate } from '../../../src/engine.ts'
import { Campaign } from '../../../src/search/campaign/campaign.ts'
import { computeRaceBudget } from '../../../src/search/races/race-runs.ts'
import { RaceSearch } from '../../../src/search/races/race-search.ts'
import { createRunOptions } from '../../../src/search/runs/run-sequence.ts'
import { mergeShardCoverage } from '../../../src/search/systematic/call-coverage.ts'
import { createCounters, listRaceRuns } from './counter-scenario.ts'

test.each([
  ['races()', races(), 750_000],
  ['serviceFaults()', serviceFaults(), 300_000],
  ['faults without delays', serviceFaults({ exclude: ['delay'] }), 0],
])('the budget of a large test under %s', (_name, source, budget) => {
  const size = { seedCount: 20, baselineCost: 5_000, earlierCost: 900_000 }
  expect(computeRaceBudget(createCounters(source), size)).toBe(budget)
})

test('a search makes the same runs if their calls come from another process', () => {
  const counters = createCounters(serviceFaults())
  const search = new RaceSearch(counters, 1)
  for (const expected of listRaceRuns(counters, 30))
    search.runNext((plan) => {
      expect(plan).toEqual(expected.plan)
      const run = simulate(counters, createRunOptions(plan))
      return { ...run, calls: deserialize(serialize(run.calls)) }
    })
})

test('the race and dense runs of shards add up', () => {
  const none = { calls: [], singleFaults: 0, pairs: 0 }
  const shard = { ...none, runs: 1, skipped: none, raceRuns: 3, denseRuns: 2 }
  expect(mergeShardCoverage([shard, { ...shard, hasUntriedChanges: true }])).toMatchObject({
    raceRuns: 6,
    denseRuns: 4,
    hasUntriedChanges: true,
  })
})

test('first seeds that end in an expected failure do not end the search', () => {
  const counters = createCounters(races())
  const search = new RaceSearch(counters, 1)
  search.runNext((plan) => ({ ...simulate(counters, createRunOptions(plan)), verdict: 'violated' }))
  expect(search.upcomingPlans.map(({ seed }) => seed)).toEqual(['race 1.1'])
})

test('race runs get a quarter of a time limit, and a continued stage does not repeat them', () => {
  const counters = createCounters(serviceFaults())
  const labels = new Set<string>()
  let runCount = 0
  const campaign = new Campaign(counters, (options) => {
    runCount++
    labels.add(options.plan.seed)
    return simulate(counters, options)
  })
  for (const raceRuns of [5, 10]) {
    runCount = 0
    campaign.runSystematic(1, 1, {
      isOutOfTime: (share = 1) => runCount >= 20 * share,
      resumeFrom: campaign.searchPosition ?? { number: 1, postponed: 0 },
    })
    expect(campaign.batch.callCoverage).toMatchObject({ raceRuns, hasUntriedChanges: true })
  }
  expect([...labels]).toEqual(['systematic 1', 'race 1', 'race 6'])
})

test('a shard has at least the budget of one machine, although it has made fewer runs', () => {
  const scenario = createCounters(serviceFaults())
  const size = { seedCount: 100, baselineCost: 2000, earlierCost: 600_000 }
  const shardSize = { ...size, earlierCost: 200_000, shardCount: 3 }
  expect(computeRaceBudget(scenario, shardSize)).toBeGreaterThanOrEqual(
    computeRaceBudget(scenario, size),
  )
})
