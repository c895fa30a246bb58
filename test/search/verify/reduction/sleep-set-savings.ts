import type { Reductions, Scenario, Verification, VerifyBounds } from 'lightcone'
import { expect } from 'vitest'
import type { Shard } from '../../../../src/search/verify/shards/shard.ts'
import { Shards } from '../shards/in-process.ts'

function search(
  model: Scenario,
  bounds: VerifyBounds,
  reductions: Reductions,
  shardCount = 1,
  mutate?: (shard: Shard) => void,
): Verification {
  const shards = new Shards(shardCount, model, bounds, reductions, [], undefined, mutate)
  // Short rounds make even small searches move states between shards.
  shards.levels.statesPerRound = shardCount === 1 ? 1024 : Math.ceil(bounds.states! / 128)
  shards.run(shards.levels.rounds())
  return shards.conclude()
}

/** The results that do not depend on which steps are skipped. */
function summarize({
  verdict,
  states,
  levels,
  ends,
  unchanged,
  reached,
  violations,
}: Verification) {
  const depths = violations.map(({ property, depth, replays }) => [property, depth, replays])
  return { verdict, states, levels, ends, unchanged, reached, depths }
}

function summarizeExactly(result: Verification) {
  const plans = result.violations.map(({ plan }) => plan)
  return { ...summarize(result), generated: result.generated, plans }
}

/**
 * Returns how many steps sleep sets save, after asserting that they change no other result, and
 * that neither do batches or threads.
 * @param mutate Plants a bug in the search with sleep sets.
 */
export function countSavedSteps(
  model: Scenario,
  reductions: Reductions,
  overrides: VerifyBounds = {},
  mutate?: (shard: Shard) => void,
): number {
  const bounds = { states: 1_000, ...overrides }
  // Under a state constraint, steps are taken one by one, and none is skipped.
  const plain = search(model, { within: () => true, ...bounds }, reductions)
  const batched = search(model, bounds, { ...reductions, sleep: false })
  expect(summarizeExactly(batched)).toEqual(summarizeExactly(plain))
  const reduced = search(model, bounds, { ...reductions, sleep: true }, 1, mutate)
  expect(summarize(reduced)).toEqual(summarize(plain))
  const sharded = search(model, bounds, { ...reductions, sleep: true }, 3, mutate)
  expect(summarizeExactly(sharded)).toEqual(summarizeExactly(reduced))
  return plain.generated - reduced.generated
}
