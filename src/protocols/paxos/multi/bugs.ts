import { createRuleSelector, type Mutants } from '../../problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Planted Multi-Paxos bugs, keyed by the `bug` option of `multiPaxos`. */
export const multiPaxosBugs = {
  'leader-learns-from-a-late-catch-up': {
    id: 'P6',
    brokenRule:
      'A leader adopts the late response to a catch-up request that it sent as a follower, and so announces the choice of a higher ballot as its own.',
    violates: 'state machine safety',
    rules: { mayCatchUp: () => true },
  },
  'deaf-leader-keeps-leading': {
    id: 'P7',
    brokenRule:
      'A leader that no quorum acknowledges keeps sending heartbeats, so no follower takes over.',
    violates: 'every operation returns',
    rules: { mayKeepLeading: () => true },
  },
} as const satisfies Mutants<Rules>

export const selectRules = createRuleSelector(rules, multiPaxosBugs, 'multiPaxos({ bug })')
