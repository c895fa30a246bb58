import type { EventKind } from '../../simulator/trace/journal.ts'
import { isNodeEvent } from '../../simulator/trace/message-order.ts'
import type { Timeline } from './model/timeline.ts'

/** The kinds of event that the user can step between. */
export type StopKind = 'event' | 'same node' | 'fault' | 'violation'

const faultKinds: ReadonlySet<EventKind> = new Set(['fault', 'fault-end', 'heal', 'crash'])

/** A crash that a fault injects is no further fault, and neither is a message that a fault stops. */
function isFault(timeline: Timeline, entry: number): boolean {
  const kind = timeline.kind(entry)
  if (kind === 'lost') return (timeline.detail(entry) as { reason: string }).reason === 'loss'
  const isInjected =
    entry > 0 &&
    timeline.kind(entry - 1) === 'fault' &&
    timeline.times[entry - 1] === timeline.times[entry]
  return faultKinds.has(kind) && !(kind === 'crash' && isInjected)
}

/**
 * The index of the nearest matching event in `direction`, or `cursor` if there is none.
 * @param folded Per event, 1 if it is hidden in a collapsed group of messages.
 */
export function findNextStop(
  timeline: Timeline,
  cursor: number,
  stop: StopKind,
  direction: 1 | -1,
  folded: Uint8Array | null = null,
): number {
  const node = timeline.entryNodes[cursor]!
  const isStop = (entry: number): boolean => {
    const kind = timeline.kind(entry)
    if (stop === 'fault') return isFault(timeline, entry)
    if (stop === 'violation') return kind === 'violation'
    if (stop === 'same node') return timeline.entryNodes[entry] === node && isNodeEvent(kind)
    // A collapsed group of messages counts as one stop.
    return folded?.[entry] !== 1
  }
  for (let entry = cursor + direction; entry >= 0 && entry < timeline.length; entry += direction)
    if (isStop(entry)) return entry
  return cursor
}
