import { createRuleSelector, type Mutant } from '../../../problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Streams with one rule broken, by the names that the option `bug` of `streamTask` takes. */
export const streamBugs = {
  'reads-on-after-a-barrier': {
    id: 'CK5',
    brokenRule: 'A task with several inputs goes on reading the one whose barrier has come.',
    violates: 'effects are exactly once',
    rules: { waitsForBarriers: () => false },
  },
  'files-late-records-under-the-checkpoint-before': {
    id: 'CK6',
    brokenRule:
      'A sink files what a barrier has overtaken under the checkpoint of that barrier, which may be over.',
    violates: 'output is exactly once',
    rules: { isLate: (record, own) => record < own },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of streams. */
export type StreamBug = keyof typeof streamBugs

export const selectRules = createRuleSelector(rules, streamBugs)
