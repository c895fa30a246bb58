// A steered run may do to a message what a guided run may, or what its link does by itself or while a
// prescribed fault degrades it. Anything more could make correct code fail.

import { AllowedFaults } from '../../search/fault-model/fault-templates.ts'
import { getFaultsEnd, indexLinkPins, restrictPin } from '../../search/fault-model/late-pins.ts'
import {
  type DeliveryBounds,
  findExcess,
  type LinkTraits,
  listLinkFaults,
} from '../../search/fault-model/link-table.ts'
import { OutageLimiter } from '../../search/fault-model/outage-limiter.ts'
import { ScenarioLimits } from '../../search/fault-model/fault-model.ts'
import { getOrCreate, groupBy } from '../../simulator/data/collections.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { faultTraits, getDuration } from '../../simulator/faults/traits.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { formatPinKey, type Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { type StepList, toStepKey } from './step.ts'

export interface DisallowedPin {
  readonly pin: Pin
  /** Whether it disturbs its message after the faults have ended. */
  readonly isLate: boolean
}

/** What may happen to one message. */
export interface Allowance extends DeliveryBounds {
  readonly link: LinkTraits
  /** Counts the delays of its copies towards the outages of its link. */
  use(arrivals: readonly Micros[]): void
}

/** Whether a message may have these delays, one for each copy. */
export function allowsArrivals(allowance: Allowance, arrivals: readonly Micros[]): boolean {
  const isEarly = arrivals.some((delay) => delay < allowance.link.latencyMin)
  return !isEarly && findExcess(allowance, arrivals) === undefined
}

export class SteeringLimits {
  readonly scenario: Scenario
  readonly declared: ScenarioLimits
  private readonly boundsLosses: boolean
  private readonly allowed: AllowedFaults
  private readonly nodes: readonly NodeId[]
  private readonly messageClasses = new Map<string, number>()

  /**
   * @param scenario The variant for a plan's parameters.
   * @param boundsLosses Whether a link with `loss` keeps to the generated outages too.
   */
  constructor(scenario: Scenario, boundsLosses = false) {
    this.boundsLosses = boundsLosses
    this.scenario = scenario
    this.declared = new ScenarioLimits(scenario)
    this.allowed = new AllowedFaults(scenario)
    this.nodes = Object.keys(scenario.nodes)
  }

  /** Whether any message may be lost or late. */
  get canDisturbMessages(): boolean {
    return (
      this.allowed.deliveries.canDisturbMessages || listLinkFaults(this.scenario).includes('loss')
    )
  }

  /** Whether a link is at times so slow that a server's timer fires while a message is in flight. */
  canOutlastTimers({ steps }: StepList): boolean {
    const timeouts = steps.filter(
      ({ kind, node, delay }) =>
        kind === 'timeout' && delay > 0 && this.scenario.nodes[node]?.definition.client === false,
    )
    return timeouts.some(({ node, delay }) =>
      this.nodes.some(
        (from) => from !== node && this.declared.links.get({ from, to: node }).latencyMax > delay,
      ),
    )
  }

  /** Returns the record of one run's outages. */
  createOutageLimiter(): OutageLimiter {
    return new OutageLimiter(this.nodes, this.allowed.deliveries, !this.scenario.unboundedOutages)
  }

  /** Must be called in the order of sending. */
  getAllowance(
    outages: OutageLimiter,
    route: Pick<Pin, 'from' | 'to'>,
    type: string,
    sentAt: Micros,
  ): Allowance {
    const from = this.nodes.indexOf(route.from)
    const to = this.nodes.indexOf(route.to)
    const link = this.declared.links.getAt(route, sentAt)
    const { latencyMax } = link
    const losesFreely = link.isLossy && !this.boundsLosses
    const limits = this.allowed.deliveries.getLimits(from, to)
    const messageClass = getOrCreate(this.messageClasses, type, () => this.messageClasses.size)
    const sent = { from, to, messageClass, sentAt }
    const timeToHeal = (this.scenario.healAt ?? Infinity) - sentAt
    const longest = link.isFifo
      ? latencyMax
      : Math.max(latencyMax, Math.min(limits.delayMax, timeToHeal))
    const canDuplicate = link.duplicates || (timeToHeal > 0 && limits.canDuplicate)
    return {
      link,
      canLose: losesFreely || (timeToHeal > 0 && outages.canLose(sent)),
      delayMax: outages.canDelay(sent) ? longest : latencyMax,
      copyDelayMax: canDuplicate ? longest : -1,
      use([first]) {
        if (first === undefined) outages.addMessage(sent, losesFreely ? undefined : [])
        else outages.addMessage(sent, first > latencyMax ? [first] : undefined)
      },
    }
  }

  /** Whether a pin loses, duplicates or delays its message, and does not only choose its latency. */
  isDisturbance({ from, to, arrivals }: Pick<Pin, 'from' | 'to' | 'arrivals'>): boolean {
    const { latencyMax } = this.declared.links.get({ from, to })
    return arrivals.length !== 1 || arrivals[0]! > latencyMax
  }

  /** Lists the keys of a list's messages that are lost, late or duplicated. */
  listDisturbed({ steps, losses }: StepList): Set<string> {
    const disturbed = new Set(losses.map(toStepKey))
    for (const [key, copies] of groupBy(steps, toStepKey)) {
      const { kind, from, node: to } = copies[0]!
      // The steps of another variant may name nodes that this one lacks.
      if (!this.nodes.includes(from) || !this.nodes.includes(to)) continue
      const arrivals = copies.map(({ delay }) => delay)
      if (kind === 'deliver' && this.isDisturbance({ from, to, arrivals })) disturbed.add(key)
    }
    return disturbed
  }

  /** Whether a fault could have been generated for another time. */
  isMovable(timed: TimedFault): boolean {
    const { fault } = timed
    const isClockFault = fault.type === 'clockJump' || fault.type === 'clockDrift'
    const isStandalone = faultTraits[fault.type].isStandalone && getDuration(fault) !== undefined
    return (isClockFault || isStandalone === true) && this.declared.isGenerated(timed)
  }

  /** Counts the generated faults that exceed a budget, or join others to an overlong outage. */
  countExcessFaults(faults: readonly TimedFault[], outages = this.createOutageLimiter()): number {
    const generated = faults.filter((timed) => this.declared.isGenerated(timed))
    let count = this.declared.countOverBudget(generated)
    for (const { at, fault } of generated) {
      const lasts = getDuration(fault) ?? Infinity
      const limit = this.allowed.findOutageLimit(fault)
      if (limit === undefined) continue
      if (lasts > outages.getDurationMax(fault, at, limit)) count++
      outages.addFault(fault, at, lasts, limit)
    }
    return count
  }

  /** Whether the scenario allows what the pins did in a run with `recordSent`. */
  allowsPins(run: Run): boolean {
    return this.listDisallowedPins(run).length === 0
  }

  /** Lists the pins of a run with `recordSent` that exceed the allowance of their messages. */
  listDisallowedPins({ plan, sent, healedAt }: Run): DisallowedPin[] {
    const outages = this.createOutageLimiter()
    this.countExcessFaults(plan.faults, outages)
    const pins = indexLinkPins(plan)
    const end = healedAt === undefined ? null : getFaultsEnd(this.scenario, healedAt)
    return sent!.flatMap((each) => {
      const allowance = this.getAllowance(outages, each, each.message.type, each.at)
      const pin = pins.get(formatPinKey(each))
      if (pin !== undefined) {
        const isLate = end !== null && restrictPin(pin, allowance.link, each.at, end) !== pin
        if (isLate || !allowsArrivals(allowance, pin.arrivals)) return { pin, isLate }
      }
      allowance.use(pin?.arrivals ?? [allowance.link.latencyMin])
      return []
    })
  }
}
