// After some edits a fault still fires, but misses its mark: an added call of the same name takes its
// number, or an added write changes which part of the unsynced data a crash keeps. Such a run looks
// like a fix. The plans here aim the fault again, and only as the scenario's own search could.

import { FaultModel } from '../../search/fault-model/fault-model.ts'
import { equal } from '../../simulator/data/equal.ts'
import { getActionDuration } from '../../simulator/faults/call-fault.ts'
import type { CallAction, CallFault, Fault } from '../../simulator/faults/fault.ts'
import { isServiceFaults } from '../../simulator/faults/service-faults.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { findDisallowedFault } from './disallowed-fault.ts'

/** One or two calls were added, one was removed, or one was added before or after each. */
const renumberings: readonly ((nth: number) => number)[] = [
  (nth) => nth + 1,
  (nth) => nth + 2,
  (nth) => nth - 1,
  (nth) => 2 * nth,
  (nth) => 2 * nth - 1,
]

/** These runs are not limited by the search's budget. */
const neighboursMax = 8

export function listNeighbours(faultModel: FaultModel, plan: Plan): Plan[] {
  const { scenario } = faultModel
  const replaceFaults = (replace: (fault: Fault) => Fault): Plan => ({
    ...plan,
    faults: plan.faults.map((timed) =>
      faultModel.isScripted(timed) ? timed : { ...timed, fault: replace(timed.fault) },
    ),
  })
  const loseUnsynced = <Action extends Fault | CallAction>(action: Action): Action =>
    action.type === 'crash' && scenario.nodes[action.node]?.definition.isReal
      ? { ...action, losesUnsynced: true }
      : action
  const candidates = [
    replaceFaults((fault) =>
      fault.type === 'call'
        ? { ...fault, action: loseUnsynced(fault.action) }
        : loseUnsynced(fault),
    ),
  ]
  const names = new Set(listMovableFaults(scenario, plan).map(({ name }) => name))
  for (const renumber of renumberings)
    for (const name of names)
      candidates.push(
        replaceFaults((fault) =>
          fault.type === 'call' && fault.name === name
            ? { ...fault, nth: renumber(fault.nth) }
            : fault,
        ),
      )
  const neighbours: Plan[] = []
  for (const candidate of candidates) {
    const isValid = candidate.faults.every(({ fault }) => fault.type !== 'call' || fault.nth >= 1)
    const isNew = ![plan, ...neighbours].some(({ faults }) => equal(faults, candidate.faults))
    if (isValid && isNew && neighbours.length < neighboursMax) neighbours.push(candidate)
  }
  return neighbours.length > 0 && findDisallowedFault(scenario, plan) === undefined
    ? neighbours
    : []
}

/** `serviceFaults()` and `races()` may hit any call, whereas a generator has its own times. */
function listMovableFaults(scenario: Scenario, plan: Plan): CallFault[] {
  const services = scenario.faults.filter(isServiceFaults)
  const faults = plan.faults.flatMap(({ fault }) => (fault.type === 'call' ? fault : []))
  if (services.length === 0 || faults.length === 0) return []
  const ofServices = new FaultModel({ ...scenario, faults: services })
  if (faults.some((fault) => ofServices.judgeFault({ at: 0, fault }, plan.seed) === 'forbidden'))
    return []
  // Once moved, faults could add up to more than `lastFor`, or a delay could outlast `healAt`.
  const lasting = faults.filter(({ action }) => getActionDuration(action) > 0)
  if (lasting.length > 1 && services.some(({ service }) => service.isBounded)) return []
  return scenario.healAt !== null && faults.some(({ action }) => action.type === 'hold')
    ? []
    : faults
}
