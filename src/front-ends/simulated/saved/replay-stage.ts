// The first stage of an inline test: it replays the failure that the user has selected, or else those
// in the test's folder and those that no test owns.

import { isShrunkPlan } from '../../../failures/replay/failure-record.ts'
import { appendHostDifferences } from '../../../platform/corpus/host.ts'
import type { NamedFailure } from '../../../platform/corpus/named-replay.ts'
import { type Region, withRegion } from '../../../platform/corpus/region/region.ts'
import {
  describeStaleFailure,
  type FailureToReplay,
} from '../../../platform/corpus/replay-notes.ts'
import {
  createReplayError,
  isTentative,
  replaySavedFailures,
} from '../../../platform/corpus/replay-selected.ts'
import { muteBreakpoints } from '../../../platform/runner/debugger/muting.ts'
import { testNodeName } from '../../../real-code/inline/run/run-state.ts'
import type { RunSequence } from '../../../search/runs/run-sequence.ts'
import type { DiagnosticSet } from '../../../simulator/kernel/diagnostics.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { describeSavedOrigin } from '../../testing/report-ending.ts'
import type { InlineScenario } from '../inline-scenario.ts'
import type { FailureHandler } from '../report/failure-handler.ts'
import type { FailureFiles } from './failure-files.ts'
import { listOrphansForTest } from './orphaned-failures.ts'
import { describeLostOperation, describeOutdatedOperations } from './saved-operations.ts'

const skippedOperationsAdvice = 'It passes without those steps. If that is intended, delete it.'
const lostOperationAdvice =
  'It was not replayed. Restore the arbitrary, or save a new failure in its place.'

interface ReplayStage {
  readonly inline: InlineScenario
  /** Sets the budget of the search near each failure. */
  readonly seedCount: number
  readonly diagnostics: DiagnosticSet
  readonly executeTest: (plan: Plan, record?: boolean) => Run
  readonly files: FailureFiles
  readonly failures: FailureHandler
  /** Whether the test sets the option `budget`. */
  readonly hasBudget: boolean
}

/** How a selected failure was replayed. The test then runs it again, as its only run. */
interface SelectedRun {
  readonly plan: Plan
  /** See `ReplayRegion`. */
  readonly region: Region | undefined
}

/**
 * Returns `null` unless a failure is selected.
 * @throws the error of the first unexpected failure, or a UsageError.
 */
export function* runReplayStage(
  selected: NamedFailure | null,
  stage: ReplayStage,
): RunSequence<SelectedRun | null> {
  const { inline, files, failures, hasBudget, seedCount: seeds, diagnostics, executeTest } = stage
  const listed: FailureToReplay[] = selected
    ? [{ ...selected, role: 'requested' }]
    : [
        ...files.readSaved().map((it) => ({ ...it, role: 'own' as const })),
        ...listOrphansForTest(files),
      ]
  const saved = listed.flatMap((it) => dropLostOperations(it, stage))
  // A muted run cannot end an endless loop of promises.
  if (saved.some((it) => !isTentative(it) && it.failure.isEndlessLoop)) muteBreakpoints(false)
  // A token from a log becomes a file, which can be committed with the fix.
  const isSaved = !files.ownsRequest || selected?.path !== undefined
  let selectedRun: SelectedRun | null = null
  for (const replayed of replaySavedFailures(inline.scenario, saved, { executeTest, seeds })) {
    if (replayed.status === 'foreign') continue
    if (replayed.status !== 'replayed')
      throw replayed.status === 'unfit' ? createReplayError(replayed) : replayed.error
    const { result, note, region } = replayed
    const { path = 'the token', failure } = replayed.selected
    const { run } = result
    const skipped =
      result.outcome === 'passes' &&
      inline.explainSkippedOperations?.(failure.plan.operations[testNodeName] ?? [])
    if (skipped) diagnostics.add(describeStaleFailure(path, skipped, skippedOperationsAdvice))
    for (const diagnostic of replayed.diagnostics) diagnostics.add(diagnostic)
    const outdated =
      run.verdict === 'violated' &&
      replayed.selected.path !== undefined &&
      describeOutdatedOperations(inline, { path, failure }, run.plan)
    const origin = describeSavedOrigin(replayed.selected, note, outdated)
    // A report may have advised a budget for a smaller counterexample.
    const keepsPlan = isShrunkPlan(failure, run.plan) && (selected !== null || !hasBudget)
    withRegion(region, () => failures.requirePass(run, origin, { isSaved, keepsPlan }))
    if (selected) selectedRun = { plan: run.plan, region }
    yield
  }
  return selectedRun
}

/** Returns the part of a saved failure whose operations can still be generated, if any. */
function dropLostOperations(
  saved: FailureToReplay,
  { inline: { workload }, diagnostics }: ReplayStage,
): FailureToReplay[] {
  const { path = 'the token', failure } = saved
  const { original, ...shrunk } = failure
  const lost = describeLostOperation(shrunk.plan, workload)
  if (lost === null && !(original && describeLostOperation(original, workload))) return [saved]
  if (isTentative(saved)) return []
  if (lost === null) return [{ ...saved, failure: shrunk }]
  const reason = appendHostDifferences(lost, failure)
  diagnostics.add(describeStaleFailure(path, reason, lostOperationAdvice))
  return []
}
