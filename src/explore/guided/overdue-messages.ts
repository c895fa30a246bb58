import type { Micros } from '../../simulator/kernel/time.ts'
import { settlingTime } from '../../simulator/simulation/loop/driver-control.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { formatPinKey } from '../../simulator/simulation/transport/pinned-network.ts'
import { type AllowedDeliveries, highDraw } from './allowed-deliveries.ts'

/**
 * An inline test ends its faults at a time that a guided run cannot foresee, and gives pinned
 * messages only `settlingTime` to arrive. Returns the plan of a run with `recordSent`, in which those
 * that would arrive later are released at `faultsStoppedAt`, as a clog would release them.
 */
export function releaseOverdueMessages(
  { plan, sent = [] }: Run,
  faultsStoppedAt: Micros,
  nodes: readonly string[],
  deliveries: AllowedDeliveries,
): Plan {
  const sendTimes = new Map(sent.map((message) => [formatPinKey(message), message.at]))
  const pins = plan.pins?.map((pin) => {
    const { behaviour } = deliveries.getLimits(nodes.indexOf(pin.from), nodes.indexOf(pin.to))
    const timeLeft = faultsStoppedAt - (sendTimes.get(formatPinKey(pin)) ?? faultsStoppedAt)
    const releasedDelay = Math.max(0, timeLeft) + behaviour.latency(highDraw)
    const arrivals = pin.arrivals.map((delay) =>
      delay < timeLeft + settlingTime ? delay : Math.min(delay, releasedDelay),
    )
    return { ...pin, arrivals }
  })
  return { ...plan, ...(pins && { pins }) }
}
