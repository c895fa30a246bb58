// A dense run is a seed for a test with generated operations. Most ordinary seeds have a short list
// and no fault; this one takes the longest of several lists, and fails calls at a high, even rate.
// A long run fails calls in the same way, but also serves nested lists and tests without faults.

/** Dense, long and systematic runs take the longest of this many lists. */
export const longListSamples = 16

/** Saved failures store this label. */
export function formatDenseSeed(number: number): string {
  return `dense ${number}`
}

/** Also recognizes a seed that shrinking has redrawn, such as `dense 3~1`. */
export function isDenseSeed(seed: string): boolean {
  return /^dense -?\d+(?:~\d+)?$/.test(seed)
}

/** Saved failures store this label. */
export function formatLongSeed(number: number): string {
  return `long ${number}`
}

/** Also recognizes a redrawn seed, and that of a sample, such as `long 3/test/0`. */
export function isLongSeed(seed: string): boolean {
  return /^long -?\d+(?:$|[~/])/.test(seed)
}

/** Returns the first of the longest lists. */
export function drawLongest(
  count: number,
  draw: (index: number) => readonly unknown[],
): readonly unknown[] {
  const lists = Array.from({ length: count }, (_, index) => draw(index))
  return lists.reduce((longest, list) => (list.length > longest.length ? list : longest))
}
