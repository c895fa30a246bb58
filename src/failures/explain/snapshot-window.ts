// A snapshot compares a node's whole state, so taking one after every event is quadratic in a run
// whose state grows. Such a run gets snapshots only where an explanation looks: at its end, around
// its faults, and at the events that are known to matter.

import { cloneGraph } from '../../simulator/data/clone.ts'
import { mapValues, sumBy } from '../../simulator/data/collections.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { handlerKinds } from './causal-trace.ts'

/** A run with fewer events gets all snapshots, whatever its states. */
const shortRunLength = 1_000
/** The objects to compare in a run that gets all snapshots, and in one that does not. */
const wholeRunObjectsMax = 2_000_000
const windowObjectsMax = 200_000
/** The fewest events at the end of a run that get a snapshot. */
const windowLengthMin = 40
/** The number of events that follow a fault in its window. */
const eventsPerFault = 12

/**
 * Chooses the events after which to take a snapshot; `undefined` if all are affordable.
 * @param important Events to include in any case.
 */
export function chooseSnapshots(
  { states }: Run,
  events: readonly TraceEvent[],
  important: Iterable<number>,
): ReadonlySet<number> | undefined {
  if (events.length < shortRunLength) return undefined
  const objectCounts = mapValues(states, (state) => cloneGraph(state as object).objects)
  const handled = events.filter(({ kind }) => handlerKinds.has(kind))
  const cost = sumBy(handled, ({ node }) => objectCounts[node!]!)
  if (cost <= wholeRunObjectsMax) return undefined
  const length = Math.max(windowLengthMin, Math.floor((windowObjectsMax * handled.length) / cost))
  const nearFaults = events
    .filter(({ kind }) => kind === 'fault' || kind === 'fault-end')
    .flatMap(({ index }) => events.slice(index, index + eventsPerFault).map((event) => event.index))
  const wanted = new Set([
    ...handled.slice(-length).map(({ index }) => index),
    ...nearFaults.slice(-length),
    ...[...important].slice(-length),
  ])
  // An event's changes also need the snapshot after the node's previous event.
  const chosen = new Set<number>()
  const previous = new Map<string | null, number>()
  for (const { index, node } of handled) {
    if (wanted.has(index)) chosen.add(index).add(previous.get(node) ?? index)
    previous.set(node, index)
  }
  return chosen
}
