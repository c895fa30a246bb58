// Deliberate bugs that the properties must detect. A copy is a transfer of the full state from the
// predecessor. An update is clean once it is known to be committed.

import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Planted bugs of chain replication, keyed by the `bug` option of `chainServer`. */
export const chainReplicationBugs = {
  'sends-nothing-again': {
    id: 'RP1',
    brokenRule: 'Updates that were in flight to a failed server are not resent to its successor.',
    violates: 'histories agree along the chain',
    rules: { sendsAgain: () => false },
  },
  'a-new-tail-answers-at-once': {
    id: 'RP2',
    brokenRule: 'A new tail answers before it has the whole history.',
    violates: 'linearizability',
    rules: { hasHistory: () => true },
  },
  'the-head-answers-updates': {
    id: 'RP3',
    brokenRule: 'The head answers an update before the other servers have it.',
    violates: 'linearizability',
    rules: { answersUpdates: (isHead) => isHead },
  },
  'admitted-before-it-has-caught-up': {
    id: 'RP8',
    brokenRule:
      'A new tail serves as soon as a new predecessor admits it, before Sent has arrived.',
    violates: 'linearizability',
    rules: { needsCopyToBeAdmitted: () => false },
  },
  'joins-as-a-first-member': {
    id: 'RP9',
    brokenRule: 'A server that missed its removal from the first chain rejoins without a history.',
    violates: 'linearizability',
    rules: { resetsWhenJoining: () => false },
  },
  'trusts-a-stale-first-chain': {
    id: 'RP10',
    brokenRule: 'A server that starts late serves in a chain from which it has been removed.',
    violates: 'linearizability',
    rules: { needsConfirmation: () => false },
  },
  'takes-a-second-copy': {
    id: 'RP11',
    brokenRule:
      'An inner server takes a late second copy, and treats uncommitted updates as clean.',
    violates: 'linearizability',
    rules: { takesCopy: () => true },
  },
  'admitted-by-a-stale-chain': {
    id: 'RP13',
    brokenRule: 'A joining server accepts an admission that was sent before its removal.',
    violates: 'linearizability',
    rules: { predatesRemoval: () => false },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of chain replication. */
export type ChainReplicationBug = keyof typeof chainReplicationBugs

export const selectRules = createRuleSelector(rules, chainReplicationBugs)
