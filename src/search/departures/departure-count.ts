// Counts the passing runs in which a variant departs from its base. A variant that seldom departs has
// hardly been tested. The runs are repeated for this, so that the originals stay as they are.

import { sumBy } from '../../simulator/data/collections.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import { findCalledRule } from '../../simulator/node/variants/named-rules.ts'
import type { Interceptor } from '../../simulator/simulation/interceptor.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import { findBase, isVariant } from './base.ts'
import { RunComparer, runsSameHandler } from './compare-step.ts'

/** Comparing a run costs several times as much as the run, so only the first seeds are compared. */
export const comparedSeedsMax = 100
/** Events between two checks for a departure, which ends a repetition. */
const eventsPerCheck = 64

/** Numbers of runs. */
export interface DepartureCount {
  readonly compared: number
  readonly departed: number
  /** Those without a departure in which some step could not be compared. */
  readonly unknown: number
}

/** A run with real code cannot be repeated outside the front end that started it. */
export function hasComparableVariant({ nodes }: Scenario): boolean {
  const specs = Object.values(nodes)
  return specs.some(isVariant) && !specs.some(({ definition }) => definition.isReal)
}

export function countDepartures(scenario: Scenario, run: Run): DepartureCount {
  const comparer = new RunComparer((spec) => (isVariant(spec) ? findBase(spec) : null))
  const repeat = (hooks: Partial<Interceptor>) =>
    new Simulation(scenario, {
      plan: run.plan,
      messages: 'trusted',
      interceptor: {
        handle: (_instance, _event, proceed) => proceed(),
        send: (_from, _to, _type, message) => message,
        ...hooks,
      },
    })
  const hasRules = ({ spec }: Pick<NodeInstance, 'spec'>) =>
    isVariant(spec) && findBase(spec)!.options !== spec.options
  // Few steps call a replaced rule, and finding them is cheaper than copying the state for all.
  const stepsWithRules = new Set<number>()
  let step = 0
  if (Object.values(scenario.nodes).some((spec) => hasRules({ spec })))
    repeat({
      beforeStep: () => step++,
      handle(_instance, _event, proceed) {
        if (findCalledRule(proceed) !== null) stepsWithRules.add(step)
      },
    }).run()
  step = 0
  const found = new Set<string>()
  const simulation = repeat({
    beforeStep(instance, input) {
      step++
      if (found.has('departs') || !comparer.hasBase(instance)) return
      // `handle` does not see these.
      const mayCallRule = stepsWithRules.has(step) || ['boot', 'corrupted'].includes(input.type)
      if (mayCallRule || !runsSameHandler(instance, findBase(instance.spec)!, input))
        found.add(comparer.compare(instance, input).type)
    },
  })
  while (!found.has('departs') && simulation.steps(eventsPerCheck) === eventsPerCheck);
  if (found.has('departs')) return { compared: 1, departed: 1, unknown: 0 }
  const isKnown = !found.has('unknown') && simulation.run().hash === run.hash
  return { compared: 1, departed: 0, unknown: isKnown ? 0 : 1 }
}

export function addDepartureCounts(counts: readonly DepartureCount[]): DepartureCount {
  return {
    compared: sumBy(counts, ({ compared }) => compared),
    departed: sumBy(counts, ({ departed }) => departed),
    unknown: sumBy(counts, ({ unknown }) => unknown),
  }
}

export function describeDepartureCount({
  compared,
  departed,
  unknown,
}: DepartureCount): Diagnostic {
  const caveat = unknown === 0 ? '' : `; in ${unknown} others, some steps could not be compared`
  return {
    code: 'departures',
    subject: 'variant',
    message: `the variant differed from the unchanged code in ${departed} of ${pluralize(compared, 'compared run')}${caveat}.`,
  }
}
