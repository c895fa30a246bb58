// A run that has accepted a failure for one fault may have other faults that cause it too. The run
// is therefore repeated without the accepted faults.

import { mayFollow } from '../../../search/systematic/trial-planner.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { getActionSpan } from '../../../simulator/faults/call-fault.ts'
import type { Fault } from '../../../simulator/faults/fault.ts'
import { sortByTime } from '../../../simulator/faults/generator.ts'
import { isServiceFaults } from '../../../simulator/faults/service-faults.ts'
import { ServiceModel } from '../../../simulator/simulation/calls/service-model.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'

/** Returns a failing run with only some of a passing run's faults; `null` if none is found. */
export function findMaskedFailure(
  declared: Scenario,
  run: Run,
  execute: (plan: Plan) => Run,
): Run | null {
  if (run.verdict !== 'passed') return null
  for (const { faults } of run.acceptedFailures ?? []) {
    const scenario = selectVariant(declared, run.plan)
    const plan = removeFaults(scenario, run, faults)
    if (plan === null) continue
    const repeated = execute(plan)
    if (repeated.verdict === 'violated' && keepsOutagesApart(scenario, repeated)) return repeated
    const masked = findMaskedFailure(declared, repeated, execute)
    if (masked !== null) return masked
  }
  return null
}

/** Returns `null` if the test prescribes all of these faults, and so may rely on them. */
function removeFaults(
  scenario: Scenario,
  { plan, triggered = [] }: Run,
  removed: readonly Fault[],
): Plan | null {
  const all = [...plan.faults, ...triggered.filter(({ fault }) => fault.type === 'call')]
  const kept = all.filter(
    (entry) =>
      !removed.some((fault) => equal(fault, entry.fault)) ||
      scenario.faults.some((source) => 'at' in source && equal(source, entry)),
  )
  if (kept.length === all.length) return null
  const conditions = plan.conditions.filter((index) => !isServiceFaults(scenario.faults[index]))
  return { ...plan, conditions, faults: sortByTime(kept) }
}

/** A removal moves the later calls, whose faults may then add up to more than the test allows. */
function keepsOutagesApart(scenario: Scenario, { loggedFaults = [] }: Run): boolean {
  const faults = loggedFaults.flatMap(({ fault, at }) =>
    fault.type === 'call' ? { fault, at } : [],
  )
  return scenario.faults.filter(isServiceFaults).every(({ service }) => {
    const total = sumBy(faults, ({ fault }) => getActionSpan(fault.action))
    if (service.delaysManyCalls && total <= service.lastFor[1]) return true
    const { gap } = new ServiceModel(scenario, service)
    return faults.every((later, index) =>
      faults.slice(0, index).every((earlier) => mayFollow(earlier, later, gap)),
    )
  })
}
