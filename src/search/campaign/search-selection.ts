// Decides which searches a scenario gets besides its seeds, for every front end.

import { groupBy } from '../../simulator/data/collections.ts'
import { joinPhrases } from '../../simulator/data/format.ts'
import { isServiceFaults } from '../../simulator/faults/service-faults.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { listReplacedFields } from '../../simulator/simulation/scenario/rough-runs.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { SearchStage } from '../runs/run-kinds.ts'
import { searchPolicies } from './searches.ts'

export interface SearchRequest {
  /** The searches that the front end has, without those that its user has turned off. */
  readonly offered: readonly SearchStage[]
  readonly seedCount: number
  /** The number of each search's first run. */
  readonly firstNumber: number
  /** Replaces `firstNumber` for the systematic runs, which all shards and resumptions share. */
  readonly systematicNumber?: number
  /** Whether the scenario is a copy with only the property that a test names. */
  readonly isOfOneProperty?: boolean | undefined
  /** What a campaign of one seed keeps of its searches: by default all, or those of `serviceFaults()`. */
  readonly withOneSeed?: 'all' | 'service' | 'none' | undefined
  /** Why the front end can make no search this time. */
  readonly obstacle?: OmissionReason | null
}

/** The code and subject are those of the diagnostic that reports the omission. */
export interface OmissionReason extends Pick<Diagnostic, 'code' | 'subject'> {
  /** Continues "The runs were left out, because". */
  readonly text: string
}

export interface SearchSelection {
  readonly searches: readonly SearchStage[]
  /** The searches that apply to the scenario, and are left out without the user asking for that. */
  readonly omissions: readonly { readonly kind: SearchStage; readonly reason: OmissionReason }[]
}

const expectedViolation: OmissionReason = {
  code: 'not-searched',
  subject: 'violates',
  text: 'the scenario expects a violation. To include them, test the properties of holds in a scenario without violates, or one by one with toUphold(property)',
}

const oneSeed: OmissionReason = {
  code: 'not-searched',
  subject: 'one-seed',
  text: 'there is only one seed. To include them, run two or more',
}

export function selectSearches(scenario: Scenario, request: SearchRequest): SearchSelection {
  const number = request.systematicNumber ?? request.firstNumber
  const candidates = request.offered
    .filter(
      (kind) =>
        isRequested(kind, scenario, request) && searchPolicies[kind].appliesTo(scenario, number),
    )
    .map((kind) => ({ kind, reason: findOmissionReason(kind, scenario, request) }))
  return {
    searches: candidates.flatMap(({ kind, reason }) => (reason ? [] : [kind])),
    omissions: candidates.flatMap(({ kind, reason }) => (reason ? [{ kind, reason }] : [])),
  }
}

/** Returns one diagnostic for each reason. */
export function describeOmittedSearches(omissions: SearchSelection['omissions']): Diagnostic[] {
  return [...groupBy(omissions, ({ reason }) => reason.text).values()].map((group) => {
    const { text, ...key } = group[0]!.reason
    const kinds = joinPhrases(group.map(({ kind }) => kind))
    return { ...key, message: `the ${kinds} runs were left out, because ${text}.` }
  })
}

function isRequested(
  kind: SearchStage,
  { holds, violates, faults }: Scenario,
  { isOfOneProperty, seedCount, withOneSeed = 'all' }: SearchRequest,
): boolean {
  // Searches are biased, so they say nothing about a distribution, which has a `judge`.
  const hasSearchableProperty = holds.some(({ judge }) => judge === undefined)
  if (isOfOneProperty && !hasSearchableProperty) return false
  if (!searchPolicies[kind].isAimed && faults.some(isServiceFaults)) return true
  const onlyDemonstratesBug = violates.length > 0 && !hasSearchableProperty
  return !onlyDemonstratesBug && (seedCount > 1 || withOneSeed === 'all')
}

function findOmissionReason(
  kind: SearchStage,
  scenario: Scenario,
  { isOfOneProperty, seedCount, withOneSeed, obstacle = null }: SearchRequest,
): OmissionReason | null {
  if (seedCount === 1 && withOneSeed === 'none') return oneSeed
  if (scenario.violates.length > 0 && !isOfOneProperty && searchPolicies[kind].isAimed)
    return expectedViolation
  const replaced = kind === 'rough' || kind === 'contested' ? listReplacedFields(scenario) : []
  // Contested runs fit any network: they set the latency of its links, and keep their order.
  if (replaced.every((field) => kind === 'contested' && field === 'network')) return obstacle
  return {
    code: 'not-searched',
    subject: 'scenario-copy',
    text: `this copy of the scenario replaces its ${replaced.join(' and ')}. To include them, use the scenario's options or parameters instead`,
  }
}
