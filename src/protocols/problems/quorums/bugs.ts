import { sumBy } from '../../../simulator/data/collections.ts'
import { createRuleSelector, type Mutants } from '../planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Planted (deliberate) quorum bugs, keyed by the `bug` option of `flexible` and `hierarchical`. */
export const quorumBugs = {
  'sizes-add-up-to-all': {
    id: 'G1',
    brokenRule:
      'The quorum sizes of the two phases add up to exactly the number of servers, instead of exceeding it.',
    violates: 'agreement',
    // The faulty test of whether quorums of these sizes intersect.
    rules: { sizesMeet: (phase1, phase2, servers) => phase1 + phase2 >= servers },
  },
  'majority-of-those-that-answered': {
    id: 'G2',
    brokenRule:
      "A group's majority is computed from the servers that responded instead of from its total weight.",
    violates: 'agreement',
    rules: {
      // The weight that a majority is measured against.
      weightOf: (group, responders) => sumBy(responders, (server) => group[server] ?? 0),
    },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of quorums. */
export type QuorumBug = keyof typeof quorumBugs

export const selectRules = createRuleSelector(rules, quorumBugs)
