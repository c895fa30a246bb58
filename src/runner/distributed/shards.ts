import { type Generation, generationLength, generationsOf } from '../campaign/generations.ts'
import { countOf, type SeedRange } from '../campaign/seed-range.ts'

/** What is divided, and among how many. */
export interface Division {
  readonly scenarios: number
  readonly seeds: SeedRange
  readonly shards: number
}

/** A generation, and which shard runs which of its seeds. */
export interface DealtGeneration extends Generation {
  readonly slices: readonly { readonly shard: number; readonly seeds: SeedRange }[]
}

/**
 * Deals the generations of a scenario out like cards, going on where the scenario before has ended. They stay whole, so
 * that a shard can play their games, unless there are too few to go round.
 */
export function* dealt({ scenarios, seeds, shards }: Division, scenario: number): Generator<DealtGeneration> {
  const whole = Math.floor(countOf(seeds) / generationLength)
  const cuts = scenarios * Math.max(1, whole) < shards ? shards : 1
  // A short last generation is no turn of its own, or else some shards would get nothing but short ones.
  let turn = scenario * Math.max(1, whole)
  for (const generation of generationsOf(seeds)) {
    const length = countOf(generation.seeds)
    const count = Math.min(cuts, length)
    const begin = (slice: number) => generation.seeds.first + Math.floor((slice * length) / count)
    const slices = Array.from({ length: count }, (_, slice) => ({
      shard: ((turn * count + slice) % shards) + 1,
      seeds: { first: begin(slice), last: begin(slice + 1) - 1 },
    }))
    turn++
    yield { ...generation, slices }
  }
}
