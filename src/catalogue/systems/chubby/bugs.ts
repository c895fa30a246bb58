import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Deliberate bugs. Each overrides one of the protocol's `rules`, and `violates` names the property
 * that then fails. Select one with the `bug` option of replicas and clients.
 */
export const chubbyBugs = {
  'answers-after-its-lease': {
    id: 'C1',
    brokenRule: 'A master keeps serving after its master lease has expired.',
    violates: 'linearizability',
    rules: { mayAnswer: () => true },
  },
  'changes-without-waiting-for-caches': {
    id: 'C2',
    brokenRule:
      'A write takes effect once invalidations are sent, without waiting for acknowledgements.',
    violates: 'linearizability',
    rules: { mayChange: () => true },
  },
  'counts-its-lease-from-the-answer': {
    id: 'C4',
    brokenRule: 'A client counts its lease from the arrival of the reply and ignores clock drift.',
    violates: 'linearizability',
    rules: { leaseEnd: ({ arrived, lease }) => arrived + lease },
  },
  'serves-before-all-know-the-new-master': {
    id: 'C5',
    brokenRule:
      'A new master serves before every session has acknowledged the failover or expired.',
    violates: 'linearizability',
    rules: { mayServe: () => true },
  },
  'shortens-leases': {
    id: 'C6',
    brokenRule:
      'A new master gives inherited sessions a normal lease, although the old master promised a longer one.',
    violates: 'mutual exclusion at the store',
    rules: { inheritedLease: (normalLease) => normalLease },
  },
  'no-lock-delay': {
    id: 'C8',
    brokenRule:
      'The lock of an expired session is free at once, while its requests are still in flight.',
    violates: 'mutual exclusion at the store',
    rules: { lockDelay: () => 0 },
  },
  'counts-an-old-acknowledgement': {
    id: 'C9',
    brokenRule:
      'The acknowledgement of an invalidation counts for a copy that was cached after it.',
    violates: 'cached copies are current',
    rules: { mayCacheAgain: () => true },
  },
  'takes-a-grant-in-jeopardy': {
    id: 'C10',
    brokenRule: 'A client accepts a lock whose grant arrives after its lease has expired.',
    violates: 'mutual exclusion at the store',
    rules: { mayAcceptResult: () => true },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of Chubby. */
export type ChubbyBug = keyof typeof chubbyBugs

export const selectRules = createRuleSelector(rules, chubbyBugs)
