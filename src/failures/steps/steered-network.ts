// The messages of a steered run. Each is first given the outcome that it has if no step asks for it:
// it is lost, or arrives at some allowed time. A step may then bring it forward.

import type { FaultModel } from '../../search/fault-model/fault-model.ts'
import {
  type Allowance,
  allowsArrivals,
  type OutageLimiter,
} from '../../search/fault-model/outage-limiter.ts'
import { isInlineTest } from '../../search/runs/base-plan.ts'
import { appendTo, groupBy, increment } from '../../simulator/data/collections.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { entryKinds } from '../../simulator/simulation/loop/event-list.ts'
import type { Simulation } from '../../simulator/simulation/simulation.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { type Step, type StepList, toStepKey } from './step.ts'
import type { TrackedMessage } from './step-tracker.ts'

/** A message that has left its sender. */
export interface Transit {
  readonly input: TrackedMessage
  readonly sentAt: Micros
  readonly allowance: Allowance
  /** The latency that needs no pin. */
  readonly latency: Micros
  /** Whether a fault of the plan may lose or delay it, so that it cannot be brought forward. */
  readonly isFaulted: boolean
  /** The delays of its copies, ascending. */
  readonly arrivals: Micros[]
}

/** What a list wants for a message. */
export interface DeliveryGoal {
  /** The steps that receive it. */
  readonly steps: readonly Step[]
  /** Whether those keep their times. Otherwise the message waits for them as long as it may. */
  readonly keepsTimes: boolean
  /** Its delays on the link. Those of its steps also include what a fault has added. */
  readonly recordedArrivals: readonly Micros[] | undefined
  /** Whether it may be lost or late. */
  readonly mayDisturb: boolean
}

/** Lists the keys of a list's messages that are lost, late or duplicated. */
export function listDisturbed(
  { scenario, links }: FaultModel,
  { steps, losses }: StepList,
): Set<string> {
  const disturbed = new Set(losses.map(toStepKey))
  for (const [key, copies] of groupBy(steps, toStepKey)) {
    const { kind, from, node: to } = copies[0]!
    // The steps of another variant may name nodes that this one lacks.
    if (!Object.hasOwn(scenario.nodes, from) || !Object.hasOwn(scenario.nodes, to)) continue
    const arrivals = copies.map(({ delay }) => delay)
    if (kind === 'deliver' && links.isDisturbance({ from, to, arrivals })) disturbed.add(key)
  }
  return disturbed
}

export class SteeredNetwork {
  private readonly simulation: Simulation
  private readonly outages: OutageLimiter
  private readonly transits: Transit[] = []
  private readonly transitsByLink = new Map<string, Transit[]>()

  constructor(simulation: Simulation, outages: OutageLimiter) {
    this.simulation = simulation
    this.outages = outages
  }

  /** In the order of sending. */
  listTransits(from: NodeId, to: NodeId): readonly Transit[] {
    return this.transitsByLink.get(`${from} ${to}`) ?? []
  }

  depart(input: TrackedMessage, goal: DeliveryGoal): Transit {
    const { now: sentAt, plan, components } = this.simulation
    const { from, node: to, name, sent } = input
    const allowance = this.outages.getAllowance({ from, to }, name, sentAt)
    const latency = components.network.getFixedLatency(sent.from, sent.to, plan.network!.latency)
    const isCut = components.network.isBlocked(sent.from, sent.to)
    const hasCallFault = plan.faults.some(
      ({ fault }) =>
        fault.type === 'call' && [fault.from, fault.to].every((end) => end === from || end === to),
    )
    const isFaulted = isCut || hasCallFault || this.simulation.mayDelay(sent)
    const transit: Transit = { input, sentAt, allowance, latency, isFaulted, arrivals: [] }
    const earliest = allowance.link.isFifo ? this.findLastArrival(from, to) - sentAt : 0
    for (const delay of isCut ? [latency] : chooseArrivals(transit, goal))
      transit.arrivals.push(Math.max(delay, earliest))
    // A message that waits for its step will probably take as long as it did before.
    const expected = goal.steps[0] && [Math.min(goal.steps[0].delay, transit.arrivals[0]!)]
    allowance.use(expected ?? transit.arrivals)
    this.transits.push(transit)
    appendTo(this.transitsByLink, `${from} ${to}`, transit)
    return transit
  }

