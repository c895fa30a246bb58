import { createRuleSelector, type Mutant } from '../../problems/planted-bug.ts'
import { contains } from './routes.ts'
import { mayServe, type Rules, rules } from './rules.ts'

/** Ranges with one rule broken, by the names that stores, drivers and clients take as `bug`. */
export const rangeBugs = {
  'reads-whatever-the-epoch': {
    id: 'G3',
    brokenRule:
      'A read is answered without a look at the epoch of the range, which may have been split since.',
    violates: 'linearizability',
    rules: { mayRead: (range) => range.merging === null && !range.isOver },
  },
  'reads-while-it-is-taken-over': {
    id: 'G5',
    brokenRule: 'A range that is to be merged answers reads, while the merged one takes writes.',
    violates: 'linearizability',
    rules: {
      mayRead: (range, key, version) =>
        mayServe(range, key, version) ||
        (range.merging !== null && range.version === version + 1 && contains(range, key)),
    },
  },
  'compares-members-before-versions': {
    id: 'G6',
    brokenRule: 'Of two routes the one whose members changed more often counts as newer.',
    violates: 'every operation returns',
    rules: {
      isNewer: (one, other) =>
        one.configuration === other.configuration
          ? one.version > other.version
          : one.configuration > other.configuration,
    },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of ranges. */
export type RangeBug = keyof typeof rangeBugs

export const selectRules = createRuleSelector(rules, rangeBugs)
