// The events of a run with their causes and effects, as `annotator.ts` records them.

import type { Comparison } from '../../search/departures/compare-step.ts'
import type { Change } from '../../simulator/data/change.ts'
import type { NodeDefinition } from '../../simulator/node/definition.ts'
import type {
  CommandLog,
  EventDescription,
  Handles,
  Notice,
  Wait,
} from '../../simulator/node/event-describer.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { Call } from '../../simulator/trace/calls/call.ts'
import type { Journal, TraceEvent } from '../../simulator/trace/journal.ts'
import type { DescribedCall } from './described-calls.ts'
import type { Effects, Send } from './effect-recorder.ts'
import type { UserFunction } from './step-locations.ts'

/** A trace event with its state changes and its origin. */
export interface AnnotatedEvent {
  readonly event: TraceEvent
  /** The changes to the node's state. */
  readonly changes: readonly Change[]
  /**
   * The handler's source location, such as `lock.ts:12`; `null` if unknown or if no handler ran.
   * If a shipped handler called functions of the user's, it is the location of the first.
   */
  readonly source: string | null
  /**
   * The entry of the plan's listing (its script) that caused or delayed the event, such as
   * `fault#2` or `pin#1` (a message with a fixed delay); otherwise `null`.
   */
  readonly scriptEntry: string | null
  /** The node's own account of the event, if it is a Node.js program. */
  readonly description?: EventDescription | undefined
}

/** An event of an annotated run. */
export interface RecordedEvent extends AnnotatedEvent, Effects {
  /** Set if a shipped node called functions of the user's. `source` is that of the first. */
  readonly functions?: readonly UserFunction[]
  /** All script entries that concern the event; `scriptEntry` is the first. */
  readonly scriptEntries: readonly string[]
  /** The sending of the message that the event concerns. */
  readonly origin: Send | undefined
  /** False if the run was too long to compare the states before and after this event. */
  readonly hasKnownChanges: boolean
  /** Whether the node may have state that `changes` cannot show, such as private fields. */
  readonly mayHideChanges: boolean
  /** How far the node's clock was ahead of the simulation's, in µs. */
  readonly clockOffset: number
  /** The node's role afterwards, such as `leader of term 2`, if its state shows one. */
  readonly role: string | null
  /** How it compares with what its node's base would do; `undefined` if there is no base. */
  readonly comparison: Comparison | undefined
}

/** A node at the end of a run. */
export interface FinalNode {
  readonly id: string
  readonly status: 'up' | 'down' | 'paused' | 'absent'
  readonly definition: NodeDefinition
  readonly state: object
  /** The time that each pending timer has left, in µs. */
  readonly timers: ReadonlyMap<string, number>
  /** Set if `timers` lacks those of a shipped protocol. */
  readonly hasHiddenTimers?: true
  /** What its monotonic clock (`ctx.steadyNow`) read at the start of the run, in µs. */
  readonly clockOrigin: number
  /** The time of each of its steps, by what that clock read then. */
  readonly clockReadings: ReadonlyMap<number, number> | undefined
  readonly hasClockDrift: boolean
  /** The call without a timeout that a generator waits in. */
  readonly pendingCall?: { readonly to: string; readonly type: string } | undefined
  /** What a Node.js program is waiting for; `null` for other nodes. */
  readonly pending: readonly Wait[] | null
  /** The sockets and timers of real code; `null` for other nodes. */
  readonly handles: Handles | null
  readonly notices: readonly Notice[]
}

export interface AnnotatedRun {
  readonly calls: readonly DescribedCall[]
  /** The calls of processes to their own machines, under `races()`. */
  readonly localCalls: readonly Call[]
  readonly commandLogs: readonly CommandLog[]
  readonly run: Run
  readonly events: readonly RecordedEvent[]
  readonly nodes: readonly FinalNode[]
  /** The first error that a handler threw. */
  readonly thrown: unknown
}

/**
 * The kinds of events that can change a node's state. `synced` ends a disk sync, and `worked` ends
 * simulated CPU work.
 */
export const handlerKinds: ReadonlySet<string> = new Set([
  'boot',
  'deliver',
  'corrupted',
  'timeout',
  'synced',
  'worked',
  'crash',
])

/** Returns the event that a node is handling; without `node`, the one that any handled last. */
export function findCurrentEvent(journal: Journal, node?: string): TraceEvent {
  for (let index = journal.length - 1; ; index--) {
    const event = journal.at(index)!
    if ((node === undefined || event.node === node) && handlerKinds.has(event.kind)) return event
  }
}
