import type { QueuedState } from './order.ts'

/** A model-checker state that owns a copy of its vector (its encoding as integers). */
export class CopiedState implements QueuedState {
  /** The copied vector. The fields are described in `QueuedState`. */
  chunk: Int32Array = new Int32Array(256)
  readonly start = 0
  length = 0
  /** The state's id in the visited set. */
  index = 0
  /** The halves of its 64-bit hash. */
  high = 0
  low = 0

  /** Copies the state whose vector is in `items` at `start`. */
  copyFrom(
    items: Int32Array,
    start: number,
    length: number,
    index: number,
    high: number,
    low: number,
  ): void {
    if (this.chunk.length < length) this.chunk = new Int32Array(2 * length)
    for (let i = 0; i < length; i++) this.chunk[i] = items[start + i]!
    this.length = length
    this.index = index
    this.high = high
    this.low = low
  }
}
