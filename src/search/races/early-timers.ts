// The race runs in which timers count whole milliseconds, as those of Node.js do.

import { at, runtimeFault } from '../../simulator/faults/fault.ts'
import type { ServiceModel } from '../../simulator/simulation/calls/service-model.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { createBasePlan } from '../runs/base-plan.ts'
import { formatRaceSeed } from '../runs/run-kinds.ts'
import { raceModes } from '../systematic/failure-modes.ts'
import { listPossibleFaults } from '../systematic/possible-faults.ts'

const runCount = 10

/** Returns no plans unless a timer that `races()` may delay has fired in the run without faults. */
export function listEarlyTimerPlans(
  scenario: Scenario,
  searchNumber: number,
  models: readonly ServiceModel[],
  { calls = [] }: Run,
): Plan[] {
  const wakeUps = calls.filter(
    (call) =>
      call.protocol === 'timer' && listPossibleFaults(models, call, raceModes[0]!).length > 0,
  )
  const nodes = [...new Set(wakeUps.map(({ from }) => from))]
  if (nodes.length === 0) return []
  return Array.from({ length: runCount }, (_, index) => {
    const base = createBasePlan(scenario, formatRaceSeed(searchNumber, index))
    const faults = nodes
      .filter((node) => node in selectVariant(scenario, base).nodes)
      .map((node) => at(0, runtimeFault(node, 'early-timers')))
    return { ...base, faults: [...faults, ...base.faults] }
  })
}
