import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Planted bugs, each breaking one rule of Spark. Pass a key as the `bug` option. `rules` overrides
 * entries of rules.ts, and `violates` names the property that then fails.
 */
export const sparkBugs = {
  'reruns-only-what-is-missing': {
    id: 'SP1',
    brokenRule:
      'After a fetch failure only the missing partitions of an indeterminate stage run again.',
    violates: 'results equal a run without failures',
    rules: { rollsBack: () => false },
  },
  'lets-copies-commit': {
    id: 'SP2',
    brokenRule: 'Nobody arbitrates between speculative attempts that write output.',
    violates: 'the output of a task commits once',
    rules: { mayCommit: () => true },
  },
  'strikes-off-one-output': {
    id: 'SP3',
    brokenRule: 'A fetch failure strikes off one map output, not all of the lost host.',
    violates: 'every application succeeds',
    rules: { strikesOff: (output, failed) => output === failed },
  },
  'accumulates-reruns': {
    id: 'SP5',
    brokenRule: 'Accumulators add up the tasks of resubmitted stages.',
    violates: 'accumulator updates apply once',
    rules: { replacesUpdates: () => false },
  },
  'counts-on-lost-caches': {
    id: 'SP6',
    brokenRule: 'The cached partitions of a lost executor still count as present.',
    violates: 'each partition can be computed',
    rules: { forgetsLostCaches: () => false },
  },
  'keeps-partial-results': {
    id: 'SP8',
    brokenRule:
      'A result stage that has partly delivered goes on after its indeterminate parent ran again.',
    violates: 'results equal a run without failures',
    rules: { abortsPartialResults: () => false },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of Spark. */
export type SparkBug = keyof typeof sparkBugs

export const selectRules = createRuleSelector(rules, sparkBugs)
