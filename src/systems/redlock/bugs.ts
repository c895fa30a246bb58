import { createRuleSelector, type Mutant } from '../../problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

const violates = 'mutual exclusion at the store'

/** Redlock with one rule broken, by the names that the option `bug` of instances takes. */
export const redlockBugs = {
  'deletes-any-key': {
    id: 'L3',
    brokenRule: 'A key is deleted for whoever asks, though another has set it since.',
    violates,
    rules: { mayDelete: () => true },
  },
  'comes-back-empty': {
    id: 'L5',
    brokenRule: 'An instance that restarts without its keys takes part at once.',
    violates,
    rules: { staysAway: () => 0 },
  },
  'expires-by-the-time-of-day': {
    id: 'L6',
    brokenRule: 'Keys expire by a clock that somebody may set.',
    violates,
    rules: { clock: ({ now }) => now },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of Redlock. */
export type RedlockBug = keyof typeof redlockBugs

export const selectRules = createRuleSelector(rules, redlockBugs)
