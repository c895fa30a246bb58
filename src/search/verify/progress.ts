/** The progress counters of a model-checking search. */
export interface VerifyProgress {
  /** The number of transitions examined, including those into initial states. */
  readonly generated: number
  /**
   * How many of those are self-loops, such as the delivery of an ignored message. (TLC counts such
   * a step only if an action is enabled.) `null` if the search was resumed from a checkpoint
   * without this count.
   */
  readonly unchanged: number | null
  /** The number of distinct states. */
  readonly states: number
  /** The number of states waiting to be expanded. */
  readonly queued: number
  /** The greatest depth reached, in steps. */
  readonly depth: number
  /** The memory used, in bytes. The part used by node states, messages and caches is estimated. */
  readonly bytes: number
  /** The number of random walks started; `null` in other search orders. */
  readonly walks: number | null
  /**
   * The number of states at each fully explored depth; `null` in orders that do not go by depth.
   */
  readonly levels: readonly number[] | null
}
