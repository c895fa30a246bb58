// The faults that a scenario allows at the calls of a run. The planner chooses its trials from them,
// and a pass must account for all of them.

import { getOrCreate, sortBy } from '../../simulator/data/collections.ts'
import { atCall, atDiskChange, isNodeAction } from '../../simulator/faults/call-fault.ts'
import type { CallFault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import {
  canTear,
  type FailureMode,
  stalledRequestMode,
  tearModes,
} from '../../simulator/simulation/calls/service-kinds.ts'
import type { CallFaultModel } from '../../simulator/simulation/calls/service-model.ts'
import type { Call } from '../../simulator/trace/calls/call.ts'
import { failureModes } from './failure-modes.ts'

export interface PossibleFault {
  readonly fault: CallFault
  /** When it begins, in µs. */
  readonly at: Micros
  /** Equal for faults that give the same run, such as one delay of calls that are sent together. */
  readonly effect: string
  readonly model: CallFaultModel
}

export interface FaultTotals {
  /** The single faults with distinct effects. */
  readonly possibleFaults: number
  /** Those for which no trial is planned. */
  readonly omittedFaults: number
  /** The calls that allow faults, all of which are omitted. */
  readonly omittedRepeats: number
}

const allModes = [...failureModes, ...tearModes, stalledRequestMode]

/** Returns a fault for each model that allows the mode at this call. */
export function listPossibleFaults(
  models: readonly CallFaultModel[],
  call: Call,
  mode: FailureMode,
): PossibleFault[] {
  if (mode.tears && !canTear(mode, call)) return []
  const phase = call.reply === null ? 'request' : mode.phase
  const at = call[phase]!.at + (mode.after ?? 0)
  const faults: PossibleFault[] = []
  for (const model of models) {
    const action = model.createAction(call, phase === mode.phase ? mode : { ...mode, phase })
    if (action === null) continue
    const placed =
      call.protocol === 'disk'
        ? atDiskChange(call, action, mode.tears)
        : atCall(call, phase, action, mode.after)
    const fault = mode.before ? { ...placed.fault, before: true } : placed.fault
    faults.push({ fault, at, effect: JSON.stringify(identifyEffect(fault, call, at)), model })
  }
  return faults
}

/** Counts every mode at every call, whatever the planner has chosen. */
export function countPossibleFaults(
  models: readonly CallFaultModel[],
  calls: readonly Call[],
  plannedEffects: ReadonlySet<string>,
): FaultTotals {
  const totals = { possibleFaults: 0, omittedFaults: 0, omittedRepeats: 0 }
  // Equal effects begin at the same time, so a large run need not keep those of its past.
  const effectsByTime = new Map<Micros, Set<string>>()
  for (const call of sortBy(calls, ({ request }) => request.at)) {
    for (const time of effectsByTime.keys()) if (time < call.request.at) effectsByTime.delete(time)
    const faults = allModes.flatMap((mode) => listPossibleFaults(models, call, mode))
    if (faults.length > 0 && !faults.some(({ effect }) => plannedEffects.has(effect)))
      totals.omittedRepeats++
    for (const { at, effect } of faults) {
      const counted = getOrCreate(effectsByTime, at, () => new Set<string>())
      if (counted.has(effect)) continue
      counted.add(effect)
      totals.possibleFaults++
      if (!plannedEffects.has(effect)) totals.omittedFaults++
    }
  }
  return totals
}

/** Calls that are sent together share a delay or silence, but their connection can end at each. */
function identifyEffect(fault: CallFault, { connection, protocol }: Call, at: Micros): unknown {
  const { action, phase } = fault
  // A stop at a file's write comes before the messages of that instant, such as an acknowledgement.
  if (isNodeAction(action) && !fault.before && !fault.tears)
    return [at, action, protocol === 'file']
  const isShared =
    connection !== '' &&
    (action.type === 'hold' || (action.type === 'disconnect' && action.how === 'silence'))
  return isShared ? [at, connection, phase, action] : fault
}
