import { type FaultSpan, listFaultSpans } from '../../../failures/diagram/fault-spans.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Timeline } from './timeline.ts'

/** A lasting fault on the time axis. */
export interface Band extends Omit<FaultSpan, 'start' | 'end' | 'fault'> {
  readonly from: Micros
  readonly to: Micros
  /** The indexes of the events that start and end it. Without an end, it lasts as long as the run. */
  readonly startEntry: number
  readonly endEntry: number | null
}

/** The bands of all crashes, pauses, partitions and other lasting faults, ordered by start time. */
export function computeBands(timeline: Timeline): Band[] {
  const { nodes } = timeline.recording
  const ids = nodes.map(({ id }) => id)
  const absent = nodes.filter(({ comes }) => comes).map(({ id }) => id)
  return listFaultSpans(timeline.events(), ids, absent).map(
    ({ start, end, fault: _, ...band }) => ({
      ...band,
      from: start.at,
      to: end?.at ?? timeline.end,
      startEntry: start.event,
      endEntry: end?.event ?? null,
    }),
  )
}
