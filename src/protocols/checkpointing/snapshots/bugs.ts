import { createRuleSelector, type Mutant } from '../../../problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Snapshots with one rule broken, by the names that the option `bug` takes. */
export const snapshotBugs = {
  'the-marker-leaves-late': {
    id: 'CK1',
    brokenRule: 'A process records its state, and sends another message before the marker.',
    violates: 'snapshots are consistent',
    rules: { beforeMarkers: (act) => act() },
  },
  'forgets-what-is-on-its-way': {
    id: 'CK2',
    brokenRule: 'What comes after a process has recorded its state, and before the marker, is in no state.',
    violates: 'snapshots are consistent',
    rules: { recordsChannels: () => false },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of snapshots. */
export type SnapshotBug = keyof typeof snapshotBugs

export const selectRules = createRuleSelector(rules, snapshotBugs)
