// The model checker caches the results of properties. These types let its audit repeat the
// evaluations, to check that the results do not depend on key order or node names.

import type { LocalState } from '../states/nodes/local-state.ts'

/** Permutes the node names in a value. */
export type Rename = <Value>(value: Value) => Value

/** One evaluation of a property or a condition, whose result the search has reused. */
export interface Call {
  /** The ids of the per-node states that it read. */
  readonly locals: readonly number[]
  /**
   * Evaluates it again on other states, and returns the result as data.
   * @param rename To apply to its other arguments, such as a property's history variable.
   */
  repeat(states: readonly LocalState[], rename: Rename): unknown
}

/** A property or a condition that keeps a log of its evaluations. */
export interface CallLog {
  readonly name: string
  calls(): Iterable<Call>
}

export const identityRenaming: Rename = (value) => value

/**
 * A way in which a search or its audit can be incomplete.
 * - `layouts`: there were too many layouts to audit them all.
 * - `resumed`: the steps before a checkpoint were not audited in every layout.
 * - `loopback`: surplus copies of a node's message to itself were left out.
 */
export type Gap = 'layouts' | 'resumed' | 'loopback'
