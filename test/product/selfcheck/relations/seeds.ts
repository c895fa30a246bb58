// Relation 2 for single runs. `simulate` is also the oracle of the other relations.

import { type Plan, type Run, type Scenario, type SimulationOptions, simulate } from 'lightcone'
import { buildScenario, filterFeatures, type Specification } from '../generator/specification.ts'
import type { Alarms } from './alarm.ts'

export const seedCount = 12

/** A bug of one seed in twenty escapes this many with a probability below one in a million. */
const seedsMax = 300

export function getPropertyName({ holds }: Scenario): string {
  return holds[0]!.name
}

/** Removes all properties but the protocol's own. */
export function withOwnProperty(scenario: Scenario): Scenario {
  return { ...scenario, holds: scenario.holds.slice(0, 1), violates: [], reaches: [] }
}

export function runProperty(scenario: Scenario, options: SimulationOptions): Run {
  return simulate(withOwnProperty(scenario), options)
}

export function fails(scenario: Scenario, plan: Plan): boolean {
  return runProperty(scenario, { plan }).verdict === 'violated'
}

export function listFailingRuns(scenario: Scenario, count = seedCount): Run[] {
  const runs = Array.from({ length: count }, (_, index) =>
    runProperty(scenario, { seed: index + 1 }),
  )
  return runs.filter(({ verdict }) => verdict === 'violated')
}

export function findFailingRun(scenario: Scenario, count = seedsMax): Run | undefined {
  for (let seed = 1; seed <= count; seed++) {
    const run = runProperty(scenario, { seed })
    if (run.verdict === 'violated') return run
  }
  return undefined
}

export function* checkSeeds(specification: Specification): Alarms {
  const listSeeds = (variant: Specification) =>
    listFailingRuns(buildScenario(variant, 'bug')).map(({ plan }) => plan.seed)
  const failing = listSeeds(specification)
  const unobserved = listSeeds(filterFeatures(specification, ({ changesRuns }) => changesRuns))
  if (failing.join() !== unobserved.join())
    yield {
      name: 'a feature that only observes changes the failing seeds',
      detail: { failing, unobserved },
    }
  if (failing.length > 0) return
  const scenario = buildScenario(specification, 'bug')
  const plain = buildScenario({ ...specification, features: [] }, 'bug')
  // Faults that never end can block a connection for good, and so prevent a failure after `healAt`.
  const failures = listFailingRuns(plain).filter(
    ({ violations }) =>
      !specification.usesConnections ||
      scenario.healAt !== null ||
      violations[0]!.at < plain.healAt!,
  )
  if (failures.length >= seedCount / 2 && !findFailingRun(scenario))
    yield { name: 'a feature hides the bug' }
}
