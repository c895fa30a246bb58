import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { countSeeds, mergeRanges } from '../../../../src/platform/runner/campaign/generations.ts'
import {
  assignGenerations,
  type ShardingPlan,
} from '../../../../src/platform/runner/distributed/shards.ts'
import { parseShard } from '../../../../src/search/runs/shard.ts'

const getSlices = (division: ShardingPlan, scenario: number) =>
  [...assignGenerations(division, scenario)].flatMap(({ slices }) => slices)

it('gives every seed to exactly one shard', async () => {
  const upTo = (max: number) => fc.integer({ min: 1, max })
  await fc.assert(
    fc.property(upTo(5), upTo(5_000), upTo(9_000), upTo(40), (scenarios, first, count, shards) => {
      const seeds = { first, last: first + count - 1 }
      const slices = getSlices({ scenarios, seeds, shards }, scenarios - 1)
      expect(mergeRanges(slices.map((slice) => slice.seeds))).toEqual([seeds])
      expect(slices.reduce((sum, slice) => sum + countSeeds(slice.seeds), 0)).toBe(count)
      expect(slices.filter(({ shard }) => shard < 1 || shard > shards)).toEqual([])
    }),
  )
})

it.each([
  [1, 1_000_000, 1_000],
  [1, 100, 1],
  [32, 1_001, 0],
  [200, 15, 15],
])(
  'assigns %i scenarios of %i seeds to 16 shards whose loads differ by %i seeds',
  (scenarios, last, maxDifference) => {
    const loads = Array.from({ length: 16 }, () => 0)
    for (let scenario = 0; scenario < scenarios; scenario++)
      for (const { shard, seeds } of getSlices(
        { scenarios, seeds: { first: 1, last }, shards: 16 },
        scenario,
      ))
        loads[shard - 1]! += countSeeds(seeds)
    expect(Math.max(...loads) - Math.min(...loads)).toBe(maxDifference)
  },
)

it.each(['0/4', '5/4', '3', '/4', '1/0', '1.5/4', '1/99999999999'])(
  'rejects the shard %s',
  (text) => {
    expect(() => parseShard(text)).toThrow(`got '${text}'`)
  },
)
