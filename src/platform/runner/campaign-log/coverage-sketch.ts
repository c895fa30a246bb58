import { partitionPoint } from '../../../simulator/data/collections.ts'
import { mix } from '../../../simulator/kernel/mix.ts'

/** The count is exact up to this size, and has a relative standard error of 1/√size beyond it. */
const SKETCH_SIZE = 4_096

/**
 * Estimates the number of distinct coverage points with a k-minimum-values sketch. A long campaign
 * reaches too many to store, so only the k smallest hashes are kept; their density gives the total.
 */
export class CoverageSketch {
  private readonly smallestHashes: number[] = []

  /** @param entries campaign log entries, each with its coverage points (`situations`) */
  constructor(entries: readonly { readonly situations: readonly number[] }[] = []) {
    for (const { situations } of entries) this.add(situations)
  }

  /**
   * Adds coverage points, which are hashes of abstract states. Returns the points that changed the
   * sketch: adding only those rebuilds the same sketch.
   */
  add(points: readonly number[]): number[] {
    return points.filter((point) => this.insert(mix(point) >>> 0))
  }

  get size(): number {
    const { smallestHashes } = this
    return smallestHashes.length < SKETCH_SIZE
      ? smallestHashes.length
      : Math.round(((SKETCH_SIZE - 1) * 2 ** 32) / smallestHashes.at(-1)!)
  }

  private insert(hash: number): boolean {
    const { smallestHashes } = this
    const index = partitionPoint(smallestHashes, (other) => other < hash)
    if (index === SKETCH_SIZE || smallestHashes[index] === hash) return false
    smallestHashes.splice(index, 0, hash)
    if (smallestHashes.length > SKETCH_SIZE) smallestHashes.pop()
    return true
  }
}
