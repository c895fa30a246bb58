import { UsageError } from './errors.ts'

/**
 * Returns the candidate closest to a mistyped word by edit distance; `null` if there is a tie, or
 * if more than a third of the letters differ.
 */
export function findNearest(word: string, candidates: readonly string[]): string | null {
  let found: string | null = null
  let distanceMin = Infinity
  for (const candidate of candidates) {
    const distance = editDistance(word.toLowerCase(), candidate.toLowerCase())
    if (distance === distanceMin) found = null
    if (distance >= distanceMin) continue
    distanceMin = distance
    found = candidate
  }
  const letters = Math.max(word.length, found?.length ?? 0)
  return distanceMin <= Math.max(1, Math.floor(letters / 3)) ? found : null
}

/**
 * Returns a suggestion such as ` Did you mean 'n3'?` to append to an error message, or an empty
 * string.
 */
export function didYouMean(word: string, candidates: readonly string[]): string {
  const suggestion = findNearest(word, candidates)
  return suggestion === null ? '' : ` Did you mean '${suggestion}'?`
}

/**
 * Returns the one of `names` that `text` spells.
 * @param expected Follows "Expected" in the message, such as `a strategy: adversary, random`.
 * @throws UsageError that suggests the nearest name.
 */
export function parseName<Name extends string>(
  text: string,
  names: readonly Name[],
  expected: string,
): Name {
  const found = names.find((name) => name === text)
  if (found !== undefined) return found
  throw new UsageError(`Expected ${expected}, got '${text}'.${didYouMean(text, names)}`)
}

/**
 * The restricted Damerau–Levenshtein (optimal string alignment) distance: the number of insertions,
 * deletions, substitutions and adjacent swaps.
 */
export function editDistance(from: string, to: string): number {
  let beforeLast: number[] = []
  let last = Array.from({ length: to.length + 1 }, (_, j) => j)
  for (let i = 1; i <= from.length; i++) {
    const row = [i]
    for (let j = 1; j <= to.length; j++) {
      const replaced = last[j - 1]! + (from[i - 1] === to[j - 1] ? 0 : 1)
      let distance = Math.min(replaced, last[j]! + 1, row[j - 1]! + 1)
      const swapped = i > 1 && j > 1 && from[i - 1] === to[j - 2] && from[i - 2] === to[j - 1]
      if (swapped) distance = Math.min(distance, beforeLast[j - 2]! + 1)
      row.push(distance)
    }
    beforeLast = last
    last = row
  }
  return last[to.length]!
}
