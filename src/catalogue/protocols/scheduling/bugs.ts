import type { Mutants } from '../../../protocols/problems/planted-bug.ts'
import type { Rules } from './rules.ts'

/**
 * Planted scheduler bugs, keyed by the `bug` option of `resourceManager`. DRF is dominant resource
 * fairness.
 */
export const schedulingBugs = {
  'adds-up-shares': {
    id: 'SC1',
    brokenRule: 'DRF compares the sum of the shares of a user, not the largest.',
    violates: 'sharing incentive',
    rules: { dominantShare: (used, total) => used.cpus / total.cpus + used.memory / total.memory },
  },
  'forgets-leftovers': {
    id: 'SC2',
    brokenRule: 'The capacity that a satisfied user does not need is not redistributed.',
    violates: 'max-min fairness',
    rules: {
      fairShares(total, claims) {
        const weights = claims.reduce((all, { weight = 1 }) => all + weight, 0)
        return claims.map(({ demand, weight = 1 }) => Math.min(demand, (total * weight) / weights))
      },
    },
  },
  'waits-for-ever': {
    id: 'SC3',
    brokenRule: 'Delay scheduling waits for a local slot without end.',
    violates: 'no job starves',
    // The job never relaxes its locality level (node-local, rack-local, off-rack).
    rules: { levelsGivenUp: () => 0 },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of schedulers. */
export type SchedulingBug = keyof typeof schedulingBugs
