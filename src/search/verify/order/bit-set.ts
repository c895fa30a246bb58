import { GrowingInts } from './growing-ints.ts'

/** A growable set of non-negative integers. */
export class BitSet {
  private readonly words = new GrowingInts()

  get bytes(): number {
    return this.words.bytes
  }

  /** Adds a number. Returns false if it was already present. */
  add(value: number): boolean {
    const wordIndex = value >>> 5
    this.words.grow(wordIndex + 1)
    const { items } = this.words
    const bit = 1 << (value & 31)
    if ((items[wordIndex]! & bit) !== 0) return false
    items[wordIndex]! |= bit
    return true
  }

  has(value: number): boolean {
    return (this.words.items[value >>> 5]! & (1 << (value & 31))) !== 0
  }

  clear(): void {
    this.words.items.fill(0)
  }
}
