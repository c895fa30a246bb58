/** An inclusive range of integers. */
export interface SeedRange {
  readonly first: number
  readonly last: number
}

export function countSeeds({ first, last }: SeedRange): number {
  return last - first + 1
}

/** Splits a range into subranges of at most `length` seeds. */
export function* splitRange({ first, last }: SeedRange, length: number): Generator<SeedRange> {
  for (let begin = first; begin <= last; begin += length)
    yield { first: begin, last: Math.min(last, begin + length - 1) }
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
