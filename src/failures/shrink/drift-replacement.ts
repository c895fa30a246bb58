// A clock's drift often matters only because it makes a timer fire a little earlier or later. If the
// timer's range allows that delay too, the failure needs no faulty clock, and its report names none.

import type { TimedFault } from '../../simulator/faults/fault.ts'
import { getEndTime } from '../../simulator/faults/recovery.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import {
  clampDelay,
  PinnedTimers,
  type TimerPin,
  TimerPinFactory,
  type TimerPolicy,
} from '../../simulator/simulation/scenario/timer-pins.ts'
import type { BestPlan, ShrinkContext } from './best-plan.ts'

/** Replaces drifts by pins of the timers that they shift. Returns whether any was replaced. */
export function replaceDrifts(context: ShrinkContext, best: BestPlan): boolean {
  const { plan } = best
  for (const timed of plan.faults) {
    if (timed.fault.type !== 'clockDrift' || best.stop()) continue
    const timers = context.trialLog.replayOrCompute(() => pinTimers(context, best.plan, timed))
    const faults = best.plan.faults.filter((other) => other !== timed)
    if (timers.length > 0) best.accept({ ...best.plan, faults, timers })
  }
  return best.plan !== plan
}

/** Returns the plan's timer pins, with those that take the place of a drift. */
function pinTimers({ scenario, trials }: ShrinkContext, plan: Plan, drift: TimedFault): TimerPin[] {
  const toKey = ({ node, timer, key = '', nth }: TimerPin) => [node, timer, key, nth].join('\n')
  const pins = new Map(plan.timers?.map((pin) => [toKey(pin), pin]))
  const planned = new PinnedTimers([...pins.values()], Object.keys(scenario.nodes))
  const factory = new TimerPinFactory()
  const timers: TimerPolicy = {
    next(node, timer, key, drawn, range, now) {
      const delay = planned.next(node, timer, key, drawn, range)
      const gain = computeGain(drift, node, now, delay)
      const pin = factory.next(node, timer, key, clampDelay(delay - gain, range))
      if (gain !== 0 && typeof range !== 'number')
        pins.set(toKey(pin), { ...pin, staysInRange: true })
      return delay
    },
    sync: (node, file) => planned.sync(node, file),
  }
  trials.run(plan, { timers })
  return [...pins.values()]
}

/** How much sooner a drift makes a node's timer fire; negative if later. */
function computeGain(timed: TimedFault, node: string, setAt: Micros, delay: Micros): Micros {
  const { at, fault } = timed
  if (fault.type !== 'clockDrift' || fault.node !== node) return 0
  const rate = fault.drift / 1_000_000
  const start = Math.max(setAt, at)
  const overlap = Math.min((setAt + delay - start) / (1 + rate), getEndTime(timed) - start)
  return overlap > 0 ? Math.floor(overlap * rate) : 0
}
