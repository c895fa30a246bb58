import type { AuditResult, LayoutBatch } from '../audit/audit.ts'
import type { Fingerprint } from '../order/fingerprints.ts'
import type { Gift } from './gifts.ts'
import type { Table } from './table.ts'
import { isLess } from './visited.ts'
import type { Waiting } from './waiting.ts'

/**
 * A violation or a situation in the step to a state, of those of one depth that with the least fingerprint; of a
 * deadlock, the state is its own parent.
 */
export interface Candidate extends Fingerprint {
  readonly property: string
  readonly message: string
  /** The state before the step, by its number, and its fingerprint; -1 of the beginning. */
  readonly parent: number
  readonly parentHigh: number
  readonly parentLow: number
  readonly stack?: string
}

/** What has been found out before the depth that is being expanded, by all shards. */
export interface Known {
  readonly shown: readonly string[]
  readonly reached: readonly string[]
}

/** The depth whose states are being found. */
export interface Turn extends Known {
  /** The least number that they have. */
  readonly levelStart: number
}

/** What a shard is told that joins a search: which it is, of so many, and where the search stands. */
export interface Invitation {
  readonly index: number
  readonly count: number
  readonly table: Table
  readonly turn: Turn
}

/** What goes on in shards: it yields what each is to do, takes what each answers, and comes to something. */
export type Course<Result> = Generator<readonly Command[], Result, readonly Reply[]>

/** What a shard does in a round. */
export interface Command {
  /** A larger table, to which it moves its share of the visited states. */
  readonly move: Table | null
  /** It goes one step deeper. */
  readonly turn: Turn | null
  /** It leaves so many of the states that wait to another shard, or takes those of another. */
  readonly give: { readonly to: number; readonly count: number } | null
  readonly take: Gift | null
  /** How many states it expands at most, and how many numbers it may take of a shared table. */
  readonly expand: number
  readonly allowance: number
  /** Whether it tells of all states that wait. */
  readonly part: boolean
  /** It takes in the layouts that others have met, and audits what it has searched. */
  readonly audit: readonly LayoutBatch[] | null
}

/** How far a shard is. */
export interface Reply {
  readonly gift: Gift | null
  /** It has stopped for want of room in the table. */
  readonly isCramped: boolean
  /** How many states of this depth wait to be expanded, and how many of the next. */
  readonly waiting: number
  readonly next: number
  readonly generated: number
  readonly unchanged: number
  readonly states: number
  readonly ends: number
  readonly bytes: number
  readonly handlerRuns: number
  readonly violations: readonly Candidate[]
  readonly reached: readonly Candidate[]
  readonly part: Waiting | null
  /** Of an audit: its result, and the layouts that the other shards have not been sent yet. */
  readonly audit: (AuditResult & { readonly layouts: LayoutBatch }) | null
}

/** Which of two findings of one depth is told of: the same one, in whatever order they come. */
export function isBefore(a: Candidate, b: Candidate): boolean {
  if (a.high !== b.high || a.low !== b.low) return isLess(a.high, a.low, b.high, b.low)
  // Words come last: under symmetry, the names in them depend on who came first.
  if (a.parent === b.parent) return a.message < b.message
  return isLess(a.parentHigh, a.parentLow, b.parentHigh, b.parentLow)
}
