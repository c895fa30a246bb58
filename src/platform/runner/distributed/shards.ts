import { mergeShardCoverage } from '../../../search/systematic/call-coverage.ts'
import { isAboutUntestedCalls } from '../../../search/systematic/call-diagnostics.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { concatFindings, isPassing, type RangeFindings } from '../campaign/dispatcher.ts'
import {
  countSeeds,
  type Generation,
  SEEDS_PER_GENERATION,
  type SeedRange,
  splitIntoGenerations,
} from '../campaign/generations.ts'

/** The work to divide and the number of shards. */
export interface ShardingPlan {
  /** The number of scenarios. */
  readonly scenarios: number
  readonly seeds: SeedRange
  readonly shards: number
}

/**
 * A generation (a range of seeds, followed by guided runs) and the assignment of its
 * seeds to shards.
 */
export interface AssignedGeneration extends Generation {
  readonly slices: readonly { readonly shard: number; readonly seeds: SeedRange }[]
}

/**
 * Assigns a scenario's generations to shards round-robin, continuing from the previous scenario.
 * Generations stay whole so that a shard can execute their guided runs, unless there are fewer
 * generations than shards.
 */
export function* assignGenerations(
  { scenarios, seeds, shards }: ShardingPlan,
  scenarioIndex: number,
): Generator<AssignedGeneration> {
  const fullGenerations = Math.floor(countSeeds(seeds) / SEEDS_PER_GENERATION)
  const slicesPerGeneration = scenarios * Math.max(1, fullGenerations) < shards ? shards : 1
  // A short final generation does not advance the rotation, or some shards would get only short
  // ones.
  let rotationIndex = scenarioIndex * Math.max(1, fullGenerations)
  for (const generation of splitIntoGenerations(seeds)) {
    const length = countSeeds(generation.seeds)
    const count = Math.min(slicesPerGeneration, length)
    const getSliceStart = (slice: number) =>
      generation.seeds.first + Math.floor((slice * length) / count)
    const slices = Array.from({ length: count }, (_, slice) => ({
      shard: ((rotationIndex * count + slice) % shards) + 1,
      seeds: { first: getSliceStart(slice), last: getSliceStart(slice + 1) - 1 },
    }))
    rotationIndex++
    yield { ...generation, slices }
  }
}

/** Combines the shards' systematic runs. As on one machine, only one failure counts. */
export function mergeSystematicRuns(
  scenario: Scenario,
  shards: readonly RangeFindings[],
): RangeFindings | undefined {
  const failing = shards.filter((shard) => !isPassing(shard))
  if (failing.length > 0) return sortBy(failing, ({ batch }) => batch.callCoverage?.runs ?? 0)[0]
  if (shards.length === 0) return undefined
  const { batch, ...findings } = concatFindings(scenario, shards)
  const callCoverage = mergeShardCoverage(shards.map((shard) => shard.batch.callCoverage!))
  const diagnostics = (batch.diagnostics ?? []).map((found) =>
    isAboutUntestedCalls(found) ? { ...found, message: `in one shard, ${found.message}` } : found,
  )
  return { ...findings, batch: { ...batch, callCoverage, diagnostics } }
}
