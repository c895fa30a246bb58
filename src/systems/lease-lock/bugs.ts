import { createRuleSelector, type Mutant } from '../../problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

const violates = 'mutual exclusion at the store'

/** Lease locks with one rule broken, by the names that the option `bug` of servers and clients takes. */
export const leaseLockBugs = {
  'takes-it-without-a-lease': {
    id: 'L2',
    brokenRule:
      'Who waited takes the lock when he hears that it is his, without a look at whether his own lease still runs.',
    violates,
    rules: { mayHold: () => true },
  },
  'answers-before-a-majority-knows': {
    id: 'L7',
    brokenRule: 'The lock is given before those know of it who may lead next.',
    violates,
    rules: { answersAtOnce: () => true },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of lease locks. */
export type LeaseLockBug = keyof typeof leaseLockBugs

export const selectRules = createRuleSelector(rules, leaseLockBugs)
