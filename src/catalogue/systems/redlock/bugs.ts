import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Deliberate bugs, each of which breaks one rule. Select one with the `bug` option of instances.
 * `rules` overrides entries of rules.ts, and `violates` names the property that then fails.
 */
export const redlockBugs = {
  'deletes-any-key': {
    id: 'L3',
    brokenRule: 'Any client can delete a key, even if another client has set it since.',
    violates: 'mutual exclusion at the store',
    rules: { mayDelete: () => true },
  },
  'comes-back-empty': {
    id: 'L5',
    brokenRule: 'An instance that restarts without its keys grants locks at once.',
    violates: 'mutual exclusion at the store',
    rules: { staysAway: () => 0 },
  },
  'expires-by-the-time-of-day': {
    id: 'L6',
    brokenRule: 'Keys expire by the wall clock, which can jump.',
    violates: 'mutual exclusion at the store',
    rules: { clock: ({ now }) => now },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of Redlock. */
export type RedlockBug = keyof typeof redlockBugs

export const selectRules = createRuleSelector(rules, redlockBugs)
