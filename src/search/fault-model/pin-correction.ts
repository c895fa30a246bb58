// Corrects the pins of a plan that break the rules of their links. A pin counts the messages of its
// link, so one correction may move all later pins to other messages. The plan is therefore run, and each
// pin is corrected as its message is sent. That run also knows which `degrade` faults are in effect,
// including those that wait for a condition.

import { equal } from '../../simulator/data/equal.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import { getMessageSize } from '../../simulator/node/sizes.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import type { SimulationOptions } from '../../simulator/simulation/simulation-options.ts'
import {
  createDeliveryPolicy,
  type DeliveryDecision,
  type DeliveryPolicy,
  formatPinKey,
  LinkMessageCounter,
  type Pin,
} from '../../simulator/simulation/transport/pinned-network.ts'
import { getFaultsEnd, restrictPin } from './late-pins.ts'
import {
  getGuarantee,
  intersectGuarantees,
  type LinkGuarantee,
  listLinkRules,
} from './link-rules.ts'
import { hasOwnRules, isPrescribed, type LinkChange, LinkTable, type Route } from './link-table.ts'

/** A link at the moment at which a message is sent. Times are in µs. */
export interface LinkState {
  readonly route: Route
  readonly sentAt: Micros
  /** What the prescribed faults change about it. */
  readonly changes: readonly LinkChange[]
  /** The time until the message has passed the link's bandwidth. */
  readonly wait: Micros
}

interface CorrectionOptions extends Pick<SimulationOptions, 'recordSent'> {
  /**
   * Adapts a pin to a link that is degraded or has a bandwidth, before the rules are applied. `null`
   * leaves the message to the link.
   */
  readonly adapt?: (decision: DeliveryDecision, link: LinkState) => DeliveryDecision | null
}

/** Returns the plan with the pins that its links allow; the plan itself if they allow all. */
export function keepLinkRules(scenario: Scenario, plan: Plan): Plan {
  if (!mayBreakRules(scenario, plan)) return plan
  const corrected = new CorrectedRun(scenario, plan, {})
  corrected.execute()
  return corrected.toPlan()
}

/** Whether a plan's pins, or its pinned network, deliver a message as its link never would. */
export function breaksLinkRules(scenario: Scenario, plan: Plan): boolean {
  if (!mayBreakRules(scenario, plan)) return false
  const corrected = new CorrectedRun(scenario, plan, {})
  corrected.execute()
  return corrected.hasBrokenRule
}

/** Saves the run for ordinary links. A guided run is always repeated, which also covers triggers. */
function mayBreakRules(scenario: Scenario, { network, pins, faults, conditions }: Plan): boolean {
  if (network === undefined && !pins?.length) return false
  const enabled = conditions.map((index) => scenario.faults[index]!).filter((it) => 'when' in it)
  return (
    hasOwnRules(scenario) ||
    [...faults, ...enabled].some(
      ({ fault }) =>
        fault.type === 'degrade' &&
        listLinkRules(fault.change).length > 0 &&
        isPrescribed(scenario, fault),
    )
  )
}

export class CorrectedRun {
  /** Also true for a connection of a pinned network, which no pin can correct. */
  hasBrokenRule = false
  private readonly plan: Plan
  private readonly adapt: CorrectionOptions['adapt']
  private readonly simulation: Simulation
  private readonly policy: DeliveryPolicy | null
  private readonly counts: LinkMessageCounter
  /** The changes of those `degrade` faults that another seed may lack. */
  private readonly generated: ReadonlySet<LinkChange>
  /** When the last pinned message has left each link in µs, by `from · nodeCount + to`. */
  private readonly departures = new Map<number, Micros>()
  /** By `formatPinKey`; `null` for a pin that is removed. */
  private readonly corrections = new Map<string, Pin | null>()
  private links: LinkTable | undefined

  /** @param scenario The variant for the plan's parameters. */
  constructor(scenario: Scenario, plan: Plan, { adapt, ...options }: CorrectionOptions) {
    this.plan = plan
    this.adapt = adapt
    const simulation = new Simulation(scenario, {
      ...options,
      plan,
      fates: {
        next: (from, to, message, call) => this.decide(from, to, message, call),
        onConnectionSend: (from, to, message) => this.checkConnection(from, to, message),
      },
    })
    const { nodes, components } = simulation
    this.simulation = simulation
    this.policy = createDeliveryPolicy(plan, nodes, components.network, components.eventList)
    this.counts = new LinkMessageCounter(nodes.length)
    this.generated = new Set(
      simulation.plan.faults.flatMap(({ fault }) =>
        fault.type === 'degrade' && !isPrescribed(scenario, fault) ? [fault.change] : [],
      ),
    )
  }

  /** When an inline test ended the faults, in µs. */
  get faultsStoppedAt(): Micros | null {
    return this.simulation.components.transmission.faultsStoppedAt
  }

  execute(): Run {
    return this.simulation.run()
  }

  /** Returns an ordinary plan with the executed run; the given plan if nothing was corrected. */
  toPlan(): Plan {
    const { plan, corrections } = this
    if (corrections.size === 0) return plan
    const { network } = plan
    const kept = (network?.pins ?? plan.pins ?? []).filter(
      (pin) => pin.over !== undefined || !corrections.has(formatPinKey(pin)),
    )
    const pins = [...kept, ...[...corrections.values()].filter((pin) => pin !== null)]
    return network ? { ...plan, network: { ...network, pins } } : { ...plan, pins }
  }

