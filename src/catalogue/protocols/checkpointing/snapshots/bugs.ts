import { createRuleSelector, type Mutants } from '../../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Planted bugs of Chandy–Lamport snapshots, keyed by the `bug` option of `chandyLamport`. */
export const snapshotBugs = {
  'the-marker-leaves-late': {
    id: 'CK1',
    brokenRule: 'A process records its state, and sends another message before the marker.',
    violates: 'snapshots are consistent',
    rules: { beforeMarkers: (act) => act() },
  },
  'forgets-what-is-on-its-way': {
    id: 'CK2',
    brokenRule:
      'Messages that arrive after a process records its state and before the marker are not recorded as channel state.',
    violates: 'snapshots are consistent',
    rules: { recordsChannels: () => false },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of snapshots. */
export type SnapshotBug = keyof typeof snapshotBugs

export const selectRules = createRuleSelector(rules, snapshotBugs)
