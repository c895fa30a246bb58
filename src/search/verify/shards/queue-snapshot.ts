import { type Frontier, frontierHeaderLength } from '../order/frontier.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import type { TransitionSystem } from '../states/transition-system.ts'
import { type Definitions, IdExporter, IdImporter } from './portable-states.ts'
import type { VisitedSet } from './visited.ts'

/**
 * The queued states of a shard (one thread of the model checker's search) as plain data, in
 * `Frontier`'s record format.
 */
export interface QueueSnapshot {
  /** States are encoded as thread-local ids; these are the values that the ids stand for. */
  readonly definitions: Definitions
  /** The remaining states of the current level, in order, and those of the next level. */
  readonly current: Int32Array
  readonly next: Int32Array
  /** The sleep set of each of these states. Absent in older checkpoints. */
  readonly sleepSets?: Int32Array
}

/** Serializes the queued states of both levels. */
export function exportQueue(
  system: TransitionSystem,
  current: Int32Array,
  next: Int32Array,
  visited: VisitedSet,
): QueueSnapshot {
  return {
    definitions: new IdExporter(system).exportDefinitions([current, next]),
    current,
    next,
    sleepSets: listIds([current, next]).map((id) => visited.getSleepers(id)),
  }
}

/** Loads queued states. They must already be in the visited set. */
export function importQueues(
  snapshots: readonly QueueSnapshot[],
  system: TransitionSystem,
  frontiers: { readonly current: Frontier; readonly next: Frontier },
  visited: VisitedSet,
): void {
  for (const { definitions, current, next, sleepSets = [] } of snapshots) {
    const importer = new IdImporter(system)
    importer.importDefinitions(definitions)
    importer.importRecords(current, frontiers.current)
    importer.importRecords(next, frontiers.next)
    const ids = listIds([current, next])
    for (let index = 0; index < sleepSets.length; index++)
      visited.addSleepers(ids[index]!, sleepSets[index]!)
  }
}

/** Returns the state ids in lists of records. */
function listIds(lists: readonly Int32Array[]): Int32Array {
  const ids = new GrowingInts()
  for (const records of lists)
    for (let offset = 0; offset < records.length; offset += frontierHeaderLength + records[offset]!)
      ids.push(records[offset + 1]!)
  return ids.all
}
