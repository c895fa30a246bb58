import { mix } from '../../../simulator/kernel/mix.ts'

/** An open-addressing hash map from a pair of integers, the first non-negative, to an integer. */
export class PairTable {
  // Start small, so that `grow` runs before V8 optimizes this code. A first call afterwards would
  // deoptimize it.
  private slots = new Int32Array(3 * 16)
  private mask = 15
  private size = 0

  /** Memory use in bytes. */
  get bytes(): number {
    return this.slots.byteLength
  }

  /** Returns the pair's value, or -1. */
  get(a: number, b: number): number {
    const { slots, mask } = this
    for (let slot = hash(a, b) & mask; ; slot = (slot + 1) & mask) {
      const offset = 3 * slot
      const key = slots[offset]!
      if (key === 0) return -1
      if (key === a + 1 && slots[offset + 1] === b) return slots[offset + 2]!
    }
  }

  /** Adds a pair, which must be absent. */
  add(a: number, b: number, value: number): void {
    if (++this.size * 2 > this.mask) this.grow()
    this.put(a, b, value)
  }

  private put(a: number, b: number, value: number): void {
    const { slots, mask } = this
    let slot = hash(a, b) & mask
    while (slots[3 * slot] !== 0) slot = (slot + 1) & mask
    slots[3 * slot] = a + 1
    slots[3 * slot + 1] = b
    slots[3 * slot + 2] = value
  }

  private grow(): void {
    const before = this.slots
    this.mask = 2 * this.mask + 1
    this.slots = new Int32Array(3 * (this.mask + 1))
    for (let offset = 0; offset < before.length; offset += 3)
      if (before[offset] !== 0)
        this.put(before[offset]! - 1, before[offset + 1]!, before[offset + 2]!)
  }
}

function hash(a: number, b: number): number {
  return mix(Math.imul(a, 0x9e3779b1) ^ Math.imul(b, 0x85ebca77))
}
