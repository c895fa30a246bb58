import { createRuleSelector, type Mutant } from '../../problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Cassandra with one rule broken, by the names that the option `bug` of nodes and clients takes. */
export const cassandraBugs = {
  'leaves-old-proposals-behind': {
    id: 'CA1',
    brokenRule: 'A serial read, or a compare-and-set that fails, ends without proposing anything.',
    violates: 'what was missed never appears',
    rules: { proposesNothing: () => false },
  },
  'overlooks-accepted-proposals': {
    id: 'CA2',
    brokenRule: 'A coordinator that meets an accepted proposal goes on with its own.',
    violates: 'linearizability',
    rules: { finishes: () => false },
  },
  'purges-what-one-never-got': {
    id: 'CA4',
    brokenRule: 'A tombstone goes when its grace is over, though a replica has never got it.',
    violates: 'deleted data stays deleted',
    rules: { mayPurge: () => true },
  },
  'delivers-hints-as-new-writes': {
    id: 'CA5',
    brokenRule: 'A hint is written with the time of its delivery, not with that of the write.',
    violates: 'a newer write stays',
    rules: {
      hintFor: ({ deletion, cells }, now) => ({
        deletion: deletion && { ...deletion, timestamp: now },
        cells: Object.fromEntries(
          Object.entries(cells).map(([name, cell]) => [name, { ...cell, timestamp: now }]),
        ),
      }),
    },
  },
  'repairs-behind-the-answer': {
    id: 'CA7',
    brokenRule: 'A read answers at once, and repairs the replicas that lag behind afterwards.',
    violates: 'monotonic quorum reads',
    rules: { waitsForRepair: () => false },
  },
  'counts-hints': {
    id: 'CA8',
    brokenRule: 'A write that is kept as a hint counts as if the replica had it.',
    violates: 'quorum reads see quorum writes',
    rules: { whoHas: (replicas, hinted) => [...replicas, ...hinted] },
  },
  'coordinators-use-their-own-ring': {
    id: 'CA9',
    brokenRule: 'While a node joins, coordinators take for the replicas of a key whom they think best.',
    violates: 'linearizability',
    rules: { isSameRing: () => true, mayGoOn: () => true },
  },
  'repeats-a-compare-and-set': {
    id: 'CA10',
    brokenRule: 'The driver repeats a compare-and-set that has timed out by itself.',
    violates: 'linearizability',
    rules: { mayRepeat: () => true },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of Cassandra. */
export type CassandraBug = keyof typeof cassandraBugs

export const selectRules = createRuleSelector(rules, cassandraBugs)
