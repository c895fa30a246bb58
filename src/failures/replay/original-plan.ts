// A saved failure keeps the plan from which it was shrunk. Once the code has changed, the two may
// disagree: either the change has fixed only one of them, or shrinking had changed the bug.

import { UsageError } from '../../simulator/kernel/errors.ts'
import { type Plan, validatePlan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { FailureRecord } from './failure-record.ts'
import { restrictToFailure } from './replay.ts'

/**
 * Replays a saved failure and its original, and returns the result that counts: it still fails if
 * either does. `note` says that only one of the two plans fails, and is otherwise `null`.
 * @param replay Runs a record's plan. An original that no longer fits the scenario is ignored.
 * @param fails Whether a result shows the failure.
 * @param originalFails The same for the original, which may have to meet more.
 */
export function replayWithOriginal<Result>(
  scenario: Scenario,
  failure: FailureRecord,
  replay: (record: FailureRecord) => Result,
  fails: (result: Result) => boolean,
  originalFails: (result: Result) => boolean,
): { readonly result: Result; readonly note: string | null } {
  const shrunk = { result: replay(failure), note: null }
  const { original: plan, trail: _, ...rest } = failure
  if (plan === undefined) return shrunk
  try {
    const result = replay({ ...rest, plan, hash: '' })
    if (originalFails(result) === fails(shrunk.result)) return shrunk
    return originalFails(result)
      ? { result, note: onlyOriginalFails }
      : { ...shrunk, note: onlyShrunkFails }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    if (fails(shrunk.result) || !acceptsPlan(scenario, plan)) return shrunk
    throw error
  }
}

/** Whether the scenario still has a failure's property and accepts its plan. */
export function fitsScenario(scenario: Scenario, failure: FailureRecord): boolean {
  return succeeds(() => validatePlan(restrictToFailure(scenario, failure), failure.plan))
}

export function acceptsPlan(scenario: Scenario, plan: Plan): boolean {
  return succeeds(() => validatePlan(scenario, plan))
}

function succeeds(validate: () => void): boolean {
  try {
    validate()
    return true
  } catch {
    return false
  }
}

const onlyOriginalFails = 'Its shrunk plan passes now, but the original plan still fails.'
const onlyShrunkFails =
  'Only its shrunk plan still fails; the original plan does not. If your code is right in this run, shrinking had changed the bug, and the file can be deleted.'
