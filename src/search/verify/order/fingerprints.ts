import { GrowingInts } from './growing-ints.ts'

/** Below this many slots, the table grows 16-fold instead of doubling. */
const smallTableSlots = 1 << 16

/**
 * The two halves of a 64-bit state hash. Under symmetry, it is shared by all permutations of the
 * state.
 */
export interface Fingerprint {
  readonly high: number
  readonly low: number
}

export function isFingerprintLess(
  high: number,
  low: number,
  otherHigh: number,
  otherLow: number,
): boolean {
  return high < otherHigh || (high === otherHigh && low < otherLow)
}

/**
 * A set of 64-bit fingerprints, with ids assigned from 0 in insertion order. It is an
 * open-addressing hash table of ids over a list of fingerprints. The spare bits of a slot hold part
 * of the fingerprint, so most mismatches are detected without reading the list. States with equal
 * fingerprints are treated as equal (hash compaction: Wolper & Leroy 1993).
 */
export class FingerprintSet {
  /** The high and low half of each fingerprint, interleaved. */
  private readonly halves = new GrowingInts(32)
  private slots = new Int32Array(32)
  /**
   * Selects the slot index from `low`, and the id + 1 from a slot. A slot's other bits come from
   * `high`.
   */
  private mask = 31

  get size(): number {
    return this.halves.length >>> 1
  }

  /** Memory use in bytes. */
  get bytes(): number {
    return this.slots.byteLength + this.halves.bytes
  }

  getHigh(index: number): number {
    return this.halves.items[2 * index]!
  }

  getLow(index: number): number {
    return this.halves.items[2 * index + 1]!
  }

  /** Adds a fingerprint. Returns false if it was already present. */
  add(high: number, low: number): boolean {
    if (this.find(high, low) >= 0) return false
    this.append(high, low)
    return true
  }

  /** Adds a fingerprint that is known to be absent. */
  private append(high: number, low: number): void {
    const { halves } = this
    const offset = halves.length
    halves.length += 2
    halves.grow(halves.length)
    halves.items[offset] = high
    halves.items[offset + 1] = low
    if (halves.length > this.mask) this.grow(halves.length)
    else this.put(high, low, this.size)
  }

  /** Returns the id of a fingerprint, or -1. */
  find(high: number, low: number): number {
    const { slots, mask } = this
    const halves = this.halves.items
    for (let slot = low & mask; ; slot = (slot + 1) & mask) {
      const entry = slots[slot]!
      if (entry === 0) return -1
      if (((entry ^ high) & ~mask) !== 0) continue
      const offset = 2 * ((entry & mask) - 1)
      if (halves[offset] === high && halves[offset + 1] === low) return offset >>> 1
    }
  }

  private put(high: number, low: number, idPlusOne: number): void {
    const { slots, mask } = this
    let slot = low & mask
    while (slots[slot] !== 0) slot = (slot + 1) & mask
    slots[slot] = (high & ~mask) | idPlusOne
  }

  private grow(length: number): void {
    // Grow faster while small, because each resize rehashes everything.
    const factor = this.mask < smallTableSlots ? 16 : 2
    while (length > this.mask) this.mask = factor * (this.mask + 1) - 1
    this.slots = new Int32Array(this.mask + 1)
    // The load factor is at most 1/2.
    this.halves.grow(this.mask + 1)
    for (let index = 0; index < this.size; index++)
      this.put(this.getHigh(index), this.getLow(index), index + 1)
  }
}
