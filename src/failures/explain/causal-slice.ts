// Computes the causal slice of a violation: a minimal set of events that suffice to reproduce it.
// Only a run that consists of steps has one, which `steps/slice.ts` finds.

import { pluralize } from '../../simulator/kernel/number-format.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { trackSteps } from '../steps/record-steps.ts'
import { type SliceOptions, sliceSteps } from '../steps/slice.ts'
import { dependsOnEnd, supportsSteps } from '../trials/silence.ts'

/** Total work of the search, in simulated events; about two seconds of CPU time. */
const workBudget = 200_000
/** A longer run leaves too few reruns to learn anything. */
const runLengthMax = workBudget / 20

/** Why a run has no slice, as the end of a sentence. */
export const sliceObstacles = {
  connections: 'the run uses connections',
  files: 'the run syncs files',
  'foreign messages': 'a message is damaged, or comes from no step of a node',
  'outside effects': 'some events of the run belong to no step of a node',
  'real code': 'the state of real code is hidden',
  liveness: 'a liveness property also fails without any step',
  'final check': 'the property is checked at the end, where leaving out steps could violate it',
  length: `the run has more than ${pluralize(runLengthMax, 'event')}`,
  budget: 'the budget ran out',
  'no recurrence': 'the failure does not recur when its steps are run one by one',
}

export type SliceObstacle = keyof typeof sliceObstacles

/**
 * Returns the indexes of the events that the violation depends on, or the reason why they are not
 * known. If the budget runs out during the search, the result is a superset.
 * @param scenario The scenario, restricted to the violated property.
 */
export function computeCausalSlice(
  scenario: Scenario,
  plan: Plan,
  events: readonly TraceEvent[],
  violation: Violation,
  options: Pick<SliceOptions, 'stop' | 'readFields'> = {},
): ReadonlySet<number> | SliceObstacle {
  if (scenario.holds.some(({ type }) => type === 'eventually')) return 'liveness'
  if (events.length > runLengthMax) return 'length'
  if (options.stop?.()) return 'budget'
  if (dependsOnEnd(scenario, violation)) return 'final check'
  if (!supportsSteps(scenario, violation)) return 'real code'
  const recorded = trackSteps(scenario, plan)
  if (typeof recorded === 'string') return recorded
  const steps = recorded.steps.filter(({ kind }) => kind !== 'boot')
  const handled = events.filter(({ kind }) => ['deliver', 'timeout', 'worked'].includes(kind))
  if (steps.length !== handled.length) return 'outside effects'
  const slice = sliceSteps(scenario, recorded, {
    ...options,
    budget: workBudget,
    isPrinted: true,
  })
  if (slice === null) return 'no recurrence'
  const kept = new Set(slice)
  return new Set(handled.filter((_, nth) => kept.has(steps[nth]!)).map(({ index }) => index))
}
