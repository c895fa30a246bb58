import { takeAssumptionWarnings } from '../simulator/checkers/assumption-warnings.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'

/**
 * Lists the properties that a search checked only vacuously, or under an assumption, and resets
 * them for the next search. In a parallel search, this thread's share of the states stands for all.
 */
export function takeWarnings({ holds }: Scenario): string[] {
  const warnings = holds.flatMap(({ name, rule, watchedView }) =>
    watchedView?.hasValue === false
      ? `not exercised: the view of '${name}' (always undefined)`
      : rule?.usage?.isExercised === false
        ? `not exercised: '${name}'`
        : [],
  )
  // Separately, since properties may share these.
  for (const { rule, watchedView } of holds) {
    delete watchedView?.hasValue
    if (rule?.usage) rule.usage.isExercised = false
  }
  return [...warnings, ...takeAssumptionWarnings(holds)]
}
