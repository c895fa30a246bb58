import { RegressionSearch } from '../../../failures/regression/regression-search.ts'
import { type FailureRecord, isShrunkPlan } from '../../../failures/replay/failure-record.ts'
import type { SavedFailure } from '../../../platform/corpus/corpus.ts'
import { appendHostDifferences } from '../../../platform/corpus/host.ts'
import {
  describePassingReplay,
  formatFailureName,
  type NamedFailure,
} from '../../../platform/corpus/named-replay.ts'
import { type Region, withRegion } from '../../../platform/corpus/region/region.ts'
import { checkSavedFailure } from '../../../platform/corpus/replay-saved.ts'
import { describeSkippedFault } from '../../../platform/corpus/skipped-fault.ts'
import { describeStaleFailure } from '../../../platform/corpus/stale-failure.ts'
import { checkTentativelyInTest } from '../../../platform/corpus/tentative-replay.ts'
import { testNodeName } from '../../../real-code/inline/run/run-state.ts'
import type { DiagnosticSet } from '../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type Plan, validatePlan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { unmuteForEndlessLoop } from '../debugged-test.ts'
import type { InlineScenario } from '../inline-scenario.ts'
import { describeLostOperation, describeOutdatedOperations } from './saved-operations.ts'

const skippedOperationsAdvice = 'It passes without those steps. If that is intended, delete it.'

export interface ReplayContext {
  readonly inline: InlineScenario
  /** Sets the budget of the search near each failure. */
  readonly seedCount: number
  readonly diagnostics: DiagnosticSet
  /** Whether the user has named the failure, and so expects it to recur. */
  readonly isNamed: boolean
  readonly executeTest: (plan: Plan, record?: boolean) => Run
}

interface ReplayedFailure {
  readonly run: Run
  /** The sentences that introduce its report if it fails. */
  readonly origin: string
  readonly isShrunk: boolean
  /** See `ReplayRegion`. */
  readonly region: Region | undefined
}

/**
 * Yields the run of each saved failure.
 * @throws UsageError if a failure no longer fits the test.
 */
export function* replaySavedFailures(
  saved: readonly NamedFailure[],
  context: ReplayContext,
): Generator<ReplayedFailure> {
  const { inline, seedCount, diagnostics, isNamed, executeTest } = context
  const { scenario } = inline
  const search = new RegressionSearch(scenario, { failureCount: saved.length, seeds: seedCount })
  for (const named of saved) {
    const { path = 'the token', failure } = named
    const name = formatFailureName(named)
    try {
      validatePlan(scenario, failure.plan)
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      const reason = appendHostDifferences(`The ${name} no longer fits this test`, failure)
      throw new UsageError(`${reason}. ${error.message} If that change is intended, delete it.`)
    }
    unmuteForEndlessLoop(failure)
    const record = dropLostOperations({ path, failure }, context)
    if (record === null) continue
    const { result, note, stale, skipped, region } = checkSavedFailure(scenario, record, search, {
      executeTest,
    })
    const skippedOperations =
      result.outcome === 'passes' &&
      inline.explainSkippedOperations?.(record.plan.operations[testNodeName] ?? [])
    if (skippedOperations)
      diagnostics.add(describeStaleFailure(path, skippedOperations, skippedOperationsAdvice))
    else if (skipped !== undefined) diagnostics.add(describeSkippedFault(named.path, skipped))
    else if (stale !== undefined && named.path !== undefined)
      diagnostics.add(describeStaleFailure(path, stale))
    else if (isNamed && result.outcome === 'passes') {
      const recorded = withRegion(region, () => executeTest(result.run.plan, true))
      diagnostics.add(describePassingReplay(named, recorded, stale))
    }
    const outdated =
      result.run.verdict === 'violated' && named.path !== undefined
        ? describeOutdatedOperations(inline, { path, failure }, result.run.plan)
        : null
    const origin = [
      named.path === undefined ? 'The given token fails.' : `The ${name} still fails.`,
      note,
      outdated,
    ]
      .filter(Boolean)
      .join(' ')
    yield { run: result.run, origin, isShrunk: isShrunkPlan(failure, result.run.plan), region }
  }
}

/** Yields the runs of those failures that no test owns, and that recur in this one. */
export function* replayOrphans(
  orphans: readonly SavedFailure[],
  { inline: { scenario, workload }, seedCount, executeTest }: ReplayContext,
): Generator<ReplayedFailure> {
  if (orphans.length === 0) return
  const search = new RegressionSearch(scenario, { failureCount: orphans.length, seeds: seedCount })
  for (const { path, failure } of orphans) {
    const plans = [failure.plan, failure.original ?? failure.plan]
    if (plans.some((plan) => describeLostOperation(plan, workload))) continue
    const checked = checkTentativelyInTest(scenario, failure, search, executeTest)
    if (checked === null) continue
    const { result, note, region } = checked
    const origin = [
      `The saved failure ${path}, whose test has been renamed, moved or deleted, fails in this test.`,
      note,
    ]
      .filter(Boolean)
      .join(' ')
    yield { run: result.run, origin, isShrunk: isShrunkPlan(failure, result.run.plan), region }
  }
}

/** Returns the part of a saved failure whose operations can still be generated. */
function dropLostOperations(
  { path, failure }: Required<NamedFailure>,
  { inline, diagnostics }: ReplayContext,
): FailureRecord | null {
  const { workload } = inline
  const { original, ...shrunk } = failure
  const lost = describeLostOperation(shrunk.plan, workload)
  if (lost === null) return original && describeLostOperation(original, workload) ? shrunk : failure
  const advice = 'It was not replayed. Restore the arbitrary, or save a new failure in its place.'
  diagnostics.add(describeStaleFailure(path, appendHostDifferences(lost, failure), advice))
  return null
}
