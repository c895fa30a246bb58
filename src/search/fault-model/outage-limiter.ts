/**
 * Keeps the outages of a guided or steered run within the durations that the scenario declares, because a
 * protocol may assume those bounds. A node has an outage while it is crashed or paused, and a link
 * while it is cut or clogged, or its messages are lost or delayed.
 *
 * Disturbances count as one outage if less than a recovery time separates them, since a node that
 * runs for a microsecond between two crashes has not come back. Likewise, messages of one type
 * that are disturbed in a row on one link count as one outage, however far apart they are.
 */

import { getOrCreate } from '../../simulator/data/collections.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import { affectsLinks } from '../../simulator/faults/traits.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { listCutPairs } from '../../simulator/network/partition.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { AllowedDeliveries } from './allowed-deliveries.ts'
import type { OutageLimit } from './fault-templates.ts'
import { type DeliveryBounds, findExcess, type LinkTraits, type Route } from './link-table.ts'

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

/** A message that is being sent. Its endpoints are node indexes. */
interface Transmission {
  readonly from: number
  readonly to: number
  readonly messageClass: number
  readonly sentAt: Micros
}

interface Outage {
  start: Micros
  end: Micros
}

export class OutageLimiter {
  private readonly nodes: readonly string[]
  private readonly deliveries: AllowedDeliveries
  private readonly isEnabled: boolean
  private readonly healAt: Micros
  private readonly boundsLosses: boolean
  private readonly messageClasses = new Map<string, number>()
  /** In time order, by `from · nodeCount + to`. A node's own are those of its link to itself. */
  private readonly outagesByLink: (Outage[] | undefined)[] = []
  /** By message class and link: when the first of the latest consecutive disturbances was. */
  private readonly disturbedSince = new Map<number, Micros>()

  /** @param boundsLosses Whether a link with `loss` keeps to the generated outages too. */
  constructor(scenario: Scenario, deliveries: AllowedDeliveries, boundsLosses: boolean) {
    this.nodes = Object.keys(scenario.nodes)
    this.deliveries = deliveries
    this.isEnabled = !scenario.unboundedOutages
    this.healAt = scenario.healAt ?? Infinity
    this.boundsLosses = boundsLosses
  }

  /**
   * Returns what may happen to a message: what a guided run may do, or what its link does by itself or
   * while a prescribed fault degrades it. Must be called in the order of sending.
   */
  getAllowance(route: Route, type: string, sentAt: Micros): Allowance {
    const from = this.nodes.indexOf(route.from)
    const to = this.nodes.indexOf(route.to)
    const link = this.deliveries.links.getAt(route, sentAt)
    const { latencyMax } = link
    const losesFreely = link.isLossy && !this.boundsLosses
    const limits = this.deliveries.getLimits(from, to)
    const messageClass = getOrCreate(this.messageClasses, type, () => this.messageClasses.size)
    const sent = { from, to, messageClass, sentAt }
    const timeToHeal = this.healAt - sentAt
    const longest = link.isFifo
      ? latencyMax
      : Math.max(latencyMax, Math.min(limits.delayMax, timeToHeal))
    const canDuplicate = link.duplicates || (timeToHeal > 0 && limits.canDuplicate)
    return {
      link,
      canLose: losesFreely || (timeToHeal > 0 && this.canLose(sent)),
      delayMax: this.canDelay(sent) ? longest : latencyMax,
      copyDelayMax: canDuplicate ? longest : -1,
      use: ([first]) => {
        if (first === undefined) this.addMessage(sent, losesFreely ? undefined : [])
        else this.addMessage(sent, first > latencyMax ? [first] : undefined)
      },
    }
  }

  /** Returns how long a fault that starts at `at` may last, in µs. Negative if it must not start. */
  getDurationMax(fault: Fault, at: Micros, limit: OutageLimit): Micros {
    let end = Infinity
    for (const link of this.listAffectedLinks(fault))
      end = Math.min(end, this.findLatestEnd(link, at, limit))
    return end - at
  }

  addFault(fault: Fault, at: Micros, lasts: Micros, limit: OutageLimit): void {
    for (const link of this.listAffectedLinks(fault)) this.add(link, at, at + lasts, limit)
  }

  canLose(sent: Transmission): boolean {
    return this.canDisturb(sent, this.deliveries.getLimits(sent.from, sent.to).loss)
  }

  canDelay(sent: Transmission): boolean {
    return this.canDisturb(sent, this.deliveries.getLimits(sent.from, sent.to).delay)
  }

  /** Records a message, with the delays of its copies; `undefined` if the network decides. */
  addMessage(sent: Transmission, arrivals: readonly Micros[] | undefined): void {
    if (!this.isEnabled) return
    const { from, to, sentAt } = sent
    const key = this.getClassKey(sent)
    // The first copy of a duplicated message is on time.
    if (arrivals === undefined || arrivals.length > 1) {
      this.disturbedSince.delete(key)
      return
    }
    if (!this.disturbedSince.has(key)) this.disturbedSince.set(key, sentAt)
    const { loss, delay } = this.deliveries.getLimits(from, to)
    this.add(this.getLink(from, to), sentAt, sentAt, (arrivals.length === 0 ? loss : delay)!)
  }

  private canDisturb(sent: Transmission, limit: OutageLimit | null): boolean {
    if (limit === null || !this.isEnabled) return limit !== null
    const { from, to, sentAt } = sent
    return (
      sentAt - (this.disturbedSince.get(this.getClassKey(sent)) ?? sentAt) < limit.durationMax &&
      sentAt < this.findLatestEnd(this.getLink(from, to), sentAt, limit)
    )
  }

  private findLatestEnd(
    link: number,
    at: Micros,
    { durationMax, recoveryTime }: OutageLimit,
  ): Micros {
    let latest = at + durationMax
    for (const { start, end } of this.outagesByLink[link] ?? []) {
      if (end + recoveryTime <= at) continue
      if (start - recoveryTime >= latest) break
      latest = Math.min(latest, start + durationMax)
      if (end > latest) return start - recoveryTime
    }
    return latest
  }

  private add(link: number, start: Micros, end: Micros, { recoveryTime }: OutageLimit): void {
    const outages = (this.outagesByLink[link] ??= [])
    let first = outages.length
    while (first > 0 && outages[first - 1]!.end + recoveryTime > start) first--
    let next = first
    for (; next < outages.length && outages[next]!.start - recoveryTime < end; next++) {
      start = Math.min(start, outages[next]!.start)
      end = Math.max(end, outages[next]!.end)
    }
    if (next === first + 1 || first === outages.length) outages[first] = { start, end }
    else outages.splice(first, next - first, { start, end })
  }

  private listAffectedLinks(fault: Fault): number[] {
    if (!this.isEnabled || fault.type === 'slow') return []
    const toLink = (from: string, to: string) =>
      this.getLink(this.nodes.indexOf(from), this.nodes.indexOf(to))
    if ('node' in fault) return [toLink(fault.node, fault.node)]
    if (fault.type === 'partition')
      return listCutPairs(fault.cut, this.nodes).map(([from, to]) => toLink(from, to))
    if (!affectsLinks(fault)) return []
    return (fault.from ?? this.nodes).flatMap((from) =>
      (fault.to ?? this.nodes).flatMap((to) => (from === to ? [] : toLink(from, to))),
    )
  }

  private getLink(from: number, to: number): number {
    return from * this.nodes.length + to
  }

  private getClassKey({ from, to, messageClass }: Transmission): number {
    return messageClass * this.nodes.length * this.nodes.length + this.getLink(from, to)
  }
}
