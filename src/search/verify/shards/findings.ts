import { type CandidateFinding, isBefore } from './protocol.ts'
import type { VisitedSet } from './visited.ts'

/**
 * The location of a finding (a violation or a reached `sometimes` target): the 64-bit fingerprint
 * of its state (`keyHigh`, `keyLow`), and the id and fingerprint of that state's parent.
 */
interface FindingLocation {
  readonly keyHigh: number
  readonly keyLow: number
  readonly parent: number
  readonly parentHigh: number
  readonly parentLow: number
}

/**
 * The violations, or the reached targets, of one shard (one thread's part of the search) at the
 * current depth. Per property it keeps the finding with the least fingerprint, so that the result
 * does not depend on the order of expansion.
 */
export class LevelFindings {
  /** By property. */
  readonly candidates = new Map<string, CandidateFinding>()
  /** The properties for which any shard had a finding at an earlier depth. */
  earlier: ReadonlySet<string> = new Set()

  /** Loads the findings of this depth from a checkpoint. */
  restore(candidates: readonly CandidateFinding[]): void {
    for (const candidate of candidates) keepBest(this.candidates, candidate)
  }

  /** Whether a finding at this location could be the reported one. */
  mayReport(property: string, { keyHigh, keyLow }: FindingLocation): boolean {
    const { earlier, candidates } = this
    // Fast path: usually there are no findings at all.
    if (earlier.size === 0 && candidates.size === 0) return true
    if (earlier.has(property)) return false
    const best = candidates.get(property)
    return (
      best === undefined || keyHigh < best.high || (keyHigh === best.high && keyLow <= best.low)
    )
  }

  /** Only violations have a message; an empty one is replaced by a default. */
  record(property: string, location: FindingLocation, message?: string, stack?: string): void {
    if (this.earlier.has(property)) return
    const { keyHigh, keyLow, parent, parentHigh, parentLow } = location
    keepBest(this.candidates, {
      property,
      message: message === undefined ? '' : message || `${property} does not hold`,
      parent,
      parentHigh,
      parentLow,
      high: keyHigh,
      low: keyLow,
      ...(stack !== undefined && { stack }),
    })
  }
}

export function keepBest(
  candidates: Map<string, CandidateFinding>,
  candidate: CandidateFinding,
): void {
  const best = candidates.get(candidate.property)
  if (best === undefined || isBefore(candidate, best)) candidates.set(candidate.property, candidate)
}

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
