import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { mapValues } from '../../../simulator/data/collections.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Deliberate bugs, each of which breaks one rule. Select one with the `bug` option of nodes and
 * clients. `rules` overrides entries of rules.ts, and `violates` names the property that then
 * fails.
 */
export const cassandraBugs = {
  'leaves-old-proposals-behind': {
    id: 'CA1',
    brokenRule: 'A serial read, or a compare-and-set that fails, ends without proposing anything.',
    violates: 'what was missed never appears',
    rules: { proposesNothing: () => false },
  },
  'overlooks-accepted-proposals': {
    id: 'CA2',
    brokenRule: 'A coordinator ignores an in-progress accepted proposal and proposes its own.',
    violates: 'linearizability',
    rules: { finishes: () => false },
  },
  'purges-what-one-never-got': {
    id: 'CA4',
    brokenRule:
      'A tombstone is purged after its grace period although a replica never received it.',
    violates: 'deleted data stays deleted',
    rules: { mayPurge: () => true },
  },
  'delivers-hints-as-new-writes': {
    id: 'CA5',
    brokenRule: 'A hint is written with its delivery time instead of the original timestamp.',
    violates: 'a newer write stays',
    rules: {
      // The row that is delivered for a stored hint.
      hintFor: ({ deletion, cells }, now) => ({
        deletion: deletion && { ...deletion, timestamp: now },
        cells: mapValues(cells, (cell) => ({ ...cell, timestamp: now })),
      }),
    },
  },
  'repairs-behind-the-answer': {
    id: 'CA7',
    brokenRule: 'A read returns at once and repairs stale replicas in the background.',
    violates: 'monotonic quorum reads',
    rules: { waitsForRepair: () => false },
  },
  'counts-hints': {
    id: 'CA8',
    brokenRule: 'A stored hint counts as an acknowledgement from the replica.',
    violates: 'quorum reads see quorum writes',
    rules: { whoHas: (replicas, hinted) => [...replicas, ...hinted] },
  },
  'coordinators-use-their-own-ring': {
    id: 'CA9',
    brokenRule:
      'While a node joins, each coordinator picks replicas from its own version of the ring.',
    violates: 'linearizability',
    rules: { isSameRing: () => true, mayGoOn: () => true, readsPendingReplicas: () => false },
  },
  'repeats-a-compare-and-set': {
    id: 'CA10',
    brokenRule: 'The driver automatically retries a compare-and-set that timed out.',
    violates: 'linearizability',
    rules: { mayRepeat: () => true },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of Cassandra. */
export type CassandraBug = keyof typeof cassandraBugs

export const selectRules = createRuleSelector(rules, cassandraBugs)
