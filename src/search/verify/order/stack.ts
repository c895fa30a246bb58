import { CopiedState } from './copied-state.ts'
import { GrowingInts } from './growing-ints.ts'

/**
 * The integers after each vector (an encoded state): state id, the high and low halves of its
 * 64-bit hash, depth and vector length.
 */
const trailerLength = 5

/**
 * A LIFO queue of states. It also holds a copy of the last popped state, because that state's
 * successors overwrite its record.
 */
export class StateStack extends CopiedState {
  depth = -1
  /** The number of queued states. */
  size = 0
  private readonly items = new GrowingInts(4096)

  /** Memory use in bytes. */
  get bytes(): number {
    return this.items.bytes
  }

  push(
    vector: Int32Array,
    length: number,
    index: number,
    high: number,
    low: number,
    depth: number,
  ): void {
    const top = this.items.length
    const needed = top + length + trailerLength
    this.items.grow(needed)
    const { items } = this.items
    for (let i = 0; i < length; i++) items[top + i] = vector[i]!
    items[needed - 5] = index
    items[needed - 4] = high
    items[needed - 3] = low
    items[needed - 2] = depth
    items[needed - 1] = length
    this.items.length = needed
    this.size++
  }

  /** Pops the top state and makes it the current one. Returns false if the stack is empty. */
  pop(): boolean {
    if (this.size === 0) return false
    const { items, length: top } = this.items
    const length = items[top - 1]!
    this.size--
    const start = top - trailerLength - length
    this.items.length = start
    this.depth = items[top - 2]!
    this.copyFrom(items, start, length, items[top - 5]!, items[top - 4]!, items[top - 3]!)
    return true
  }
}
