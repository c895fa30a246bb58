import { createRuleSelector, type Mutant } from '../../problems/planted-bug.ts'
import { overrides } from './news.ts'
import { type Rules, rules } from './rules.ts'

/** SWIM with one rule broken, by the names that its option `bug` takes. */
export const swimBugs = {
  'keeps-a-death-to-itself': {
    id: 'FD2',
    brokenRule:
      'Who holds a member to be faulty does not tell it, so that one that has restarted has nothing to refute.',
    violates: 'everybody is trusted again',
    rules: { mustHear: () => false },
  },
  'believes-no-death-of-the-same-incarnation': {
    id: 'FD3',
    brokenRule: 'News of a death has to be of a later incarnation than that in which the member was alive.',
    violates: 'everybody knows who has gone',
    rules: {
      overrides: (news, held) =>
        overrides(news, held) && !(news.standing === 'faulty' && news.incarnation === held.incarnation),
    },
  },
  'gives-up-where-nobody-helps': {
    id: 'FD6',
    brokenRule: 'A member that can ask nobody else to try ends the period without a suspicion.',
    violates: 'everybody knows who has gone',
    rules: { isSilent: (helpers) => helpers > 0 },
  },
  'asks-anybody': {
    id: 'FD7',
    brokenRule: 'Whom to ask is drawn anew each time, and not in rounds: some wait long for their turn.',
    violates: 'everybody knows who has gone',
    rules: { target: ({ size }, random) => random.int(0, size - 1) },
  },
  'counts-a-witness-twice': {
    id: 'FD8',
    brokenRule: 'One witness that repeats itself shortens a suspicion as several do.',
    violates: 'only different witnesses shorten a suspicion',
    rules: { isNewWitness: () => true },
  },
} as const satisfies Readonly<Record<string, Mutant<Rules>>>

/** The names of the planted bugs of SWIM. */
export type SwimBug = keyof typeof swimBugs

export const selectRules = createRuleSelector(rules, swimBugs)
