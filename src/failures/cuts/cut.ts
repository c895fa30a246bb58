// A cut removes a period from a run. This file draws cuts, and applies them to the inputs that are
// known before the run: its faults and operations.

import type { FaultModel } from '../../search/fault-model/fault-model.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { drawLogUniform, sortByTime } from '../../simulator/faults/generator.ts'
import { getEndTime, isRecovery } from '../../simulator/faults/recovery.ts'
import { getDuration } from '../../simulator/faults/traits.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { RecordedDecisions } from './recorded-decisions.ts'

export interface Cut {
  /** The period that is removed. */
  readonly from: Micros
  readonly to: Micros
  /** Whether the run begins without faults and with new decisions, instead of as it did. */
  readonly hasFreshStart: boolean
  /** How a later message or timer finds its recorded decision: the nearest, the next, or none. */
  readonly matching: 'time' | 'order' | 'none'
  /** Which operations of the period stay, for each client. */
  readonly keptOperations: 'none' | 'last' | 'all'
}

/** The percentage of a run's time that remains after a cut. */
const remainingPercent = { min: 3, max: 95 }
/** The most of that remainder that lies before the cut. */
const prefixShareMax = 0.7

/** Short results are drawn most often, since their trials cost least and gain most. */
export function drawCut(random: Random, end: Micros): Cut {
  const toTime = (percent: number) => Math.ceil((end * percent) / 100)
  const length = drawLogUniform(random, toTime(remainingPercent.min), toTime(remainingPercent.max))
  const from = random.int(0, Math.floor(length * prefixShareMax))
  return {
    from,
    to: from + end - length,
    hasFreshStart: random.chance(1, 2),
    matching: random.pick(['time', 'order', 'none'] as const),
    keptOperations: random.pick(['none', 'last', 'all'] as const),
  }
}

/** No fault changes its duration, and those that the scenario prescribes keep their times. */
export function cutFaults(
  source: Pick<RecordedDecisions, 'plan' | 'at'>,
  { from, to, hasFreshStart }: Cut,
  faultModel: FaultModel,
): TimedFault[] {
  const shift = to - from
  const faults = source.plan.faults.flatMap((timed) => {
    const { at, fault } = timed
    if (faultModel.isScripted(timed)) return timed
    if (at > source.at && !isRecovery(fault)) return []
    if (at >= to) return { at: at - shift, fault }
    // These have lasting effects, and must stay in order: a restart follows its crash.
    if (getDuration(fault) === undefined) return { at: Math.min(at, from), fault }
    if (at < from && !hasFreshStart) return timed
    return getEndTime(timed) > to ? { at: Math.max(0, at - shift), fault } : []
  })
  return sortByTime(faults)
}

/** An operation that stays, and when it should begin; `undefined` if its client never reached it. */
export interface KeptOperation {
  readonly operation: unknown
  readonly start: Micros | undefined
}

export function cutOperations(
  { plan, starts }: RecordedDecisions,
  client: NodeId,
  { from, to, keptOperations }: Cut,
): KeptOperation[] {
  const times = starts.get(client)!
  return plan.operations[client]!.flatMap((operation, index) => {
    const start = times.get(index)
    if (start === undefined || start < from) return { operation, start }
    const isLast = (times.get(index + 1) ?? Infinity) >= to
    const stays = start >= to || keptOperations === 'all' || (keptOperations === 'last' && isLast)
    return stays ? { operation, start: start - (to - from) } : []
  })
}
