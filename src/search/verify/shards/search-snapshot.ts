import { frontierHeaderLength } from '../order/frontier.ts'
import type { CandidateFinding } from './protocol.ts'
import type { QueueSnapshot } from './queue-snapshot.ts'
import { unusedParent } from './table.ts'
import type { VisitedSet } from './visited.ts'

/**
 * The states of a search, as plain data from which it can resume anywhere. Checkpoints of the first
 * release have one part per thread; there, state `n` of part `p` has the global id `n * count + p`.
 */
export interface SearchSnapshot {
  /** Per visited state: the halves of its 64-bit fingerprint, and the global id of its parent. */
  readonly high: Int32Array
  readonly low: Int32Array
  readonly parents: Int32Array
  /** The parent's fingerprint for each next-level state. Those states come last. */
  readonly parentHigh: Int32Array
  readonly parentLow: Int32Array
  /** The queued states of each thread. */
  readonly waiting: readonly QueueSnapshot[]
  readonly violations: readonly CandidateFinding[]
  /** The `sometimes` targets reached at the current depth. */
  readonly reached: readonly CandidateFinding[]
}

/** A record type with each `Int32Array` field replaced by another type. */
export type WithArrays<Record, Replacement> = {
  readonly [Name in keyof Record]: NonNullable<Record[Name]> extends Int32Array
    ? Replacement
    : Record[Name]
}

/** A snapshot with each `Int32Array` replaced by another type. */
export type SnapshotWithArrays<Replacement> = Omit<
  WithArrays<SearchSnapshot, Replacement>,
  'waiting'
> & {
  readonly waiting: readonly WithArrays<QueueSnapshot, Replacement>[]
}

/** Converts each array of a snapshot, in a fixed order. */
export function mapArrays<From, To>(
  part: SnapshotWithArrays<From>,
  convert: (array: From) => To,
): SnapshotWithArrays<To> {
  return {
    high: convert(part.high),
    low: convert(part.low),
    parents: convert(part.parents),
    parentHigh: convert(part.parentHigh),
    parentLow: convert(part.parentLow),
    waiting: part.waiting.map(({ definitions, current, next, sleepSets }) => ({
      definitions,
      current: convert(current),
      next: convert(next),
      ...(sleepSets !== undefined && { sleepSets: convert(sleepSets) }),
    })),
    violations: part.violations,
    reached: part.reached,
  }
}

/** Exports the visited states as columns, including unused ids. */
export function exportVisited(
  visited: VisitedSet,
): Omit<SearchSnapshot, 'waiting' | 'violations' | 'reached'> {
  const column = new Int32Array(visited.allocated)
  const parents = column.map((_, id) => visited.getParent(id))
  const nextLevelParents = parents.subarray(visited.levelStart)
  return {
    high: column.map((_, id) => visited.getHigh(id)),
    low: column.map((_, id) => visited.getLow(id)),
    parents,
    parentHigh: nextLevelParents.map((parent) => (parent < 0 ? 0 : visited.getHigh(parent))),
    parentLow: nextLevelParents.map((parent) => (parent < 0 ? 0 : visited.getLow(parent))),
  }
}

/**
 * Adds the snapshots' states to an empty table. Returns the queued states and findings with their
 * new ids.
 */
export function importSnapshots(
  parts: readonly SearchSnapshot[],
  visited: VisitedSet,
): Pick<SearchSnapshot, 'waiting' | 'violations' | 'reached'> {
  const forEachState = (isNextLevel: boolean, visit: (part: number, state: number) => void) => {
    for (const [part, { parents, parentHigh }] of parts.entries()) {
      const levelStart = parents.length - parentHigh.length
      for (
        let state = isNextLevel ? levelStart : 0;
        state < (isNextLevel ? parents.length : levelStart);
        state++
      )
        if (parents[state] !== unusedParent) visit(part, state)
    }
  }
  const newIdsByPart = parts.map(({ high }) => new Int32Array(high.length))
  let count = 0
  for (const isNextLevel of [false, true])
    forEachState(isNextLevel, (part, state) => {
      newIdsByPart[part]![state] = count++
    })
  const renumber = (id: number) =>
    id < 0 ? -1 : newIdsByPart[id % parts.length]![Math.floor(id / parts.length)]!
  const add = (part: number, state: number) => {
    const { high, low, parents } = parts[part]!
    visited.add(high[state]!, low[state]!, renumber(parents[state]!))
  }
  visited.makeRoom(count)
  forEachState(false, add)
  visited.startLevel(visited.allocated)
  forEachState(true, add)
  const renumberParent = (candidate: CandidateFinding) => ({
    ...candidate,
    parent: renumber(candidate.parent),
  })
  return {
    waiting: parts.flatMap(({ waiting }, part) =>
      waiting.map((queue) => ({
        ...queue,
        current: renumberRecords(queue.current, newIdsByPart[part]!),
        next: renumberRecords(queue.next, newIdsByPart[part]!),
      })),
    ),
    violations: parts.flatMap(({ violations }) => violations.map(renumberParent)),
    reached: parts.flatMap(({ reached }) => reached.map(renumberParent)),
  }
}

/** Replaces the state ids in records. Each record starts with its payload length and its id. */
function renumberRecords(records: Int32Array, newIds: Int32Array): Int32Array {
  const copy = records.slice()
  for (let offset = 0; offset < copy.length; offset += frontierHeaderLength + copy[offset]!)
    copy[offset + 1] = newIds[copy[offset + 1]!]!
  return copy
}