  /** Returns the last time at which the next copy can arrive; `null` if none can any more. */
  findDeadline(transit: Transit): Micros | null {
    const { sentAt, arrivals, allowance, input } = transit
    const { now } = this.simulation
    if (arrivals.length > 0) {
      const delay = arrivals.find((each) => sentAt + each > now)
      return delay === undefined ? null : sentAt + delay
    }
    const link = allowance.link.isFifo ? this.listTransits(input.from, input.node) : []
    const isOvertaken = link
      .slice(link.indexOf(transit))
      .some((later) => later.sentAt + (later.arrivals[0] ?? Infinity) <= now)
    const deadline = sentAt + allowance.delayMax
    return isOvertaken || transit.isFaulted || deadline < now ? null : deadline
  }

  /** Delivers the next copy now, after those messages that it must not overtake. */
  bringForward(transit: Transit): void {
    const { input, allowance } = transit
    const link = allowance.link.isFifo ? this.listTransits(input.from, input.node) : []
    for (const earlier of link.slice(0, link.indexOf(transit))) while (this.moveCopy(earlier));
    if (transit.arrivals.length > 0) this.moveCopy(transit)
    else this.deliver(transit, 0)
  }

  /** Lists the pins that reproduce the run so far. */
  listPins(): Pin[] {
    const counts = new Map<string, number>()
    const isInline = isInlineTest(this.simulation.scenario)
    return this.transits.flatMap(({ input, sentAt, arrivals, latency, allowance }) => {
      const { from, node: to } = input
      const nth = increment(counts, `${from} ${to}`)
      const age = this.simulation.now - sentAt
      let kept = arrivals.filter((delay, copy) => copy === 0 || delay <= age)
      // A message that can still be in flight at the end need not be lost or late.
      if ((kept[0] ?? Infinity) > age && allowance.link.latencyMax > age)
        kept = [latency > age ? latency : allowance.link.latencyMax]
      // Corrected code runs on, and nothing may still be held once its test has ended the faults.
      else if (isInline && kept[0]! > age) kept = [Math.min(kept[0]!, age + ms(1))]
      return kept.length === 1 && kept[0] === latency ? [] : { from, to, nth, arrivals: kept }
    })
  }

  /** Returns false if no copy is in flight. */
  private moveCopy(transit: Transit): boolean {
    const { now, components } = this.simulation
    const { eventList } = components
    const copy = transit.arrivals.findIndex((delay) => transit.sentAt + delay > now)
    if (copy < 0 || transit.isFaulted) return false
    const entry = eventList
      .listLiveOfKind(entryKinds.deliver)
      .find((each) => eventList.getPayload(each) === transit.input.sent.message)
    if (entry === undefined) return false
    // With several copies, only the slower list by time tells which is next.
    const next =
      transit.arrivals.length === 1
        ? entry
        : eventList
            .listPending()
            .find((each) => eventList.getPayload(each.entry) === transit.input.sent.message)?.entry
    if (next === undefined) return false
    eventList.cancel(next)
    this.deliver(transit, copy)
    return true
  }

  private deliver(transit: Transit, copy: number): void {
    transit.arrivals[copy] = this.simulation.now - transit.sentAt
    this.simulation.deliverLater(0, transit.input.sent)
  }

  private findLastArrival(from: NodeId, to: NodeId): Micros {
    const last = this.listTransits(from, to).findLast(({ arrivals }) => arrivals.length > 0)
    return last === undefined ? 0 : last.sentAt + last.arrivals.at(-1)!
  }
}

function chooseArrivals(
  { allowance, latency, sentAt, isFaulted }: Transit,
  { steps, keepsTimes, recordedArrivals = [], mayDisturb }: DeliveryGoal,
): Micros[] {
  const { link, canLose, delayMax, copyDelayMax } = allowance
  if (steps.length === 0 && mayDisturb) return canLose ? [] : [delayMax]
  if (steps.length === 0) return [latency]
  if (isFaulted) {
    const isPlain = recordedArrivals.length === 1 && recordedArrivals[0]! <= link.latencyMax
    const mayRepeat = isPlain || (mayDisturb && recordedArrivals.length > 0)
    return mayRepeat && allowsArrivals(allowance, recordedArrivals)
      ? [...recordedArrivals]
      : [latency]
  }
  if (!mayDisturb && steps[0]!.delay > link.latencyMax) return [latency]
  const copies = mayDisturb && copyDelayMax >= 0 ? steps : steps.slice(0, 1)
  const firstDelayMax = mayDisturb ? delayMax : link.latencyMax
  return copies.map(({ at }, copy) => {
    const latest = copy === 0 ? firstDelayMax : copyDelayMax
    return keepsTimes ? Math.min(latest, Math.max(link.latencyMin, at - sentAt)) : latest
  })
}
