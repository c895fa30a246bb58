import type { Mutants } from '../../../protocols/problems/planted-bug.ts'
import type { Rules } from './rules.ts'

/**
 * Deliberate bugs, each of which breaks one rule. Select one with the `bug` option. `rules`
 * overrides entries of rules.ts, and `violates` names the property that then fails.
 */
export const checkpointLeaseBugs = {
  'hands-its-own-lease-on': {
    id: 'CK8',
    brokenRule:
      'A leader that holds the lease reassigns it at once, since leaders take no checkpoints.',
    violates: 'one checkpoint at a time',
    rules: { mayReplace: (hasEnded, isLeadersOwn) => hasEnded || isLeadersOwn },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of checkpoint leases. */
export type CheckpointLeaseBug = keyof typeof checkpointLeaseBugs
