import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Planted primary–backup bugs, keyed by the `bug` option of `primaryBackup`. */
export const primaryBackupBugs = {
  'answers-before-the-backups-have-it': {
    id: 'RP6',
    brokenRule: 'The primary responds before all live backups have acknowledged an operation.',
    violates: 'linearizability',
    rules: { waitsFor: () => [] },
  },
  'the-old-primary-serves-on': {
    id: 'RP7',
    brokenRule: 'A backup takes over while the old primary still answers.',
    violates: 'linearizability',
    rules: { mayServe: () => true },
  },
  'writes-into-its-copy': {
    id: 'RP12',
    brokenRule: "A deposed primary applies requests on top of its successor's copy.",
    violates: 'linearizability',
    rules: { isDeposed: () => false },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of primary–backup. */
export type PrimaryBackupBug = keyof typeof primaryBackupBugs

export const selectRules = createRuleSelector(rules, primaryBackupBugs)
