import * as is from '../../simulator/options/checks.ts'
import { createRuleSelector, type PlantedBug } from '../problems/planted-bug.ts'
import { write } from './log.ts'
import { rules, type TwoPhaseCommitRules } from './rules.ts'

/** The names of the planted bugs of two-phase commit. */
export type TwoPhaseCommitBug =
  'broadcasts-before-logging' | 'votes-before-logging' | 'aborts-when-uncertain'

/**
 * Every planted bug by name, with the rules that it replaces. `write` appends a log record without
 * forcing it to disk. AC1 is the atomic commitment property that all processes decide alike.
 */
export const twoPhaseCommitBugs: Readonly<
  Record<TwoPhaseCommitBug, PlantedBug & { readonly rules: Partial<TwoPhaseCommitRules> }>
> = {
  'broadcasts-before-logging': {
    id: 'T1',
    brokenRule: 'the coordinator broadcasts its decision before logging it',
    violates: 'AC1 agreement',
    rules: { logCommit: write },
  },
  'votes-before-logging': {
    id: 'T2',
    brokenRule: 'a participant votes yes before logging the vote',
    violates: 'AC1 agreement',
    rules: { logYes: write },
  },
  'aborts-when-uncertain': {
    id: 'T3',
    brokenRule: 'a prepared participant aborts on its own timeout',
    violates: 'AC1 agreement',
    rules: { mayAbortAlone: () => true },
  },
}

/** Validates the option `bug`. */
export const checkBug = is.oneOf(Object.keys(twoPhaseCommitBugs))

export const selectRules = createRuleSelector(rules, twoPhaseCommitBugs)
