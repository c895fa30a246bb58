import { createRuleSelector, type Mutant } from '../../../problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Recovery with one rule broken, by the names that the option `bug` of `recoverable` takes. */
export const recoveryBugs = {
  'sends-before-it-logs': {
    id: 'CK10',
    brokenRule:
      'With pessimistic logging a process goes on before the message that it acts upon is on its disk.',
    violates: 'nobody is an orphan',
    rules: { logsFirst: () => false },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of recovery. */
export type RecoveryBug = keyof typeof recoveryBugs

export const selectRules = createRuleSelector(rules, recoveryBugs)
