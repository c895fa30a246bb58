import { sumBy } from '../../../simulator/data/collections.ts'

/** A growable array of 32-bit integers. */
export class GrowingInts {
  items: Int32Array
  length = 0

  constructor(capacity = 16) {
    this.items = new Int32Array(capacity)
  }

  /** Memory use in bytes. */
  get bytes(): number {
    return this.items.byteLength
  }

  /** A copy of the contents. */
  get all(): Int32Array {
    return this.items.slice(0, this.length)
  }

  push(item: number): void {
    if (this.length === this.items.length) this.grow(this.length + 1)
    this.items[this.length++] = item
  }

  /** Ensures the given capacity. */
  grow(capacity: number): void {
    if (capacity <= this.items.length) return
    const grown = new Int32Array(Math.max(capacity, this.items.length * 2))
    grown.set(this.items)
    this.items = grown
  }
}

/** The memory that the given tables occupy together. */
export function sumBytes(parts: readonly ({ readonly bytes: number } | null)[]): number {
  return sumBy(parts, (part) => part?.bytes ?? 0)
}
