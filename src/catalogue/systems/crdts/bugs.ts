import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { identical } from '../../../simulator/data/equal.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Planted bugs, each breaking one rule of the CRDTs. Pass a key as the `bug` option. `rules`
 * overrides entries of rules.ts, and `violates` names the property that then fails.
 */
export const crdtBugs = {
  'merge-adds-counts': {
    id: 'D1',
    brokenRule: 'Merging adds the counts of a replica, and does not take the greater one.',
    violates: 'data means what its updates say',
    rules: { mergeCount: (own, other) => own + other },
  },
  'forgets-its-counts': {
    id: 'D2',
    brokenRule: 'A replica that restarts counts from nothing, under its old name.',
    violates: 'every acknowledged addition counts',
    rules: { keeps: [] },
  },
  'keeps-what-both-have': {
    id: 'D4',
    brokenRule:
      'An element that both sides have stays, though each has seen the other’s addition taken back.',
    violates: 'data means what its updates say',
    rules: {
      staysInMerge: (entry) =>
        rules.staysInMerge(entry) || Object.values(entry.other.dots).includes(entry.value),
    },
  },
  'trusts-equal-clocks': {
    id: 'D5',
    brokenRule:
      'Two states that know the same updates are taken for the same: what one has removed comes back.',
    violates: 'data means what its updates say',
    rules: {
      staysInMerge: (entry) =>
        rules.staysInMerge(entry) || identical(entry.own.upTo, entry.other.upTo),
    },
  },
  'the-last-merged-wins': {
    id: 'D6',
    brokenRule: 'Of two writes of the same time, the one stays that is merged last.',
    violates: 'data means what its updates say',
    rules: { winsTie: () => true },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of replicated data. */
export type CrdtBug = keyof typeof crdtBugs

export const selectRules = createRuleSelector(rules, crdtBugs)
