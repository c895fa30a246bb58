// The one path that replays saved failures. A front end selects them, and reports what this yields.

import { RegressionSearch } from '../../failures/regression/regression-search.ts'
import { restrictToFailure } from '../../failures/replay/replay.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { CheckedFailure } from './checked-failure.ts'
import { describeHostDifferences } from './host.ts'
import { formatFailureName } from './named-replay.ts'
import { type FailureToReplay, listReplayNotes } from './replay-notes.ts'
import { checkSavedFailure, hasFittingPlan, unfitAdvice } from './replay-saved.ts'
import { checkTentatively } from './tentative-replay.ts'

interface ReplayOptions {
  /** Runs a plan in place of `simulate`, for a test with checks of its own. */
  readonly executeTest?: (plan: Plan, record?: boolean) => Run
  /** Sets the budget of the search near the failures. By default, the scenario's number of seeds. */
  readonly seeds?: number
  /** False to run only the saved plans. */
  readonly searches?: boolean
}

type ReplayResult =
  | (CheckedFailure & { readonly status: 'replayed'; readonly diagnostics: Diagnostic[] })
  /** It is orphaned or uncertain, and does not recur. */
  | { readonly status: 'foreign' }
  /** `unfit`: its plan no longer fits the scenario. `refused`: the error is a mistake in the code. */
  | { readonly status: 'unfit' | 'refused'; readonly error: UsageError }

export type ReplayedFailure<Selected = FailureToReplay> = ReplayResult & {
  readonly selected: Selected
}

/** Yields one result for each failure, in order. A failure is replayed when its result is requested. */
export function* replaySavedFailures<Selected extends FailureToReplay>(
  scenario: Scenario,
  failures: readonly Selected[],
  options: ReplayOptions = {},
): Generator<ReplayedFailure<Selected>, void> {
  const { seeds, searches = true } = options
  const createSearch = (failureCount: number) =>
    new RegressionSearch(scenario, { failureCount, ...(seeds !== undefined && { seeds }) })
  // Orphans have a budget of their own, so that they cannot weaken the search for the others.
  const orphanSearch = createSearch(failures.filter(({ role }) => role === 'orphaned').length)
  const ownSearch = createSearch(failures.filter((it) => !isTentative(it)).length)
  for (const selected of failures) {
    const search = selected.role === 'orphaned' ? orphanSearch : ownSearch
    const maySearch = searches && selected.role !== 'uncertain'
    yield { ...replayFailure(scenario, selected, maySearch ? search : null, options), selected }
  }
}

export function isTentative({ role }: FailureToReplay): boolean {
  return role === 'orphaned' || role === 'uncertain'
}

function replayFailure(
  scenario: Scenario,
  selected: FailureToReplay,
  search: RegressionSearch | null,
  { executeTest }: ReplayOptions,
): ReplayResult {
  const { failure } = selected
  try {
    const check = isTentative(selected) ? checkTentatively : checkSavedFailure
    const checked = check(scenario, failure, search, executeTest && { executeTest })
    if (checked === null) return { status: 'foreign' }
    const { property, result } = checked
    const { plan } = result.run
    const record = () =>
      executeTest?.(plan, true) ??
      simulate(restrictToFailure(scenario, { ...failure, property }), { plan, record: true })
    const diagnostics = isTentative(selected) ? [] : listReplayNotes(selected, checked, record)
    return { ...checked, status: 'replayed', diagnostics }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    return { status: hasFittingPlan(scenario, failure) ? 'refused' : 'unfit', error }
  }
}

/** Returns the error of a test whose saved failure could not be run. */
export function createReplayError(
  replayed: Extract<ReplayedFailure, { error: UsageError }>,
): UsageError {
  const { selected, status, error } = replayed
  const lines = [
    `The ${formatFailureName(selected)} cannot be replayed: ${error.message}`,
    status === 'unfit' && describeHostDifferences(selected.failure),
    status === 'unfit' && selected.path !== undefined && unfitAdvice,
  ]
  return new UsageError(lines.filter(Boolean).join('\n'))
}
