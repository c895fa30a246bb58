import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { overrides } from './member-status.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Planted SWIM bugs, keyed by the `bug` option of `swim`. A `standing` is a member's status, and a
 * witness is a member that confirms a suspicion.
 */
export const swimBugs = {
  'keeps-a-death-to-itself': {
    id: 'FD2',
    brokenRule:
      'A member that is considered faulty is not notified, so after a restart it has nothing to refute.',
    violates: 'everybody is trusted again',
    rules: { mustHear: () => false },
  },
  'believes-no-death-of-the-same-incarnation': {
    id: 'FD3',
    brokenRule:
      "A 'faulty' update is ignored unless its incarnation is higher than the one in which the member was alive.",
    violates: 'everybody knows who has gone',
    rules: {
      overrides: (update, current) =>
        overrides(update, current) &&
        !(update.standing === 'faulty' && update.incarnation === current.incarnation),
    },
  },
  'gives-up-where-nobody-helps': {
    id: 'FD6',
    brokenRule:
      'A failed probe raises no suspicion if no other member is available for an indirect probe.',
    violates: 'everybody knows who has gone',
    rules: { isSilent: (helpers) => helpers > 0 },
  },
  'asks-anybody': {
    id: 'FD7',
    brokenRule:
      'Probe targets are chosen at random instead of in round-robin order, so some members go unprobed for a long time.',
    violates: 'everybody knows who has gone',
    rules: { target: ({ size }, random) => random.int(0, size - 1) },
  },
  'counts-a-witness-twice': {
    id: 'FD8',
    brokenRule:
      'Repeated confirmations from one member shorten a suspicion as if they were independent.',
    violates: 'only different witnesses shorten a suspicion',
    rules: { isNewWitness: () => true },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of SWIM. */
export type SwimBug = keyof typeof swimBugs

export const selectRules = createRuleSelector(rules, swimBugs)
