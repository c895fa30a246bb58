import type { TimedFault } from '../../simulator/faults/fault.ts'
import { listUnavoidableFaults } from '../../simulator/faults/program-faults.ts'
import { getDuration, isStandaloneKind } from '../../simulator/faults/traits.ts'
import { Random } from '../../simulator/kernel/random.ts'
import { createPlanWithout, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { FaultModel } from '../fault-model/fault-model.ts'
import { isMovable, listPrograms, stopsNode } from '../fault-model/fault-templates.ts'
import type { OutageLimiter } from '../fault-model/outage-limiter.ts'

/**
 * Returns the seed's plan (the inputs of a run) without the faults that a guided run injects
 * itself. Node.js programs get a random half of the faults that any healthy machine has, such as
 * reordered writes.
 * @param outages If given, the seed's network faults and slowdowns are kept, as far as it allows.
 */
export function createGuidedBasePlan(
  faultModel: FaultModel,
  seed: string,
  outages?: OutageLimiter,
): Plan {
  const omitted = faultModel.origins.generators.filter(
    ({ kinds }) => outages === undefined && kinds.every(isStandaloneKind),
  )
  const plan = createPlanWithout(omitted, faultModel.scenario, seed)
  const isKept = ({ at, fault }: TimedFault) => {
    if (faultModel.isScripted({ at, fault }) || !isMovable(fault)) return true
    if (outages === undefined || stopsNode(fault)) return false
    const lasts = getDuration(fault)!
    const limit = faultModel.templates.findOutageLimit(fault)
    if (limit === undefined || lasts > outages.getDurationMax(fault, at, limit)) return false
    outages.addFault(fault, at, lasts, limit)
    return true
  }
  return {
    ...plan,
    faults: [...drawUnavoidableFaults(faultModel, seed), ...plan.faults.filter(isKept)],
  }
}

function drawUnavoidableFaults({ scenario, context }: FaultModel, seed: string): TimedFault[] {
  const programs = listPrograms(scenario)
  if (programs.length === 0 || context.until === 0) return []
  const random = new Random(`${seed}/unavoidable faults`)
  return programs
    .filter((id) => scenario.nodes[id]!.definition.database === undefined)
    .flatMap(listUnavoidableFaults)
    .filter(() => random.chance(1, 2))
    .map((fault) => ({ at: 0, fault }))
}
