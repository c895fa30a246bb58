// The first stage of an inline test: it replays the failure that the user has selected, or else those
// in the test's folder and those that no test owns.

import type { NamedFailure } from '../../../platform/corpus/named-replay.ts'
import { type Region, withRegion } from '../../../platform/corpus/region/region.ts'
import type { RunSequence } from '../../../search/runs/run-sequence.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { FailureHandler } from '../report/failure-handler.ts'
import type { FailureFiles } from './failure-files.ts'
import { listOrphansForTest } from './orphaned-failures.ts'
import { type ReplayContext, replayOrphans, replaySavedFailures } from './saved-failures.ts'

interface ReplayStage extends Omit<ReplayContext, 'isNamed'> {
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
  { files, failures, hasBudget, ...test }: ReplayStage,
): RunSequence<SelectedRun | null> {
  const saved = selected ? [selected] : files.readSaved()
  // A token from a log becomes a file, which can be committed with the fix.
  const isSaved = !files.ownsRequest || selected?.path !== undefined
  const context = { ...test, isNamed: selected !== null }
  const orphans = selected ? [] : listOrphansForTest(files)
  let selectedRun: SelectedRun | null = null
  for (const replays of [replaySavedFailures(saved, context), replayOrphans(orphans, context)])
    for (const { run, origin, isShrunk, region } of replays) {
      // A report may have advised a budget for a smaller counterexample.
      const keepsPlan = isShrunk && (selected !== null || !hasBudget)
      withRegion(region, () => failures.requirePass(run, origin, { isSaved, keepsPlan }))
      if (selected) selectedRun = { plan: run.plan, region }
      yield
    }
  return selectedRun
}
