import { createRuleSelector, type PlantedBug } from '../problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/** A planted Paxos bug with its faulty rule overrides. */
export interface PaxosMutant extends PlantedBug {
  readonly rules: Partial<Rules>
}

/**
 * Planted bugs of single-decree Paxos, keyed by the `bug` option. `acceptorKeeps` and
 * `proposerKeeps` list the persistent fields.
 */
export const paxosBugs = {
  'forgets-its-promise': {
    id: 'P1',
    brokenRule: 'An acceptor that restarts has forgotten what it promised.',
    violates: 'agreement',
    rules: { acceptorKeeps: ['accepted'] },
  },
  'majority-off-by-one': {
    id: 'P2',
    brokenRule: 'The majority check is off by one: 2 × count ≥ acceptors − 1.',
    violates: 'agreement',
    rules: { isMajority: (count, acceptors) => 2 * count >= acceptors - 1 },
  },
  'ignores-accepted-values': {
    id: 'P3',
    brokenRule: 'A proposer proposes its own value, whatever the promises say has been accepted.',
    violates: 'agreement',
    rules: { valueToPropose: (_accepted, ownValue) => ownValue },
  },
  'takes-the-first-accepted-value': {
    id: 'P3',
    brokenRule:
      'A proposer takes the first accepted value among the promises, not that of the highest ballot.',
    violates: 'agreement',
    rules: { valueToPropose: (accepted, ownValue) => accepted[0]?.value ?? ownValue },
  },
  'accepts-below-its-promise': {
    id: 'P4',
    brokenRule: 'An acceptor accepts a proposal whatever it has promised.',
    violates: 'agreement',
    rules: { mayAccept: () => true },
  },
  'reuses-ballots': {
    id: 'P5',
    brokenRule: 'A proposer that restarts begins with its first ballot again.',
    violates: 'agreement',
    rules: { proposerKeeps: [] },
  },
  'shares-ballots': {
    id: 'P5',
    brokenRule: 'Ballots omit the proposer id, so two proposers can use the same ballot.',
    violates: 'agreement',
    rules: { proposerName: () => 'anyone' },
  },
} as const satisfies Readonly<Record<string, PaxosMutant>>

/** The names of the planted bugs of Paxos. */
export type PaxosBug = keyof typeof paxosBugs

export const selectRules = createRuleSelector(rules, paxosBugs)
