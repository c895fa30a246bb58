import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Planted bugs, each breaking one rule of MapReduce. Pass a key as the `bug` option. `rules`
 * overrides entries of rules.ts, and `violates` names the property that then fails.
 */
export const mapReduceBugs = {
  'keeps-maps-of-the-dead': {
    id: 'MR1',
    brokenRule: 'The completed maps of a dead worker stay completed.',
    violates: 'every job succeeds',
    rules: { rerunsMapsOfLostWorkers: () => false },
  },
  'writes-in-place': {
    id: 'MR2',
    brokenRule: 'An attempt writes straight among the committed parts, where it stays if it dies.',
    violates: 'output equals a sequential execution',
    rules: { writesTo: (_temporary, final) => final },
  },
  'lets-all-commit': {
    id: 'MR3',
    brokenRule: 'Every attempt that asks may commit.',
    violates: 'one attempt of each task commits',
    rules: { mayCommit: () => true },
  },
  'combines-with-the-reducer': {
    id: 'MR5',
    brokenRule: 'The reducer serves as the combiner, whether it is associative or not.',
    violates: 'output equals a sequential execution',
    rules: { combinerOf: (job) => job.combine ?? job.reduce },
  },
  'counts-every-attempt': {
    id: 'MR6',
    brokenRule: 'Counters add up every attempt that succeeds, reruns included.',
    violates: 'each task counts once',
    rules: { counts: () => true },
  },
  'never-blames-the-map': {
    id: 'MR7',
    brokenRule: 'Failed fetches are never held against a map: its host is asked again and again.',
    violates: 'every job succeeds',
    rules: { isUnfetchable: () => false },
  },
} as const satisfies Mutants<Rules>

/** The names of the planted bugs of MapReduce. */
export type MapReduceBug = keyof typeof mapReduceBugs

export const selectRules = createRuleSelector(rules, mapReduceBugs)
