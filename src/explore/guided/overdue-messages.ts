import type { Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { formatPinKey } from '../../simulator/simulation/transport/pinned-network.ts'
import { type AllowedDeliveries, highDraw } from './allowed-deliveries.ts'

/**
 * An inline test ends its faults at a time that a guided run cannot foresee, and does not wait for
 * pinned messages. Returns the plan of a run with `recordSent`, in which those that were still
 * delayed at `faultsStoppedAt` are released then, as a clog would release them.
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
    const delayMax = Math.max(0, timeLeft) + behaviour.latency(highDraw)
    return { ...pin, arrivals: pin.arrivals.map((delay) => Math.min(delay, delayMax)) }
  })
  return { ...plan, ...(pins && { pins }) }
}
