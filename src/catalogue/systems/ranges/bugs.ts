import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { contains } from './routes.ts'
import { mayServe, type Rules, rules } from './rules.ts'

/**
 * Deliberate bugs, each of which breaks one rule. Select one with the `bug` option of stores,
 * drivers and clients. `rules` overrides entries of rules.ts, and `violates` names the property
 * that then fails.
 */
export const rangeBugs = {
  'reads-whatever-the-epoch': {
    id: 'G3',
    brokenRule:
      'A read is served without checking the epoch of the range, which may have split since.',
    violates: 'linearizability',
    rules: { mayRead: (range) => range.merging === null && !range.isOver },
  },
  'reads-while-it-is-taken-over': {
    id: 'G5',
    brokenRule:
      'A range that is being merged away serves reads while the merged range accepts writes.',
    violates: 'linearizability',
    rules: {
      mayRead: (range, key, version) =>
        mayServe(range, key, version) ||
        (range.merging !== null && range.version === version + 1 && contains(range, key)),
    },
  },
  'compares-members-before-versions': {
    id: 'G6',
    brokenRule: 'Routes are ordered by configuration number before version.',
    violates: 'every operation returns',
    rules: {
      isNewer: (a, b) =>
        a.configuration === b.configuration
          ? a.version > b.version
          : a.configuration > b.configuration,
    },
  },
  'splits-with-the-latest-members': {
    id: 'G7',
    brokenRule:
      'A split-off range gets the latest members in the log instead of those at the split entry.',
    violates: 'election safety',
    rules: { foundingMembers: (_atSplit, latest) => latest },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of ranges. */
export type RangeBug = keyof typeof rangeBugs

export const selectRules = createRuleSelector(rules, rangeBugs)
