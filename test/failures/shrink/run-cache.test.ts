import { simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { RunCache } from '../../../src/failures/shrink/run-cache.ts'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { restrictToProperty, TrialRunner } from '../../../src/failures/trials/trial-runner.ts'
import lock, { mutualExclusion } from '../../front-ends/testing/lock-server.ts'

const { name } = mutualExclusion
const restricted = restrictToProperty(lock, name)
const { plan, endedAt, events } = Array.from({ length: 10 }, (_, seed) =>
  simulate(restricted, { seed }),
).find(({ verdict }) => verdict === 'violated')

it('a run is reused for a plan that differs only in a later end', () => {
  const cache = new RunCache(lock, name)
  const shorter = { ...plan, until: endedAt + 1 }
  expect(cache.get(plan).run.trace).toBe(cache.get(shorter).run.trace)
  expect(cache.get(shorter).run.plan).toBe(shorter)
})

it('a cached run equals a new one, for any end and event limit', () => {
  const cache = new RunCache(lock, name)
  const summarize = ({ hash, verdict, endedAt }) => ({ hash, verdict, endedAt })
  for (const faults of [plan.faults, []])
    for (const until of [endedAt - 1, endedAt, lock.until, endedAt + 1, endedAt - 1])
      for (const limit of [events - 1, lock.events, events, events - 1]) {
        const variant = { ...plan, faults, until }
        const expected = simulate({ ...restricted, events: limit }, { plan: variant })
        expect(summarize(cache.get(variant, limit).run)).toEqual(summarize(expected))
      }
})

it('shrinking has the same result with a cache', () => {
  const { run: _, ...expected } = shrink(lock, plan, name)
  expect(shrink(lock, plan, name, { cache: new RunCache(lock, name) })).toMatchObject(expected)
})

it('only the first trials of nodes without processes are recorded', () => {
  const trials = new TrialRunner(lock, name).useCache(new RunCache(lock, name))
  expect(trials.run(plan).trace).toBeDefined()
  for (let until = 1; until <= 10; until++) trials.run({ ...plan, until })
  expect(trials.run(plan).trace).toBeUndefined()
  expect(trials.record(plan).trace).toBe(trials.record(plan).trace)
})
