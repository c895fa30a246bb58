// A pin counts the messages of its link. If shrinking or an edit of the code removes some, it hits a
// later one, perhaps after the faults have ended: at `healAt`, or through `sim.endFaults()`. No correct
// code has to survive such a late pin. The simulator still applies it, so that a plan keeps its run.

import type { Micros } from '../../simulator/kernel/time.ts'
import { settlingTime } from '../../simulator/simulation/loop/driver-control.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { formatPinKey, type Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { isInlineTest } from '../runs/base-plan.ts'
import { findExcess, type LinkTraits } from './link-table.ts'

export interface FaultsEnd {
  /** A message that is sent from this time on gets only what its link does by itself. */
  readonly at: Micros
  /** For how long after that an earlier message may still be in flight, if not by its latency. */
  readonly grace: Micros
}

/** Whether the faults may have ended by some time of a run. */
export function mayEndFaults(scenario: Scenario, time: Micros): boolean {
  return (scenario.healAt !== null && scenario.healAt <= time) || isInlineTest(scenario)
}

/** @param healedAt When a run has healed its faults. */
export function getFaultsEnd({ healAt }: Scenario, healedAt: Micros): FaultsEnd {
  // `healAt` precedes the other events of its instant, and `sim.endFaults()` follows them.
  return healedAt === healAt ? { at: healAt, grace: 0 } : { at: healedAt + 1, grace: settlingTime }
}

/**
 * Returns the pin itself unless it is late. Otherwise returns `null` if its message is sent after the
 * end, or a pin whose overdue copies are released at the end, as a clog would release them.
 */
export function restrictPin(
  pin: Pin,
  link: LinkTraits,
  sentAt: Micros,
  end: FaultsEnd,
): Pin | null {
  const { latencyMin, latencyMax, isLossy, duplicates, corrupts } = link
  const timeLeft = end.at - sentAt
  if (timeLeft <= 0) {
    const bounds = {
      canLose: isLossy,
      delayMax: latencyMax,
      copyDelayMax: duplicates ? latencyMax : -1,
    }
    const isLate =
      findExcess(bounds, pin.arrivals) !== undefined || (pin.damage !== undefined && !corrupts)
    return isLate ? null : pin
  }
  const isOverdue = (delay: Micros) => delay > timeLeft + Math.max(end.grace, latencyMax)
  if (!pin.arrivals.some(isOverdue)) return pin
  const arrivals = pin.arrivals.map((delay) => (isOverdue(delay) ? timeLeft + latencyMin : delay))
  return { ...pin, arrivals }
}

/** Returns the pins that a plan applies to links, by `formatPinKey`. */
export function indexLinkPins({ network, pins = [] }: Plan): Map<string, Pin> {
  const linkPins = (network?.pins ?? pins).filter(({ over }) => over === undefined)
  return new Map(linkPins.map((pin) => [formatPinKey(pin), pin]))
}
