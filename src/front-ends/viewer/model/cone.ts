import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Timeline } from './timeline.ts'

/**
 * An entry's happens-before relation to the selected entry (Lamport 1978). An entry is an index
 * into the run's event log.
 */
export const ConeRelation = { outside: 0, past: 1, selected: 2, future: 3 } as const

/**
 * Classifies each entry as in the past light cone of `selected`, in its future light cone, or
 * concurrent. Happens-before follows each node's event order and send-to-receive edges.
 */
export function computeCone(timeline: Timeline, selected: number): Uint8Array {
  const cone = new Uint8Array(timeline.length)
  const previous = getPredecessors(timeline)
  const past = [selected]
  while (past.length > 0) {
    const entry = past.pop()!
    if (cone[entry] !== ConeRelation.outside) continue
    cone[entry] = ConeRelation.past
    for (const earlier of [previous[entry]!, timeline.entryCauses[entry]!])
      if (earlier >= 0 && cone[earlier] === ConeRelation.outside) past.push(earlier)
  }
  cone[selected] = ConeRelation.selected
  const isReached = (entry: number) => entry === selected || cone[entry] === ConeRelation.future
  for (let entry = selected + 1; entry < timeline.length; entry++)
    if (isReached(previous[entry]!) || isReached(timeline.entryCauses[entry]!))
      cone[entry] = ConeRelation.future
  return cone
}

const predecessorCache = new WeakMap<Timeline, Int32Array>()

/** Each entry's previous entry at the same node; −1 for the first and for events without a node. */
function getPredecessors(timeline: Timeline): Int32Array {
  return getOrCreate(predecessorCache, timeline, () => {
    const previous = new Int32Array(timeline.length).fill(-1)
    for (const entries of timeline.entriesByNode)
      for (let index = 1; index < entries.length; index++)
        previous[entries[index]!] = entries[index - 1]!
    return previous
  })
}
