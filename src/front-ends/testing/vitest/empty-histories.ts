// Decides what a history without a completed operation means for `toBeLinearizable`. fast-check would
// take an error for a counterexample, and could shrink a real violation to an empty input. So within
// its properties the decision waits for the end of the test.

import type { MatcherState } from 'vitest'
import { listPredicateFrames } from '../../../platform/caller-file.ts'
import type { History } from '../../../simulator/checkers/history.ts'
import { type Diagnostic, isCollectingDiagnostics } from '../../../simulator/kernel/diagnostics.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { describeEmptyHistory, HistorySamples } from '../history-samples.ts'
import { reportDiagnostics } from '../report-diagnostics.ts'

type Test = NonNullable<MatcherState['task']>

interface HistoryOrigin {
  /** Whether the model could have rejected one of its operations. */
  readonly isChecked: boolean
  /** Whether its plan comes from `plans`, which is known to generate empty workloads. */
  readonly isGenerated: boolean
  readonly test: Test | undefined
  /** Has the levels of diagnostics. */
  readonly scope: Pick<Scenario, 'diagnostics'>
}

/** For each running test: whether one of its histories has had a completed operation. */
const hasCompletedByTest = new WeakMap<Test, boolean>()

/** Returns the diagnostic to report now, if any. */
export function checkEmptyHistory(history: History, origin: HistoryOrigin): Diagnostic | null {
  const { isChecked, isGenerated, test } = origin
  // `check` counts its own histories, and a collector means the body of an inline test.
  if (HistorySamples.add(isChecked) || isCollectingDiagnostics()) return null
  if (history.some(({ outcome }) => outcome === 'ok')) {
    if (test !== undefined) hasCompletedByTest.set(test, true)
    return null
  }
  if (!isGenerated && listPredicateFrames() === null)
    return describeEmptyHistory(
      history.length === 0
        ? 'the history is empty'
        : `no operation of the ${history.length} in the history completed`,
    )
  if (test !== undefined && !hasCompletedByTest.has(test)) decideAtEnd(test, origin.scope)
  const message = 'an input of fast-check completed no operation, so that input checked nothing.'
  return isGenerated ? null : { code: 'not-exercised', subject: 'history', message }
}

function decideAtEnd(test: Test, scope: HistoryOrigin['scope']): void {
  hasCompletedByTest.set(test, false)
  test.context.onTestFinished(() => {
    const hasCompleted = hasCompletedByTest.get(test)
    // A retry of the test starts again.
    hasCompletedByTest.delete(test)
    if (hasCompleted || test.result?.state !== 'pass') return
    reportDiagnostics(scope, [describeEmptyHistory('no input completed an operation')])
  })
}
