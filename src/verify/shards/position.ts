import type { FindingLocation } from './findings.ts'
import type { VisitedSet } from './visited.ts'

/**
 * The current location of one thread's search: the state being expanded, and the successor being
 * examined.
 */
export class SearchPosition implements FindingLocation {
  /** The id of the state being expanded; -1 while initial states are generated. */
  parent = -1
  /** The halves of the successor's 64-bit fingerprint. */
  keyHigh = 0
  keyLow = 0
  private readonly visited: VisitedSet

  constructor(visited: VisitedSet) {
    this.visited = visited
  }

  get parentHigh(): number {
    return this.parent < 0 ? 0 : this.visited.getHigh(this.parent)
  }

  get parentLow(): number {
    return this.parent < 0 ? 0 : this.visited.getLow(this.parent)
  }

  /** Points at a next-level state and its current parent. */
  moveToSuccessor(id: number): void {
    this.moveToState(id)
    this.parent = this.visited.getParent(id)
  }

  /** Points at a visited state, without changing `parent`. */
  moveToState(id: number): void {
    this.keyHigh = this.visited.getHigh(id)
    this.keyLow = this.visited.getLow(id)
  }
}
