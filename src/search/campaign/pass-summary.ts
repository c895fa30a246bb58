// The summary of a pass, for every front end: what ran, what was not tried, and what is off by
// default. It describes the runs of searches by what they do, since their labels mean nothing to a
// user who has not read the reference.

import { groupBy } from '../../simulator/data/collections.ts'
import { joinPhrases } from '../../simulator/data/format.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import { countRuns, type SearchKind, searchKinds, searchTraits } from '../runs/run-kinds.ts'
import type { CallCoverage } from '../systematic/call-coverage.ts'
import type { Batch, Tally } from './batch.ts'

/** Something that a pass does not cover. */
export interface Gap {
  readonly type: keyof typeof gapHeadings
  readonly text: string
  /** How to cover it, such as `raise seeds`. Absent if no option does. */
  readonly advice?: string | undefined
}

/** What a front end or a suite adds to the counts of a batch. */
export interface PassDetails {
  /** The property or contract that has held, if the test's name does not say so. */
  readonly subject?: string
  /** The option that sets the number of seeds, and with it the budgets of the searches. */
  readonly seedOption?: string
  /** Replaces the count of seeds. */
  readonly seeds?: string
  readonly passed?: readonly string[]
  readonly gaps?: readonly Gap[]
}

const gapHeadings = {
  unchecked: 'Not checked',
  untried: 'Not tried',
  off: 'Off by default',
} as const

const namedCallsMax = 3

/** A test that has run only its seeds and the usual searches passes silently. */
export function needsSummary({ callCoverage, longRuns }: Batch): boolean {
  return Boolean(callCoverage?.calls.length || callCoverage?.acceptedFaults || longRuns)
}

export function formatPass(batch: Batch, details: PassDetails = {}): string {
  const { subject, seedOption = 'seeds', seeds = pluralize(batch.passed, 'seed') } = details
  const { callCoverage } = batch
  const passed = [
    seeds,
    ...searchKinds.flatMap((kind) => describePassedRuns(kind, batch, callCoverage)),
    ...(details.passed ?? []),
  ]
  const gaps = [
    ...(callCoverage ? listCallGaps(callCoverage, `raise ${seedOption}`) : []),
    ...(details.gaps ?? []),
  ]
  return [
    `Passed${subject ? ` ${subject}` : ''}: ${passed.join('; ')}.`,
    ...Object.entries(gapHeadings).flatMap(([type, heading]) =>
      formatGaps(
        heading,
        gaps.filter((gap) => gap.type === type),
      ),
    ),
  ].join('\n')
}

function describePassedRuns(kind: SearchKind, tally: Tally, coverage?: CallCoverage): string[] {
  if (kind === 'systematic') {
    if (!coverage?.calls.length) return []
    const { calls, singleFaults, pairs } = coverage
    const faults = listFaultCounts(singleFaults, pairs).join(' and ')
    return [`${faults} at ${pluralize(calls.length, 'call')}`]
  }
  const { counters, subject } = searchTraits[kind]
  const count = countRuns(tally, kind) - (tally[counters.undecided] ?? 0)
  return count > 0 ? [`${pluralize(count, 'run')} with ${subject}`] : []
}

function listFaultCounts(singleFaults: number, pairs: number): string[] {
  return [
    ...(singleFaults > 0 ? [pluralize(singleFaults, 'fault')] : []),
    ...(pairs > 0 ? [`${pluralize(pairs, 'pair')} of faults`] : []),
  ]
}

/** With the faults that passed, these account for every single fault that is possible. */
function listCallGaps(coverage: CallCoverage, advice: string): Gap[] {
  const { skipped, acceptedFaults, inconclusiveFaults, omittedFaults, omittedCalls } = coverage
  const list = (type: Gap['type'], texts: (string | false | 0 | undefined)[], advice?: string) =>
    texts.flatMap((text): Gap[] => (text ? [{ type, text, advice }] : []))
  return [
    ...list('unchecked', [
      acceptedFaults && `${pluralize(acceptedFaults, 'fault')} that led to a known failure`,
      inconclusiveFaults &&
        `${pluralize(inconclusiveFaults, 'fault')} that had no effect or no verdict`,
    ]),
    ...list('untried', [
      omittedFaults
        ? `${pluralize(omittedFaults, 'fault')} at repeated calls`
        : coverage.omittedRepeats &&
          `any fault at ${pluralize(coverage.omittedRepeats, 'repeated call')}`,
      omittedCalls && `any fault at ${formatCalls(omittedCalls)}, made only after other faults`,
    ]),
    ...list(
      'untried',
      [
        ...listFaultCounts(skipped.singleFaults, skipped.pairs),
        coverage.hasUntriedChanges && 'more orders of calls',
        skipped.calls.length > 0 && `any fault at ${formatCalls(skipped.calls)}`,
      ],
      advice,
    ),
    ...list('off', [...(coverage.unusedKinds ?? [])], 'add to include in serviceFaults'),
  ]
}

function formatCalls(calls: readonly string[]): string {
  const names = calls.length > namedCallsMax ? [...calls.slice(0, namedCallsMax), '…'] : calls
  return `${pluralize(calls.length, 'call')} [${names.join(', ')}]`
}

/** Gaps with the same advice share it. */
function formatGaps(heading: string, gaps: readonly Gap[]): string[] {
  const groups = [...groupBy(gaps, ({ advice }) => advice)].map(([advice, group]) => {
    const texts = group.map(({ text }) => text)
    return advice === undefined ? texts.join('; ') : `${joinPhrases(texts)} (${advice})`
  })
  return groups.length === 0 ? [] : [`${heading}: ${groups.join('; ')}.`]
}
