/** The integers per successor, followed by the offsets of its fields. */
export const successorStride = 6
/** The step's offset in `NodeSteps`. */
export const successorStepAt = 0
/** The node that takes the step. */
export const successorNodeAt = 1
/** The successor's fingerprint. */
export const successorHighAt = 2
export const successorLowAt = 3
/** The successor's id in the visited set. */
export const successorIdAt = 4
/** The offset of the parent's vector or, once the successor is enqueued, of its own. */
export const successorVectorAt = 5

/** Successors whose fingerprints were predicted by `Lookahead`, as rows of integers. */
export class SuccessorBatch {
  items = new Int32Array(0)
  /** The end of the last row. */
  end = 0

  /** Empties the batch and makes room for `count` successors. */
  clear(count: number): void {
    this.end = 0
    if (successorStride * count <= this.items.length) return
    this.items = new Int32Array(2 * successorStride * count)
  }
}
