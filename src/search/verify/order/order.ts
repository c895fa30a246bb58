import type { NextState } from '../states/next-state.ts'

/**
 * A state that is queued or being expanded. Its vector (its encoding as integers) is in `chunk` at
 * `start`.
 */
export interface QueuedState {
  readonly chunk: Int32Array
  readonly start: number
  readonly length: number
  /** Its id in the visited set. */
  readonly index: number
  /** The halves of its 64-bit hash. */
  readonly high: number
  readonly low: number
}

/** A search strategy: it decides which discovered state is expanded next. */
export interface Order {
  /** The state being expanded. */
  readonly current: QueuedState
  /** The depth at which `current` was found. */
  readonly depth: number
  /** Whether `current` has been expanded before. */
  readonly isRepeated: boolean
  /** The bound that cut off part of the state space, or `null`. */
  readonly exhaustedBound: 'depth' | 'walks' | null
  /** The number of random walks started; `null` in other orders. */
  readonly walks: number | null
  /**
   * The number of states at each fully explored depth; `null` in orders that do not go by depth.
   */
  readonly levels: readonly number[] | null
  /** The number of queued states. */
  readonly queued: number
  /** Memory use of the queue, in bytes. */
  readonly bytes: number
  /** Adds a new successor of `current`, or an initial state. `next` is reused after the call. */
  push(next: NextState, index: number): void
  /** Reports an already visited successor. Returns whether `current` should become its parent. */
  revisit(next: NextState, index: number): boolean
  /** Moves to the next state. Returns false if there is none. */
  advance(): boolean
}
