import { equal } from '../../simulator/data/equal.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { settlingTime } from '../../simulator/simulation/loop/driver-control.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import {
  type DeliveryDecision,
  formatPinKey,
  type SentMessage,
} from '../../simulator/simulation/transport/pinned-network.ts'
import type { FaultModel } from './fault-model.ts'
import { highDraw, type LinkTable } from './link-table.ts'
import { CorrectedRun, type LinkState } from './pin-correction.ts'

/**
 * Returns the plan of a guided run with only such pins as correct code must survive: they keep the
 * rules of their links, and do not outlast the faults. It is the same plan if all its pins do.
 */
export function restrictPins(faultModel: FaultModel, plan: Plan): Plan {
  const { scenario, links } = faultModel
  if (!plan.pins?.length) return plan
  const adapt = (decision: DeliveryDecision, link: LinkState) =>
    adaptDecision(decision, link, faultModel)
  const options = { recordSent: true, adapt }
  const first = new CorrectedRun(scenario, plan, options)
  const { sent } = first.execute()
  const corrected = first.toPlan()
  if (first.faultsStoppedAt === null) return corrected
  const released = releaseOverdueMessages(corrected, sent!, first.faultsStoppedAt, links)
  if (equal(released.pins, corrected.pins)) return corrected
  // A slow link may not be able to deliver a message that soon.
  const second = new CorrectedRun(scenario, released, options)
  second.execute()
  return second.toPlan()
}

/**
 * A guided run chooses its delays for a link without a queue and without faults. Returns the nearest
 * decision that the scenario's generators allow on the link as it is; `null` if they allow none.
 */
function adaptDecision(
  { arrivals, damage }: DeliveryDecision,
  { route, sentAt, changes, wait }: LinkState,
  { deliveries, scenario }: FaultModel,
): DeliveryDecision | null {
  const healAt = scenario.healAt ?? Infinity
  const { delay, canDuplicate, delayMax, behaviour } = deliveries.getLimitsUnder(route, changes)
  const kept = canDuplicate ? arrivals : arrivals.slice(0, 1)
  if (delay === null && kept.length === 1) return null
  const earliest = wait + deliveries.links.get(route, changes).latencyMin
  const adapted = kept.map((chosen, copy) => {
    // A message that was meant to be late stays so, even if the link alone takes longer.
    const late = chosen >= earliest ? chosen : Math.min(earliest + chosen, healAt - sentAt)
    const mayBeLate = copy > 0 || delay !== null
    return Math.min(late, wait + (mayBeLate ? delayMax : behaviour.latency(highDraw)))
  })
  return { arrivals: adapted, ...(damage !== undefined && { damage }) }
}

/**
 * An inline test ends its faults at a time that a guided run cannot foresee, and gives pinned
 * messages only `settlingTime` to arrive. Returns a plan in which those that would arrive later are
 * released at `faultsStoppedAt`, as a clog would release them.
 */
function releaseOverdueMessages(
  plan: Plan,
  sent: readonly SentMessage[],
  faultsStoppedAt: Micros,
  links: LinkTable,
): Plan {
  const sendTimes = new Map(sent.map((message) => [formatPinKey(message), message.at]))
  const pins = plan.pins?.map((pin) => {
    const timeLeft = faultsStoppedAt - (sendTimes.get(formatPinKey(pin)) ?? faultsStoppedAt)
    const releasedDelay = Math.max(0, timeLeft) + links.getBehaviour(pin, []).latency(highDraw)
    const arrivals = pin.arrivals.map((delay) =>
      delay < timeLeft + settlingTime ? delay : Math.min(delay, releasedDelay),
    )
    return { ...pin, arrivals }
  })
  return { ...plan, ...(pins && { pins }) }
}
