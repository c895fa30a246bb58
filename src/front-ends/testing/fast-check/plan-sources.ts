// What `check` knows about the plans that it is given: the scenario and the constraints from which
// `plans` made them. An arbitrary that the user has mapped, filtered or chained is opaque, but each
// of its plans is still recognized.

import type * as fc from 'fast-check'
import { equal } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { listPlanNodes, type Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario, Swarm } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import { findPlanScenario, findPlanSource } from './plans.ts'
import { drawSample } from './sampling.ts'

const sampleCount = 30

/** Finds the parameters that `withParameters` has fixed in the scenario, but the plans vary. */
export function findVariedParameters(scenario: Scenario, arbitrary: fc.Arbitrary<Plan>): Swarm {
  const fixed = Object.keys(scenario.variable?.fixed ?? {})
  if (fixed.length === 0 || findPlanSource(arbitrary) !== undefined) return {}
  const sources = Array.from({ length: sampleCount }, (_, index) =>
    findPlanScenario(drawSample<Plan>(arbitrary, `${index}`).value),
  )
  const entries = fixed.map((name) => {
    const values = sources.flatMap((source) => source?.variable?.parameters[name] ?? [])
    return [name, [...new Set(values)]] as const
  })
  return Object.fromEntries(entries.filter(([, values]) => values.length > 1))
}

/**
 * Makes each plan record the parameters of the scenario that it was made for, so that it runs with
 * them. A value that the checked scenario fixes prevails, unless the plans vary it.
 * @throws UsageError, on generating a plan, if the nodes vary in a way that no parameter expresses.
 */
export function recordParameters(
  scenario: Scenario,
  arbitrary: fc.Arbitrary<Plan>,
  varied: Swarm,
): fc.Arbitrary<Plan> {
  const { parameters = {}, fixed = {} } = scenario.variable ?? {}
  let firstNodes: readonly string[] | undefined
  return arbitrary.map((generated) => {
    const source = findPlanScenario(generated)
    if (source === undefined || source.nodes === scenario.nodes) return generated
    const values = Object.entries(source.variable?.fixed ?? {}).filter(
      ([name]) => name in parameters && (name in varied || !(name in fixed)),
    )
    const plan =
      values.length === 0
        ? generated
        : { ...generated, parameters: { ...Object.fromEntries(values), ...generated.parameters } }
    const intended = Object.keys(selectVariant(source, generated).nodes)
    const actual = listPlanNodes(selectVariant(scenario, plan), plan)
    firstNodes ??= intended
    if (equal(intended, firstNodes) || equal(intended, actual)) return plan
    throw new UsageError(
      `check() got a plan for the nodes ${intended.join(', ')}, but would run it on ${actual.join(', ')}. Make the size a parameter of '${scenario.title}', and list its values under swarm, or generate plans(withParameters(scenario, { size })).`,
    )
  })
}
