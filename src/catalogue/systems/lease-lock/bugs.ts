import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Deliberate bugs, each of which breaks one rule. Select one with the `bug` option of servers and
 * clients. `rules` overrides entries of rules.ts, and `violates` names the property that then
 * fails.
 */
export const leaseLockBugs = {
  'takes-it-without-a-lease': {
    id: 'L2',
    brokenRule:
      'A waiter takes the lock when it is granted, without checking that its own lease is still valid.',
    violates: 'mutual exclusion at the store',
    rules: { mayHold: () => true },
  },
  'answers-before-a-majority-knows': {
    id: 'L7',
    brokenRule: 'The lock is granted before the grant is replicated to a majority.',
    violates: 'mutual exclusion at the store',
    rules: { answersAtOnce: () => true },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of lease locks. */
export type LeaseLockBug = keyof typeof leaseLockBugs

export const selectRules = createRuleSelector(rules, leaseLockBugs)