  private decide(
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
  ): DeliveryDecision | null {
    const { now, nodes, components } = this.simulation
    const nth = this.counts.next(from, to)
    const decision = this.policy?.next(from, to, message, call) ?? null
    const isIgnored = this.plan.network === undefined && this.faultsStoppedAt !== null
    if (isIgnored || !this.isOnLink(from, to)) return decision
    const route = { from: nodes[from]!, to: nodes[to]! }
    const key = { ...route, nth }
    let allowed: DeliveryDecision | null =
      decision && this.restrictMovedPin({ ...key, ...decision })
    if (allowed?.arrivals.length === 0) return decision
    const guarantee = this.getGuarantee(from, to, message)
    const changes = this.listPrescribedChanges(from, to)
    const wait = this.getDepartureDelay(from, to, guarantee)
    if (allowed !== null && this.adapt && (changes.length > 0 || wait > 0))
      allowed = this.adapt(allowed, { route, sentAt: now, changes, wait })
    // A link does not queue a message that it would have lost, even if a pin delivers it.
    if (allowed === null && wait > 0 && this.getWait(from, to) > this.getLinkWait(from, to))
      allowed = { arrivals: [components.network.getBehaviour(from, to).latency(0)] }
    allowed &&= this.applyRules(allowed, from, to, guarantee)
    if (equal(allowed?.arrivals, decision?.arrivals) && allowed?.damage === decision?.damage)
      return decision
    this.hasBrokenRule = true
    this.corrections.set(formatPinKey(key), allowed && { ...key, ...allowed })
    return allowed
  }

  /** A correction may have moved a pin past `healAt`. The callers check a pinned network for that. */
  private restrictMovedPin(pin: Pin): Pin | null {
    const { scenario, now } = this.simulation
    if (this.corrections.size === 0 || scenario.healAt === null || this.plan.network) return pin
    this.links ??= new LinkTable(scenario, 'possible')
    return restrictPin(
      pin,
      this.links.getAt(pin, now),
      now,
      getFaultsEnd(scenario, scenario.healAt),
    )
  }

  private checkConnection(from: number, to: number, message: AnyMessage): void {
    const { network: pinned } = this.plan
    if (pinned === undefined || !this.isOnLink(from, to)) return
    const { network } = this.simulation.components
    const { latency, keepsLinks } = pinned
    const fixed = { arrivals: [keepsLinks ? network.getFixedLatency(from, to, latency) : latency] }
    const allowed = this.applyRules(fixed, from, to, this.getGuarantee(from, to, message))
    this.hasBrokenRule ||= !equal(allowed, fixed)
  }

  /** A generated fault may lift a rule, but adds none: a search may act as if it were not there. */
  private getGuarantee(from: number, to: number, message: AnyMessage): LinkGuarantee {
    const { hosts, components } = this.simulation
    const { network } = components
    const getSize = () => getMessageSize(hosts[from]!.spec, message)
    const getUnder = (changes: LinkChange[]) =>
      getGuarantee(network.getOptions(from, to, changes), getSize)
    return intersectGuarantees(
      getUnder(network.listChanges(from, to)),
      getUnder(this.listPrescribedChanges(from, to)),
    )
  }

  /** Returns what the link makes of a decision, and queues the message. */
  private applyRules(
    { arrivals, damage }: DeliveryDecision,
    from: number,
    to: number,
    guarantee: LinkGuarantee,
  ): DeliveryDecision {
    if (guarantee.isLost) return { arrivals: [] }
    const { now, nodes, components } = this.simulation
    const { network } = components
    const { duplication, corruptionIs } = network.getOptions(
      from,
      to,
      network.listChanges(from, to),
    )
    const wait = this.getDepartureDelay(from, to, guarantee)
    // A copy that the link makes has to pass its bandwidth too.
    const copyTime = duplication > 0 ? guarantee.transferTime : 0
    if (wait > 0)
      this.departures.set(from * nodes.length + to, now + wait + (arrivals.length - 1) * copyTime)
    const delays = arrivals.map((delay, copy) =>
      Math.max(delay, wait + copy * copyTime + guarantee.latencyMin),
    )
    if (!guarantee.isCorrupted) return { arrivals: delays, ...(damage !== undefined && { damage }) }
    return {
      // Only the first copy is corrupted, so only the link's own duplicate may follow it.
      arrivals: delays.slice(0, duplication > 0 ? 2 : 1),
      // Any bits will do for a silent corruption.
      damage: damage ?? (corruptionIs === 'detected' ? 'detected' : now >>> 0),
    }
  }

  private isOnLink(from: number, to: number): boolean {
    const { network } = this.simulation.components
    return network.crossesMachines(from, to) && !network.isBlocked(from, to)
  }

  private listPrescribedChanges(from: number, to: number): LinkChange[] {
    const changes = this.simulation.components.network.listChanges(from, to)
    return changes.filter((change) => !this.generated.has(change))
  }

  private getDepartureDelay(from: number, to: number, { transferTime }: LinkGuarantee): Micros {
    return transferTime === 0 ? 0 : this.getWait(from, to) + transferTime
  }

  /** Returns the time in µs until the earlier messages have left a link. */
  private getWait(from: number, to: number): Micros {
    const { now, nodes } = this.simulation
    const departure = this.departures.get(from * nodes.length + to) ?? now
    return Math.max(departure - now, this.getLinkWait(from, to))
  }

  private getLinkWait(from: number, to: number): Micros {
    const { now, components } = this.simulation
    return components.network.getLink(from, to).getWait(now)
  }
}
