// Under `serviceFaults()`, a goal that is unmet at the end of a run may only be late, as after a
// timeout or a backoff. It counts as violated only if a longer run of the same plan misses it too.

import { isServiceFaults } from '../../faults/service-faults.ts'
import type { Property } from '../../properties/property.ts'
import type { Scenario } from '../scenario/scenario.ts'

const lengthFactor = 3

/** An inline test extends its own deadline instead. */
export function needsHangConfirmation({ faults, nodes }: Scenario): boolean {
  return (
    faults.some(isServiceFaults) &&
    !Object.values(nodes).some(({ definition }) => definition.isDriver)
  )
}

/** Returns the scenario of the longer run, which checks only this goal. */
export function extendForGoal(scenario: Scenario, goal: Property): Scenario {
  return {
    ...scenario,
    until: lengthFactor * scenario.until,
    events: lengthFactor * scenario.events,
    holds: [goal],
    violates: [],
    reaches: [],
  }
}
