/** The length of an entry, which starts with its key, followed by the offsets of its fields. */
const entryLength = 5
export const resultOffset = 2
export const deltaHighOffset = 3
export const deltaLowOffset = 4

const entriesMax = 1 << 18

/**
 * A direct-mapped cache from a pair of integers, not both 0, to an id and the change that it makes
 * to a state's fingerprint. The caller supplies each key's hash.
 */
export class PairCache {
  entries = new Int32Array(entryLength)
  private mask = 0
  private additions = 0

  /** Memory use in bytes. */
  get bytes(): number {
    return this.entries.byteLength
  }

  /** Returns the offset of a key's entry, or -1. */
  find(a: number, b: number, hash: number): number {
    const { entries } = this
    const entry = Math.imul(entryLength, hash & this.mask)
    return entries[entry] === a && entries[(entry + 1) | 0] === b ? entry : -1
  }

  /** Stores an entry in place of any other with that hash, and returns its offset. */
  add(a: number, b: number, hash: number, result: number, high: number, low: number): number {
    if (2 * ++this.additions > this.mask && this.mask + 1 < entriesMax) this.grow()
    const { entries } = this
    const entry = entryLength * (hash & this.mask)
    entries[entry] = a
    entries[entry + 1] = b
    entries[entry + resultOffset] = result
    entries[entry + deltaHighOffset] = high
    entries[entry + deltaLowOffset] = low
    return entry
  }

  /** Replaces the cache by an empty one that is four times as large. */
  private grow(): void {
    const length = Math.min(entriesMax, 4 * (this.mask + 1))
    this.entries = new Int32Array(entryLength * length)
    this.mask = length - 1
  }
}
