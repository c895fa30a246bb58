import { type SeedRange, splitRange } from './seed-range.ts'

/**
 * A block of seeds followed by guided runs, in which a search picks the faults as the run
 * proceeds. The number of guided runs depends only on these seeds, so generations are independent.
 */
export interface Generation {
  readonly seeds: SeedRange
  /** Index of the first guided run; `null` if there are none. */
  readonly firstGuidedRun: number | null
}

export const SEEDS_PER_GENERATION = 1_000

/** Splits a seed range into generations. A range of one seed gets no guided runs. */
export function* splitIntoGenerations(
  all: SeedRange,
  length = SEEDS_PER_GENERATION,
): Generator<Generation> {
  for (const seeds of splitRange(all, length))
    yield seeds.first > all.first
      ? createLaterGeneration(seeds)
      : { seeds, firstGuidedRun: all.first < all.last ? all.first : null }
}

/**
 * Creates a generation after the first. Each seed reserves 1,000 guided run indices, so generations
 * never overlap; the modulus keeps the indices safe integers.
 */
export function createLaterGeneration(seeds: SeedRange): Generation {
  return { seeds, firstGuidedRun: (seeds.first % 1e12) * 1_000 }
}
