import type { SystematicLimits } from '../../../search/systematic/systematic-search.ts'

/**
 * A block of seeds followed by guided runs, in which a search picks the faults as the run
 * proceeds. The number of guided runs depends only on these seeds, so generations are independent.
 */
export interface Generation {
  readonly seeds: SeedRange
  /** Index of the first guided run; `null` if there are none. */
  readonly firstGuidedRun: number | null
  /** Only the first generation has jitter and short-write runs, and searches between its seeds. */
  readonly isFirst?: boolean
  /** The systematic runs that come before the seeds. */
  readonly systematic?: SystematicWork | undefined
}

export interface SystematicWork extends Pick<SystematicLimits, 'shard' | 'resumeFrom'> {
  /** The runs get the budget of this many seeds. */
  readonly budget: number
  /** In wall-clock ms. */
  readonly timeLimitMs?: number
}

export const SEEDS_PER_GENERATION = 1_000

/** Splits a seed range into generations. */
export function* splitIntoGenerations(
  all: SeedRange,
  length = SEEDS_PER_GENERATION,
): Generator<Generation> {
  for (let first = all.first; first <= all.last; first += length) {
    const seeds = { first, last: Math.min(all.last, first + length - 1) }
    if (first > all.first) yield createLaterGeneration(seeds)
    else
      yield {
        seeds,
        firstGuidedRun: first,
        isFirst: true,
        systematic: { budget: countSeeds(seeds) },
      }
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

/** Splits a range into blocks, each as long as all those before it. */
export function splitByDoubling(all: SeedRange, firstLength: number): SeedRange[] {
  const blocks: SeedRange[] = []
  for (let first = all.first; first <= all.last; first = blocks.at(-1)!.last + 1) {
    const length = Math.max(firstLength, first - all.first)
    blocks.push({ first, last: Math.min(all.last, first + length - 1) })
  }
  return blocks
}

/** Returns the parts of the ranges that lie within `bounds`. */
export function clipRanges(ranges: readonly SeedRange[], bounds: SeedRange): SeedRange[] {
  return ranges
    .map(({ first, last }) => ({
      first: Math.max(first, bounds.first),
      last: Math.min(last, bounds.last),
    }))
    .filter(({ first, last }) => first <= last)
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
