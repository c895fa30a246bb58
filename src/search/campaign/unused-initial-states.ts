import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

/** Returns a note if the scenario declares initial states, which only the model checker uses. */
export function describeUnusedInitialStates({ verify }: Scenario): Diagnostic[] {
  if (!verify?.initial?.some((overrides) => Object.keys(overrides).length > 0)) return []
  const message =
    "runs do not use verify.initial, and start in the nodes' own initial states; use verify to check the others"
  return [{ code: 'not-explored', subject: 'initial', message }]
}
