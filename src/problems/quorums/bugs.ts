import { createRuleSelector, type Mutant } from '../planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** Quorums with one rule broken, by the names that `flexible` and `hierarchical` take as `bug`. */
export const quorumBugs = {
  'sizes-add-up-to-all': {
    id: 'G1',
    brokenRule: 'The sizes of the two phases add up to the number of servers, and not to more.',
    violates: 'agreement',
    rules: { sizesMeet: (phase1, phase2, servers) => phase1 + phase2 >= servers },
  },
  'majority-of-those-that-answered': {
    id: 'G2',
    brokenRule: "A group's majority is taken of those that have answered, not of its whole weight.",
    violates: 'agreement',
    rules: {
      weightOf: (group, answered) => answered.reduce((weight, server) => weight + (group[server] ?? 0), 0),
    },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of quorums. */
export type QuorumBug = keyof typeof quorumBugs

export const selectRules = createRuleSelector(rules, quorumBugs)
