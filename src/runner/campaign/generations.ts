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
  for (let first = all.first; first <= all.last; first += length) {
    const seeds = { first, last: Math.min(all.last, first + length - 1) }
    yield first > all.first
      ? createLaterGeneration(seeds)
      : { seeds, firstGuidedRun: all.first < all.last ? all.first : null }
  }
}

/**
 * Creates a generation after the first. Each seed reserves 1,000 guided run indices, so generations
 * never overlap; the modulus keeps the indices safe integers.
 */
export function createLaterGeneration(seeds: SeedRange): Generation {
  return { seeds, firstGuidedRun: (seeds.first % 1e12) * 1_000 }
}

/** An inclusive range of integers. */
export interface SeedRange {
  readonly first: number
  readonly last: number
}

export function countSeeds({ first, last }: SeedRange): number {
  return last - first + 1
}

/** Sorts ranges and merges those that overlap or are adjacent. */
export function mergeRanges(ranges: readonly SeedRange[]): SeedRange[] {
  const merged: { first: number; last: number }[] = []
  for (const { first, last } of ranges.toSorted((a, b) => a.first - b.first)) {
    const previous = merged.at(-1)
    if (previous !== undefined && first <= previous.last + 1)
      previous.last = Math.max(previous.last, last)
    else merged.push({ first, last })
  }
  return merged
}
