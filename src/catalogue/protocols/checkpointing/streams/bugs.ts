import { createRuleSelector, type Mutants } from '../../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Planted bugs of stream checkpointing, keyed by the `bug` option of `streamTask`. `isLate` makes a
 * sink add a record to the transaction of its latest checkpoint instead of the next.
 */
export const streamBugs = {
  'reads-on-after-a-barrier': {
    id: 'CK5',
    brokenRule: 'A task with several inputs keeps reading an input after its barrier has arrived.',
    violates: 'effects are exactly once',
    rules: { waitsForBarriers: () => false },
  },
  'files-late-records-under-the-checkpoint-before': {
    id: 'CK6',
    brokenRule:
      "A sink assigns records that a barrier overtook to that barrier's checkpoint, which may already be complete.",
    violates: 'output is exactly once',
    rules: { isLate: (recordCheckpoint, taskCheckpoint) => recordCheckpoint < taskCheckpoint },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of streams. */
export type StreamBug = keyof typeof streamBugs

export const selectRules = createRuleSelector(rules, streamBugs)
