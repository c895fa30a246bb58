// The messages between the coordinator of a sharded breadth-first search and its shards. A shard is
// one thread's part of the model checker's search, and a level is all states of one depth.

import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import type { TimerUse } from '../advice/idle-timers.ts'
import type { AuditResult, LayoutBatch } from '../audit/audit.ts'
import { type Fingerprint, isFingerprintLess } from '../order/fingerprints.ts'
import type { StepViolation } from '../states/nodes/local-state.ts'
import type { WorkBatch } from './portable-states.ts'
import type { QueueSnapshot } from './queue-snapshot.ts'
import type { VisitedTable } from './table.ts'

/**
 * A violation or reached target at the current depth. Per property, the one with the least
 * fingerprint is reported. For a deadlock, the state is its own parent.
 */
export interface CandidateFinding extends Fingerprint, StepViolation {
  /**
   * The id and 64-bit fingerprint (in two halves) of the state before the step; -1 for an initial
   * state.
   */
  readonly parent: number
  readonly parentHigh: number
  readonly parentLow: number
}

/** What all shards know about the earlier depths. */
export interface KnownFindings {
  /** The number of states at the depth being expanded. */
  readonly levelSize: number
  /** The properties that any shard has violated or reached. */
  readonly violated: readonly string[]
  readonly reached: readonly string[]
}

/** Starts the next level. */
export interface LevelStart extends KnownFindings {
  /** The lowest id of the states that will be found. */
  readonly levelStart: number
}

/** Sent to a shard that joins a search: its index, the shard count, and the search's position. */
export interface JoinRequest {
  readonly index: number
  readonly count: number
  readonly table: VisitedTable
  readonly level: LevelStart
  /** See `LogLayouts`. */
  readonly hasCanonicalLogs: boolean
}

/**
 * A coordinator routine. It yields one command per shard, receives their replies, and returns a
 * result.
 */
export type Coordination<Result> = Generator<readonly ShardCommand[], Result, readonly ShardReply[]>

/** A shard's work for one round. */
export interface ShardCommand {
  /** A larger table, into which the shard rehashes its share of the visited states. */
  readonly rehashInto: VisitedTable | null
  /** Advance to the next level. */
  readonly level: LevelStart | null
  /** Hand `count` queued states over to another shard. */
  readonly give: { readonly to: number; readonly count: number } | null
  /** Accept states from another shard. */
  readonly take: WorkBatch | null
  /** The most states to expand. */
  readonly expand: number
  /** The most ids to allocate in a shared table. */
  readonly allowance: number
  /** Whether to reply with all queued states, for a checkpoint. */
  readonly part: boolean
  /**
   * Import the layouts (key orders and aliasing of values) that the other shards have seen, and
   * check that the reductions were valid in this shard's part of the search.
   */
  readonly audit: readonly LayoutBatch[] | null
}

/** A shard's status after a round. */
export interface ShardReply {
  /** The states handed over in response to `give`. */
  readonly batch: WorkBatch | null
  /** Whether it stopped because the table is full. */
  readonly isTableFull: boolean
  /** The number of queued states at this depth, and at the next. */
  readonly waiting: number
  readonly next: number
  /** The number of transitions examined. */
  readonly generated: number
  /** How many of those are self-loops. */
  readonly unchanged: number
  readonly states: number
  /** The number of terminal states. */
  readonly ends: number
  readonly bytes: number
  readonly handlerRuns: number
  readonly violations: readonly CandidateFinding[]
  readonly reached: readonly CandidateFinding[]
  /** The queued states, if the command's `part` was set. */
  readonly part: QueueSnapshot | null
  /** After an audit: its result, and the layouts not yet sent to the other shards. */
  readonly audit: (ShardAudit & { readonly layouts: LayoutBatch }) | null
}

export interface ShardAudit extends AuditResult {
  readonly vacuityWarnings: readonly Diagnostic[]
  readonly timerUses: readonly TimerUse[]
  /** What handlers and properties emitted. */
  readonly diagnostics: readonly Diagnostic[]
}

/**
 * A total order on the findings of one depth, so that the reported one does not depend on timing.
 */
export function isBefore(a: CandidateFinding, b: CandidateFinding): boolean {
  if (a.high !== b.high || a.low !== b.low) return isFingerprintLess(a.high, a.low, b.high, b.low)
  // Compare messages last: under symmetry, the names in them depend on which state was found first.
  if (a.parent === b.parent) return a.message < b.message
  return isFingerprintLess(a.parentHigh, a.parentLow, b.parentHigh, b.parentLow)
}
