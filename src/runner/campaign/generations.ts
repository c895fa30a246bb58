import { partsOf, type SeedRange } from './seed-range.ts'

/** Seeds after which an adversary plays the games that they alone have earned: it needs to know nothing of other generations. */
export interface Generation {
  readonly seeds: SeedRange
  /** The number of its first game; `null` where none is played. */
  readonly firstGame: number | null
}

/** How many seeds a generation has. */
export const generationLength = 1_000

/** The generations of a run. A single seed is meant by itself, and earns no games. */
export function* generationsOf(all: SeedRange, length = generationLength): Generator<Generation> {
  for (const seeds of partsOf(all, length))
    yield seeds.first > all.first
      ? laterGeneration(seeds)
      : { seeds, firstGame: all.first < all.last ? all.first : null }
}

/** One whose games are none of those before it: each seed has a thousand numbers for them, which stay safe integers. */
export function laterGeneration(seeds: SeedRange): Generation {
  return { seeds, firstGame: (seeds.first % 1e12) * 1_000 }
}
