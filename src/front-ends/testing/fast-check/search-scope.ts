// Systematic and guided runs make their own plans, and saved failures bring theirs. This decides
// whether those stay within what the user of `check` has asked for.

import type * as fc from 'fast-check'
import type { OmissionReason } from '../../../search/campaign/search-selection.ts'
import { clone } from '../../../simulator/data/clone.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { withShrinks } from './lists.ts'
import { findPlanSource, type PlanConstraints } from './plans.ts'
import { drawSample, drawWorkload } from './sampling.ts'
import { describeSavedInputs } from './saved-inputs.ts'

/** Returns why the searches cannot be used with these options; `null` if they can. */
export function findSearchObstacle(
  scenario: Scenario,
  plan: fc.Arbitrary<Plan>,
  assert: unknown,
): string | null {
  if (typeof assert === 'function')
    return 'they check properties, not an assert function. To include them, pass a property'
  const source = findPlanSource(plan)
  if (source === undefined)
    return "the constraints of the option plan are unknown. To include them, pass the result of plans() itself, and vary parameters with the scenario's swarm"
  const { faults, network } = source.constraints
  if (faults !== undefined || network !== undefined)
    return 'they would not keep to the faults or the network of the option plan. To include them, declare those in the scenario'
  const inputs = ['nodes', 'faults', 'healAt', 'until', 'swarm'] as const
  return inputs.every((key) => source.scenario[key] === scenario[key])
    ? null
    : 'the option plan is for another scenario. To include them, pass the same one to check() and plans()'
}

/** Returns a scenario whose searches take their operations from the arbitraries of the plans. */
export function withGeneratedOperations(
  scenario: Scenario,
  operations: PlanConstraints['operations'],
): Scenario {
  if (operations === undefined) return scenario
  return {
    ...scenario,
    drawOperations(runSeed, client) {
      const arbitrary = operations[client] && withShrinks(operations[client])
      return (
        arbitrary &&
        drawWorkload(arbitrary, runSeed, client, (seed) => drawSample(arbitrary, seed).value)
      )
    },
  }
}

/** An obstacle is a warning, except beside `violates`, where every omission is only a note. */
export function toOmissionReason(
  { violates }: Scenario,
  obstacle: string | null,
): OmissionReason | null {
  const code = violates.length > 0 ? 'not-searched' : 'not-checked'
  return obstacle === null ? null : { code, subject: 'guided-search', text: obstacle }
}

/** For a saved failure that still fails in a plan: says if a client's operations may be outdated. */
export function describeOutdatedOperations(
  plans: fc.Arbitrary<Plan> | undefined,
  { seed, operations }: Plan,
  path: string,
): string[] {
  const arbitraries = (plans && findPlanSource(plans)?.constraints.operations) ?? {}
  return Object.entries(arbitraries).flatMap(([client, arbitrary]) => {
    const saved = { path, seed, operations: operations[client] ?? [] }
    if (!arbitrary || saved.operations.length === 0) return []
    const draw = (each: string) => clone(drawSample(arbitrary, each).value)
    return describeSavedInputs(saved, { name: `the arbitrary of ${client}`, arbitrary, draw }) ?? []
  })
}
