import type { SummaryStep } from '../explain/summary/row.ts'

/** What a page without the scenario's code shows of a run, besides its journal. */
export interface Annotations {
  /** By event: its text in a report, where that is not derived from the journal. */
  readonly texts: ReadonlyMap<number, string>
  /** The events in which nodes ran, in order. No field changes between them. */
  readonly handled: readonly number[]
  /** By event of `handled`, then by node: an index into `states`. A large run has gaps. */
  readonly stateIndexes: ReadonlyMap<number, ReadonlyMap<string, number>>
  readonly states: readonly RecordedState[]
}

export interface LogLine {
  /** −1 before the first event. */
  readonly event: number
  readonly node: string
  readonly text: string
}

export interface RecordedState {
  readonly up: boolean
  readonly paused: boolean
  readonly state: unknown
}

/** Stands for a value that was not recorded, and is the key under which omitted items are counted. */
export const omission = '…'

/** Returns the event of each node that takes part in a step. A caller's is the arrival of its reply. */
export function listParticipants({ node, event, arrows }: SummaryStep): Map<string, number> {
  const events = new Map(node === null ? [] : [[node, event]])
  for (const { to, ended } of arrows) if (ended !== null) events.set(to, ended.event)
  return events
}
