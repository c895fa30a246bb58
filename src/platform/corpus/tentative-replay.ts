// Replays a saved failure that may belong to another scenario, as after its file has been renamed.

import { findDisallowedFault } from '../../failures/regression/disallowed-fault.ts'
import type { RegressionSearch } from '../../failures/regression/regression-search.ts'
import { hasProperty } from '../../failures/replay/adapt-failure.ts'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { digestMessage, getOwnMessage } from '../../failures/replay/message-summary.ts'
import { listFaultKinds } from '../../search/fault-model/possible-faults.ts'
import { equal } from '../../simulator/data/equal.ts'
import { faultLabel } from '../../simulator/faults/label.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { SharingError } from '../../simulator/simulation/isolation/object-contents.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import { type Plan, restoreDrawnPlan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run, SimulationOptions } from '../../simulator/simulation/simulation.ts'
import { type CheckedFailure, isStillFailing } from './checked-failure.ts'
import { checkSavedFailure, hasFittingPlan } from './replay-saved.ts'

/**
 * Returns `null` unless the failure recurs, and is one of this scenario: its run is the saved one, or
 * the scenario allows its faults.
 * @throws SharingError if nodes share memory, which could hide the failure.
 */
export function checkTentatively(
  scenario: Scenario,
  failure: FailureRecord,
  search: RegressionSearch | null,
  options: SimulationOptions = {},
): CheckedFailure | null {
  try {
    const isPossible = allowsFaultKinds(scenario, failure)
    const hasName = hasProperty(scenario, failure)
    const checked = checkSavedFailure(
      scenario,
      failure,
      isPossible && hasName ? search : null,
      options,
    )
    const { outcome, run } = checked.result
    if (!isStillFailing(checked.result)) return null
    if (outcome === 'reproduced') return checked
    // Every scenario has `no-crash`, and the operations of another may make correct code throw.
    const isSameFailure = failure.property === noCrash.name ? hasMessage(run, failure) : hasName
    return isPossible && (isSameFailure || couldGenerate(scenario, failure)) ? checked : null
  } catch (error) {
    if (error instanceof UsageError && !(error instanceof SharingError)) return null
    throw error
  }
}

/**
 * The same for an inline test. Tests often share a body and differ only in their options, so even the
 * saved run counts only if these allow its faults and operations.
 */
export function checkTentativelyInTest(
  scenario: Scenario,
  failure: FailureRecord,
  search: RegressionSearch,
  executeTest: (plan: Plan) => Run,
): CheckedFailure | null {
  try {
    if (!hasFittingPlan(scenario, failure) || !couldGenerate(scenario, failure)) return null
    const checked = checkSavedFailure(scenario, failure, search, { executeTest })
    const { outcome, run } = checked.result
    if (outcome !== 'drifted') return outcome === 'reproduced' ? checked : null
    const isSameFailure =
      failure.property === noCrash.name
        ? hasMessage(run, failure)
        : run.violations.some(({ property }) => property === failure.property)
    return isSameFailure ? checked : null
  } catch (error) {
    if (error instanceof UsageError) return null
    throw error
  }
}

function hasMessage({ violations }: Run, { messageDigest }: FailureRecord): boolean {
  return digestMessage(getOwnMessage(violations[0]!)) === messageDigest
}

function allowsFaultKinds(scenario: Scenario, { plan }: FailureRecord): boolean {
  const allowed = [...listFaultKinds(scenario)]
  // Shrinking turns these faults into the loss or the delay of single messages.
  if (allowed.some((label) => /^(?:partition|degrade|clog)/.test(label)))
    allowed.push('loss', 'delay')
  return plan.faults.every(({ fault }) => allowed.includes(faultLabel(fault)))
}

function couldGenerate(scenario: Scenario, { plan, original = plan }: FailureRecord): boolean {
  return (
    equal(original.operations, restoreDrawnPlan(scenario, original).operations) &&
    findDisallowedFault(scenario, plan) === undefined
  )
}
