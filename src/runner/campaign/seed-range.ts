/** Whole numbers from `first` to `last`, both included. */
export interface SeedRange {
  readonly first: number
  readonly last: number
}

/** How many they are. */
export function countOf({ first, last }: SeedRange): number {
  return last - first + 1
}

/** The range in parts of at most `length` seeds. */
export function* partsOf({ first, last }: SeedRange, length: number): Generator<SeedRange> {
  for (let begin = first; begin <= last; begin += length)
    yield { first: begin, last: Math.min(last, begin + length - 1) }
}

/** The same seeds in order, each once, in as few ranges as can be. */
export function joined(ranges: readonly SeedRange[]): SeedRange[] {
  const all: { first: number; last: number }[] = []
  for (const { first, last } of ranges.toSorted((a, b) => a.first - b.first)) {
    const before = all.at(-1)
    if (before !== undefined && first <= before.last + 1) before.last = Math.max(before.last, last)
    else all.push({ first, last })
  }
  return all
}
