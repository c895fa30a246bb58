import type { Mutants } from '../../../protocols/problems/planted-bug.ts'
import type { Rules } from './rules.ts'

/**
 * Planted bugs, each breaking one rule of the search. Pass a key as the `bug` option of
 * `searchCluster`. `rules` overrides entries of rules.ts, and `violates` names the property that
 * then fails.
 */
export const searchBugs = {
  'asks-each-shard-for-its-share': {
    id: 'DS1',
    brokenRule: 'Each of n shards returns only its best k/n.',
    violates: 'the top k is that of one index',
    rules: { hitsPerShard: (k, shards) => Math.ceil(k / shards) },
  },
  'merges-both-answers': {
    id: 'DS2',
    brokenRule: 'Both answers of a hedged shard are merged.',
    violates: 'each document once',
    rules: { merges: () => true },
  },
  'hedges-without-a-budget': {
    id: 'DS4',
    brokenRule: 'Hedges are unlimited, also while all leaves are slow.',
    violates: 'extra load stays within the budget',
    rules: { mayHedge: () => true },
  },
  'hedges-writes-too': {
    id: 'DS5',
    brokenRule: 'A write that is slow is sent to a second replica, as a query would be.',
    violates: 'each write applies once',
    rules: { hedgesWrites: () => true },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of the distributed search. */
export type SearchBug = keyof typeof searchBugs
