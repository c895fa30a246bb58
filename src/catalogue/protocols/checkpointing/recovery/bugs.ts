import { createRuleSelector, type Mutants } from '../../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Planted bugs of rollback recovery, keyed by the `bug` option of `recoverable`. An orphan is a
 * process that has received a message whose send was undone.
 */
export const recoveryBugs = {
  'sends-before-it-logs': {
    id: 'CK10',
    brokenRule: 'With pessimistic logging, a process acts on a message before logging it to disk.',
    violates: 'nobody is an orphan',
    rules: { logsFirst: () => false },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of recovery. */
export type RecoveryBug = keyof typeof recoveryBugs

export const selectRules = createRuleSelector(rules, recoveryBugs)
