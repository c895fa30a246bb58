import * as is from '../../simulator/options/checks.ts'
import { createRuleSelector, type PlantedBug } from '../problems/planted-bug.ts'
import { type PlacementBug, type PlacementMutant, placementBugs } from './placement/bugs.ts'
import { type StoreRules, storeRules } from './rules.ts'

/** The names of the planted bugs in placement and in the store built on it. */
export type ConsistentHashingBug =
  | PlacementBug
  | 'write-during-handoff-is-lost'
  | 'trusts-a-late-hello'
  | 'read-without-write-back'
  | 'quorums-do-not-overlap'

/** A planted bug in the store or its placement. */
export interface ConsistentHashingMutant extends PlantedBug {
  /** Overrides of the store's decision functions in rules.ts. */
  readonly rules?: Partial<StoreRules>
  /** Overrides of the quorum sizes R and W. */
  readonly changes?: { readonly readQuorum: number; readonly writeQuorum: number }
  /** A faulty replacement for the placement. */
  readonly plant?: PlacementMutant['plant']
}

/**
 * Every planted bug by name. `membershipService({ bug })` plants `trusts-a-late-hello` (`hello` is
 * a store node's heartbeat), and `storeNode({ bug })` the others. A view is a numbered membership,
 * and a transfer moves keys to their replicas in a new view.
 */
export const consistentHashingBugs: Readonly<
  Record<ConsistentHashingBug, ConsistentHashingMutant>
> = {
  ...placementBugs,
  'write-during-handoff-is-lost': {
    id: 'H2',
    brokenRule:
      'a replica that has handed over a range still accepts writes from the previous view, which are then lost',
    violates: 'no acknowledged write lost',
    rules: { takesWrites: (installed, requested) => requested <= installed },
  },
  'trusts-a-late-hello': {
    id: 'H5',
    brokenRule:
      "the membership service takes a dead incarnation's late hello as proof that a member lost its disk",
    violates: 'nodes serve only after their transfer',
    rules: { skipsMember: () => true },
  },
  'read-without-write-back': {
    id: 'Q1',
    brokenRule: 'a quorum read returns the newest value it finds without writing it back',
    violates: 'linearizability',
    rules: { writesBack: () => false },
  },
  'quorums-do-not-overlap': {
    id: 'Q2',
    brokenRule: 'one replica serves a read and one a write, so that R + W ≤ N',
    violates: 'linearizability',
    changes: { readQuorum: 1, writeQuorum: 1 },
  },
}

/** Validates the option `bug`. */
export const checkBug = is.oneOf(Object.keys(consistentHashingBugs))

export const selectRules = createRuleSelector(storeRules, consistentHashingBugs)
