import type { Mutants } from '../../../protocols/problems/planted-bug.ts'
import type { Rules } from './rules.ts'

/**
 * Planted bugs, each breaking one rule. Pass a key as the `bug` option of `correspondent`. `rules`
 * overrides entries of rules.ts, and `violates` names the property that then fails.
 */
export const authenticationBugs = {
  'leaves-out-the-receiver': {
    id: 'AU1',
    brokenRule: 'Neither the key nor the MAC depends on the receiver.',
    violates: 'authenticity',
    rules: { ends: (from) => [from] },
  },
  'moves-the-window-first': {
    id: 'AU2',
    brokenRule: 'The window moves before the MAC is checked.',
    violates: 'honest messages get through',
    rules: { movesWindowFirst: () => true },
  },
  'leaves-out-the-number': {
    id: 'AU3',
    brokenRule: 'The number is not under the MAC.',
    violates: 'no replay',
    rules: { signedNumber: () => 0 },
  },
  'compares-as-much-as-came': {
    id: 'AU4',
    brokenRule: 'A tag is compared only over the length that came.',
    violates: 'authenticity',
    rules: { tagsMatch: (given, expected) => expected.startsWith(given) },
  },
  'leaves-out-the-direction': {
    id: 'AU5',
    brokenRule: 'Both directions between two nodes have the same key and the same MAC.',
    violates: 'authenticity',
    rules: { ends: (from, to) => [from, to].sort() },
  },
  'forgets-its-windows': {
    id: 'AU6',
    brokenRule: 'A receiver restarts with empty windows and the same keys.',
    violates: 'no replay',
    rules: { keepsWindows: () => false },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of authenticated messages. */
export type AuthenticationBug = keyof typeof authenticationBugs
