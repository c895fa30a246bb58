import { createRuleSelector, type Mutant } from '../problems/planted-bug.ts'
import { rules, type ThreePhaseCommitRules } from './rules.ts'

/** The names of the planted bugs of three-phase commit. */
export type ThreePhaseCommitBug =
  | 'aborts-when-committable'
  | 'commits-when-all-are-uncertain'
  | 'commits-before-acknowledgements'
  | 'aborts-without-acknowledgements'
  | 'decides-without-the-last-to-fail'
  | 'counts-everyone-who-recovered'

/**
 * Every planted bug by name, with the rules that it replaces. AC1 and AC3 are the atomic commitment
 * properties of Bernstein, Hadzilacos & Goodman (1987, §7.3). `lastToFail` selects the sites whose
 * states decide after a total failure, given each site's `up` set: the sites that it believed had
 * not failed.
 */
export const threePhaseCommitBugs: Readonly<
  Record<ThreePhaseCommitBug, Mutant<ThreePhaseCommitRules>>
> = {
  'aborts-when-committable': {
    id: '3PC-1',
    brokenRule: 'a participant that has received a pre-commit aborts on its own timeout',
    violates: 'AC1 agreement',
    rules: { mayAbortAlone: (status) => status === 'committable' },
  },
  'commits-when-all-are-uncertain': {
    id: '3PC-2',
    brokenRule: 'the termination protocol commits even though all operational sites are uncertain',
    violates: 'AC3 commit only if all voted yes',
    rules: { terminate: () => 'commit' },
  },
  'commits-before-acknowledgements': {
    id: '3PC-3',
    brokenRule: 'the coordinator commits before all have acknowledged the pre-commit',
    violates: 'AC1 agreement',
    rules: { mayCommit: () => true },
  },
  'aborts-without-acknowledgements': {
    id: '3PC-4',
    brokenRule: 'the coordinator aborts when an acknowledgement of the pre-commit does not come',
    violates: 'AC1 agreement',
    rules: { withoutAcks: () => 'abort' },
  },
  'decides-without-the-last-to-fail': {
    id: '3PC-5',
    brokenRule:
      'after a total failure, recovered sites decide before the last site to fail has recovered',
    violates: 'AC1 agreement',
    rules: { lastToFail: (recovered) => Object.keys(recovered) },
  },
  'counts-everyone-who-recovered': {
    id: '3PC-6',
    brokenRule: 'after a total failure, the states of sites that failed earlier are counted too',
    violates: 'AC1 agreement',
    rules: {
      lastToFail(recovered, processes) {
        const last = processes.filter((id) =>
          Object.values(recovered).every(({ up }) => up.includes(id)),
        )
        return last.every((id) => recovered[id] !== undefined) ? Object.keys(recovered) : null
      },
    },
  },
}

export const selectRules = createRuleSelector(
  rules,
  threePhaseCommitBugs,
  'the bug of threePhaseCommit({ bug })',
)
