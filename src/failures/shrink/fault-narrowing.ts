// Replaces a generated fault over a period, such as 55 % loss for 400 ms, by the few messages or
// calls that it had to hit. Those are easier to read, and keep their meaning when the code changes.

import { groupBy } from '../../simulator/data/collections.ts'
import { serialize } from '../../simulator/data/serialize.ts'
import { atCall } from '../../simulator/faults/call-fault.ts'
import type { CallAction, TimedFault } from '../../simulator/faults/fault.ts'
import { sortByTime } from '../../simulator/faults/generator.ts'
import { getEndTime } from '../../simulator/faults/recovery.ts'
import { affectsOnlyMessages, faultTraits } from '../../simulator/faults/traits.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { Simulation } from '../../simulator/simulation/simulation.ts'
import { isLocal } from '../../simulator/trace/calls/call.ts'
import { minimize } from '../plans/minimize.ts'
import { fewEntriesMax } from '../plans/plan-size.ts'
import { filterByFault, type NamedSend } from '../schedules/named-sends.ts'
import type { BestPlan, ShrinkContext } from './best-plan.ts'

interface Transit extends NamedSend {
  readonly isOnConnection: boolean
  /** In µs; `null` if it was never delivered. */
  readonly deliveredAt: Micros | null
}

/** A fault that has to hit more messages than this is simpler as it is. */
const namedFaultsMax = 2
/** Limits the work for one fault. */
const candidatesMax = 64
const trialsMax = 24

export class FaultNarrower {
  private readonly context: ShrinkContext
  private readonly best: BestPlan

  constructor(context: ShrinkContext, best: BestPlan) {
    this.context = context
    this.best = best
  }

  /** Returns whether any fault was replaced. */
  narrowFaults(): boolean {
    const { best, context } = this
    const { plan } = best
    const { faultModel, trialLog } = context
    if (plan.faults.length > fewEntriesMax) return false
    for (const timed of plan.faults)
      if (affectsOnlyMessages(timed.fault) && faultModel.isGenerated(timed) && !best.stop()) {
        const alternatives = trialLog.replayOrCompute(() => this.listAlternatives(timed))
        alternatives.some((candidates) => this.replace(timed, candidates))
      }
    while (this.mergeHolds());
    return best.plan !== plan
  }

  /** Two holds of one message add up. Returns whether a pair was replaced by its sum. */
  private mergeHolds(): boolean {
    const { best, context } = this
    const { plan } = best
    const holds = plan.faults.flatMap((timed) => {
      const { at, fault } = timed
      if (fault.type !== 'call' || fault.action.type !== 'hold') return []
      if (context.faultModel.isScripted(timed)) return []
      const { from, to, name, nth, phase, action } = fault
      const message = serialize([at, from, to, name, nth, phase, action.bodyOnly === true])
      return { timed, fault, message, action }
    })
    return [...groupBy(holds, ({ message }) => message).values()].some(([first, second]) => {
      if (first === undefined || second === undefined) return false
      const action = { ...first.action, by: first.action.by + second.action.by }
      const fault = { ...first.fault, action }
      const faults = plan.faults
        .filter((timed) => timed !== second.timed)
        .map((timed) => (timed === first.timed ? { ...timed, fault } : timed))
      return best.accept({ ...plan, faults })
    })
  }

  private replace(timed: TimedFault, candidates: readonly TimedFault[]): boolean {
    const { best } = this
    const others = best.plan.faults.filter((other) => other !== timed)
    const toPlan = (named: readonly TimedFault[]) => ({
      ...best.plan,
      faults: sortByTime([...others, ...named]),
    })
    let trialCount = 0
    const fails = (named: readonly TimedFault[]) => {
      trialCount++
      return named.length > 0 && best.stillFails(toPlan(named))
    }
    if (candidates.length > candidatesMax || !fails(candidates)) return false
    const needed = minimize(candidates, fails, () => trialCount >= trialsMax || best.stop())
    return needed.length <= namedFaultsMax && best.accept(toPlan(needed))
  }

  /**
   * Returns lists of named faults, each of which does to every message what `timed` did to it. Data
   * that never arrived on a connection is held in the first list, and lost with it in the second.
   */
  private listAlternatives(timed: TimedFault): TimedFault[][] {
    const { fixedLatencies } = this.context
    const { plan, violationTime } = this.best
    const { type } = timed.fault
    const latency = plan.network?.latency ?? fixedLatencies.at(-1)!
    const end = Math.min(getEndTime(timed), violationTime + 1)
    const transits = this.listTransits(timed).filter(
      ({ at }) => at + latency >= timed.at && at < end,
    )
    const canLose = faultTraits[type].canLoseMessages
    const findAction = (transit: Transit, endsConnections: boolean): CallAction | null => {
      const { at, deliveredAt, isOnConnection } = transit
      if (deliveredAt === null && canLose && (endsConnections || !isOnConnection))
        return { type: 'drop' }
      // Later messages would overtake a held one, which of these faults only a delay allows.
      if (!isOnConnection && type !== 'delay') return null
      const undeliveredFor = timed.fault.type === 'delay' ? timed.fault.by : end - at
      const by = deliveredAt === null ? undeliveredFor : deliveredAt - at - latency
      return by > latency ? { type: 'hold', by } : null
    }
    return [false, true].map((endsConnections) =>
      transits.flatMap((transit) => {
        const action = findAction(transit, endsConnections)
        return action === null ? [] : atCall(transit, transit.phase, action)
      }),
    )
  }

  /** Runs the best plan, and lists what was sent on the links of a fault. */
  private listTransits({ fault }: TimedFault): Transit[] {
    const simulation = new Simulation(this.context.scenario, {
      plan: this.best.plan,
      record: true,
      recordCalls: true,
    })
    const { calls = [], trace } = simulation.run()
    const transits = calls.flatMap((call) =>
      (['request', 'reply'] as const).flatMap((phase) => {
        const part = call[phase]
        if (part === null || isLocal(call)) return []
        const deliveredAt =
          part.deliveredIn === null ? null : trace!.events.at(part.deliveredIn)!.at
        return { ...call, phase, at: part.at, isOnConnection: call.connection !== '', deliveredAt }
      }),
    )
    return filterByFault(transits, fault, simulation.nodes)
  }
}
