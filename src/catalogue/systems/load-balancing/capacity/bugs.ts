import type { Mutants } from '../../../../protocols/problems/planted-bug.ts'
import type { Rules } from './rules.ts'

/**
 * Planted bugs, each breaking one rule of the autoscaler. Pass a key as its `bug` option. `rules`
 * overrides entries of rules.ts, and `violates` names the property that then fails.
 */
export const autoscalerBugs = {
  'counts-starting-servers-as-busy': {
    id: 'AS1',
    brokenRule: 'Servers that are still starting are taken to be as busy as the others.',
    violates: 'the size stays within bounds',
    rules: { assumedUtilisation: (meanUtilisation) => meanUtilisation },
  },
  'shrinks-at-once': {
    id: 'AS2',
    brokenRule: 'It shrinks by the latest figure, without a stabilisation window.',
    violates: 'the size does not swing',
    rules: { sizeToKeep: (_highest, latest) => latest },
  },
  'removes-without-draining': {
    id: 'AS3',
    brokenRule: 'A server is removed while balancers still use it.',
    violates: 'only drained servers go',
    rules: { mayRemove: () => true },
  },
} as const satisfies Mutants<Rules>

/** The name of a planted bug of an autoscaler. */
export type AutoscalerBug = keyof typeof autoscalerBugs
