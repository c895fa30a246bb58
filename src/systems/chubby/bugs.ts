import { createRuleSelector, type Mutant } from '../../problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Chubby with one rule broken, by the names that the option `bug` of cells and clients takes. */
export const chubbyBugs = {
  'answers-after-its-lease': {
    id: 'C1',
    brokenRule: 'A master goes on to answer when its master lease has ended.',
    violates: 'linearizability',
    rules: { mayAnswer: () => true },
  },
  'changes-without-waiting-for-caches': {
    id: 'C2',
    brokenRule: 'A write takes effect once invalidations are sent, whether or not anybody has heard them.',
    violates: 'linearizability',
    rules: { mayChange: () => true },
  },
  'counts-its-lease-from-the-answer': {
    id: 'C4',
    brokenRule: 'A client counts its lease from when the answer came, and as if all clocks ran alike.',
    violates: 'linearizability',
    rules: { leaseEnd: ({ arrived, lease }) => arrived + lease },
  },
  'serves-before-all-know-the-new-master': {
    id: 'C5',
    brokenRule: 'A new master serves before every session has heard of it or has ended.',
    violates: 'linearizability',
    rules: { mayServe: () => true },
  },
  'shortens-leases': {
    id: 'C6',
    brokenRule:
      'A new master gives the sessions it finds a usual lease, though the old one had promised more.',
    violates: 'mutual exclusion at the store',
    rules: { inheritedLease: (usual) => usual },
  },
  'no-lock-delay': {
    id: 'C8',
    brokenRule: 'The lock of a holder that vanished is free at once, while its requests are still under way.',
    violates: 'mutual exclusion at the store',
    rules: { lockDelay: () => 0 },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of Chubby. */
export type ChubbyBug = keyof typeof chubbyBugs

export const selectRules = createRuleSelector(rules, chubbyBugs)
