import { type Frontier, frontierHeaderLength } from '../order/frontier.ts'
import { type SleepSets, sleepSetHeaderLength } from '../reduction/sleep-sets.ts'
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
  /**
   * Their sleep sets (the steps that partial-order reduction skips). Each record has the number of
   * steps, the state's id, and the steps.
   */
  readonly currentAsleep: Int32Array
  readonly nextAsleep: Int32Array
}

/** Serializes the queued states of both levels. */
export function exportQueue(
  system: TransitionSystem,
  current: Int32Array,
  next: Int32Array,
  { levelStart }: VisitedSet,
  sleepSets: SleepSets | null,
): QueueSnapshot {
  const oldestId = findLeastId(current, frontierHeaderLength, levelStart)
  return {
    definitions: new IdExporter(system).exportDefinitions([current, next]),
    current,
    next,
    currentAsleep: sleepSets?.serialize(false, oldestId) ?? new Int32Array(0),
    nextAsleep: sleepSets?.serialize(true, levelStart) ?? new Int32Array(0),
  }
}

/** Loads queued states and their sleep sets. The states must already be in the visited set. */
export function importQueues(
  snapshots: readonly QueueSnapshot[],
  system: TransitionSystem,
  frontiers: { readonly current: Frontier; readonly next: Frontier },
  { levelStart, allocated }: VisitedSet,
  sleepSets: SleepSets | null,
): void {
  const oldestId = snapshots.reduce(
    (least, { currentAsleep }) => findLeastId(currentAsleep, sleepSetHeaderLength, least),
    levelStart,
  )
  sleepSets?.resetLevel(false, oldestId, levelStart - oldestId)
  sleepSets?.resetLevel(true, levelStart, allocated - levelStart)
  for (const { definitions, current, next, currentAsleep, nextAsleep } of snapshots) {
    const importer = new IdImporter(system)
    importer.importDefinitions(definitions)
    importer.importRecords(current, frontiers.current)
    importer.importRecords(next, frontiers.next)
    sleepSets?.restore(false, currentAsleep, importer)
    sleepSets?.restore(true, nextAsleep, importer)
  }
}

/** Returns the least of `least` and the state ids in the records. */
function findLeastId(records: Int32Array, headerLength: number, least: number): number {
  for (let offset = 0; offset < records.length; offset += headerLength + records[offset]!)
    least = Math.min(least, records[offset + 1]!)
  return least
}
