/** The integers per successor, followed by the offsets of its fields. */
export const successorStride = 10
/** The step's offset in `NodeSteps`. */
export const successorStepOffset = 0
/** The node that takes the step. */
export const successorNodeOffset = 1
/** The halves of the successor's 64-bit fingerprint. */
export const successorHighOffset = 2
export const successorLowOffset = 3
/** The successor's id in the visited set. */
export const successorIdOffset = 4
/**
 * The position of the parent's vector (its encoding as integers) or, once the successor is
 * enqueued, of its own.
 */
export const successorVectorOffset = 5
/** The halves of its key in the visited set. Under symmetry, that differs from its fingerprint. */
export const successorKeyHighOffset = 6
export const successorKeyLowOffset = 7
/** Its tuple in `MemoryUpdates`, or -1 if the step changes no memory. */
export const successorMemoriesOffset = 8
/** The groups that the step puts to sleep, as a bit set. */
export const successorSleepersOffset = 9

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
