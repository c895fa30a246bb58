import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Planted bugs, keyed by the `bug` option of `viewstampedReplication`. The paper is Liskov &
 * Cowling (2012).
 */
export const viewstampedReplicationBugs = {
  'takes-part-without-its-log': {
    id: 'V1',
    brokenRule: 'A replica that restarts takes part at once, without the log that it has lost.',
    violates: 'state machine safety',
    rules: { mustRecover: () => false },
  },
  'the-longest-log-wins': {
    id: 'V2',
    brokenRule: 'A new view starts with the longest log, of whatever view it is.',
    violates: 'state machine safety',
    rules: { isBetterLog: (a, b) => a.opNumber > b.opNumber },
  },
  'forgets-its-view': {
    id: 'V3',
    brokenRule: 'A replica that restarts recovers into a view that it had left, as in the paper.',
    violates: 'views are left for good',
    rules: { earliestView: () => 0 },
  },
  'merges-commands-without-a-session': {
    id: 'V4',
    brokenRule: "The primary treats a command without a session as a retry of another client's.",
    violates: 'linearizability',
    rules: { recognizesRetries: () => true },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of viewstamped replication. */
export type ViewstampedReplicationBug = keyof typeof viewstampedReplicationBugs

export const selectRules = createRuleSelector(rules, viewstampedReplicationBugs)
