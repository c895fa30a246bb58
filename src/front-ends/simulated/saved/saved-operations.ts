// The generated operations of a plan that was read from a file.

import {
  attachShrinks,
  findShrinks,
  isOperationReference,
} from '../../../failures/plans/generated-operations.ts'
import type { SavedFailure } from '../../../platform/corpus/corpus.ts'
import { testNodeName } from '../../../real-code/inline/run/run-state.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { type Plan, redrawPlan } from '../../../simulator/simulation/scenario/plan.ts'
import { describeSavedInputs } from '../../testing/fast-check/saved-inputs.ts'
import type { GeneratedWorkload } from '../generated/generated-workload.ts'
import type { InlineScenario } from '../inline-scenario.ts'

/** Returns a clause that names an operation which the test no longer generates, or `null`. */
export function describeLostOperation(plan: Plan, workload?: GeneratedWorkload): string | null {
  const operations = plan.operations?.[testNodeName] ?? []
  const lost = workload ? workload.findChanged(operations) : operations.find(isOperationReference)
  return lost ? `the option operations no longer generates ${lost.generatedAs} from its seed` : null
}

/** For a saved failure that still fails in `plan`: says if its JSON operations may be outdated. */
export function describeOutdatedOperations(
  { scenario, workload }: InlineScenario,
  { path, failure }: SavedFailure,
  plan: Plan,
): string | null {
  const stored = plan.operations[testNodeName] ?? []
  if (stored.every(isOperationReference)) return null
  const saved = failure.original ?? failure.plan
  const { seed, operations: found } = saved
  const draw = (each: string) =>
    redrawPlan(scenario, { ...saved, seed: each }).operations[testNodeName] ?? []
  const withoutTexts = (operations: readonly unknown[] = []) =>
    operations.map((it) => (isOperationReference(it) ? null : it))
  const hasChanged =
    failure.fromToken === undefined &&
    !equal(withoutTexts(draw(seed)), withoutTexts(found[testNodeName]))
  // A function's operations are only ever removed.
  if (workload === undefined && !hasChanged) return null
  const restore = (operations: readonly unknown[]) => workload?.restore(operations) ?? operations
  return describeSavedInputs(
    { path, seed, operations: restore(stored), hasChanged },
    {
      name: 'the option operations',
      arbitrary: workload?.arbitrary,
      draw: (each) => restore(draw(each)),
    },
  )
}

/** Keeps shrinking within the arbitrary. Operations that were shrunk before stay as they are. */
export function restoreShrinks(plan: Plan, workload: GeneratedWorkload): void {
  const operations = plan.operations[testNodeName]
  if (operations === undefined || findShrinks(operations)) return
  const drawn = workload.draw(plan.seed, testNodeName)
  attachShrinks(operations, equal(operations, drawn) ? findShrinks(drawn)! : () => [])
}
