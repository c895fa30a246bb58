import { GuidedSearch } from '../../search/guided/guided-search.ts'
import { runOverheads } from '../../search/runs/run-costs.ts'
import { searchTraits } from '../../search/runs/run-kinds.ts'
import { getOriginalSeed, parseRunName } from '../../search/runs/run-name.ts'
import { getEventCost } from '../../simulator/simulation/scenario/event-cost.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { attemptTrial, restrictToProperty } from '../trials/trial-runner.ts'
import type { ShrinkOptions } from './shrink-session.ts'

/** The search stops after finding this many failures. */
const failuresMax = 4
/** The search budget, in events. */
const costMax = 1_000_000

/**
 * Searches the following seeds for more plans (the inputs of a run) that violate the property. If
 * the plan came from a guided run, whose seed label is `game N`, searches the
 * following guided runs instead, and likewise for a rough or contested run.
 */
export function findOtherFailures(
  scenario: Scenario,
  { seed }: Plan,
  property: string,
  { stop = () => false }: Pick<ShrinkOptions, 'stop'> = {},
): Plan[] {
  const restricted = restrictToProperty(scenario, property)
  const original = getOriginalSeed(seed)
  const origin = parseRunName(original)
  const traits = origin && searchTraits[origin.kind]
  const formatSeed = traits?.storesPlan === false ? traits.formatSeed : String
  const isGuided = origin?.kind === 'guided'
  const number = isGuided || traits?.storesPlan === false ? origin!.number : null
  const options = {}
  const search = isGuided ? new GuidedSearch(restricted) : null
  const found: Plan[] = []
  let next = (number ?? (Number.parseInt(original, 10) || 0)) + 1
  for (let cost = 0; cost < costMax && found.length < failuresMax && !stop(); next++) {
    const guided = attemptTrial(() => search?.run(next, options))
    const run =
      guided === undefined
        ? // `trusted` skips copying messages and checking them for mutation.
          attemptTrial(() =>
            simulate(restricted, { seed: formatSeed(next), messages: 'trusted', ...options }),
          )
        : guided?.failingRun
    cost += getEventCost(scenario) * (runOverheads.trial + ((guided ?? run)?.events ?? 0))
    if (run?.violations.some((violation) => violation.property === property)) found.push(run.plan)
  }
  return found
}
