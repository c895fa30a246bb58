// Replays a saved failure that may belong to another scenario or test, as after a rename.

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
import { restoreDrawnPlan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { CheckedFailure } from './checked-failure.ts'
import { type CheckOptions, checkSavedFailure, hasFittingPlan } from './replay-saved.ts'

/**
 * Returns `null` unless the failure recurs, and is one of this scenario: its run is the saved one, or
 * the scenario allows its faults. Inline tests often share a body and differ only in their options,
 * so there even the saved run counts only if these allow its faults and operations.
 * @throws SharingError if nodes share memory, which could hide the failure.
 */
export function checkTentatively(
  scenario: Scenario,
  failure: FailureRecord,
  search: RegressionSearch | null,
  options: CheckOptions = {},
): CheckedFailure | null {
  const isInline = options.executeTest !== undefined
  try {
    if (isInline && !(hasFittingPlan(scenario, failure) && couldGenerate(scenario, failure)))
      return null
    const isPossible = isInline || allowsFaultKinds(scenario, failure)
    const hasName = isInline || hasProperty(scenario, failure)
    const checked = checkSavedFailure(
      scenario,
      failure,
      isPossible && hasName ? search : null,
      options,
    )
    const { outcome, run } = checked.result
    if (outcome !== 'drifted') return outcome === 'reproduced' ? checked : null
    // Every scenario has `no-crash`, and the operations of another may make correct code throw.
    const isSameFailure =
      failure.property === noCrash.name
        ? hasMessage(run, failure)
        : isInline
          ? run.violations.some(({ property }) => property === failure.property)
          : hasName
    if (isInline) return isSameFailure ? checked : null
    return isPossible && (isSameFailure || couldGenerate(scenario, failure)) ? checked : null
  } catch (error) {
    if (error instanceof UsageError && (isInline || !(error instanceof SharingError))) return null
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
