import type { QueuedState } from './order.ts'

/** A state that owns a copy of its vector. */
export class CopiedState implements QueuedState {
  /** The copied vector. The fields are described in `QueuedState`. */
  chunk: Int32Array = new Int32Array(256)
  readonly start = 0
  length = 0
  index = 0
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
