// Runs until the start of a cut, and then goes on as a recorded run did after the cut's end. A message
// or timer takes the decision of its recorded counterpart if the scenario allows that at its new time,
// and is otherwise left to chance.
//
// A spliced run proves nothing. It yields an ordinary plan, which the caller must run and check.

import type { FaultModel } from '../../search/fault-model/fault-model.ts'
import { allowsArrivals, type OutageLimiter } from '../../search/fault-model/outage-limiter.ts'
import { getStartTime, getThinkTime } from '../../search/fault-model/workload-limits.ts'
import { increment, mapValues, partitionPoint } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Delay, NodeId } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import {
  clampDelay,
  type TimerPin,
  TimerPinFactory,
} from '../../simulator/simulation/scenario/timer-pins.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import {
  type DeliveryDecision,
  keepLinkOrder,
  LinkMessageCounter,
  type Pin,
  type SentMessage,
  toPin,
} from '../../simulator/simulation/transport/pinned-network.ts'
import { findShrinks } from '../plans/generated-operations.ts'
import { type Cut, cutFaults, cutOperations, type KeptOperation } from './cut.ts'
import {
  interceptOperations,
  type RecordedDecisions,
  toMessageKey,
  toTimerKey,
} from './recorded-decisions.ts'

export interface SpliceOptions {
  /** Decides what has no counterpart. */
  readonly seed: string
  /**
   * If false, each recorded loss or delay is repeated at most once, and a message without a
   * counterpart arrives in time.
   */
  readonly mayAddLosses: boolean
}

/** The violation may come later than expected, by this factor. */
const durationSlack = 1.25

export class SplicedRun {
  /** How many of its faults exceed a budget, or join others to an overlong outage. */
  readonly excessFaults: number
  private readonly faultModel: FaultModel
  private readonly source: RecordedDecisions
  private readonly cut: Cut
  private readonly mayAddLosses: boolean
  private readonly simulation: Simulation
  private readonly outages: OutageLimiter
  private readonly operations: Plan['operations']
  private readonly pins: Pin[] = []
  private readonly timerPins: TimerPin[] = []
  private readonly messageCounts: LinkMessageCounter
  private readonly timerPinFactory = new TimerPinFactory()
  /** For each list of decisions, how many were taken in order. */
  private readonly takenCounts = new Map<readonly unknown[], number>()
  private readonly repeatedDisturbances = new Set<SentMessage>()
  private usesFifoLink = false

  constructor(faultModel: FaultModel, source: RecordedDecisions, cut: Cut, options: SpliceOptions) {
    const { scenario } = faultModel
    const { seed } = options
    const { network: _network, pins: _pins, timers: _timers, ...rest } = source.plan
    this.faultModel = faultModel
    this.source = source
    this.cut = cut
    this.mayAddLosses = options.mayAddLosses
    const kept = mapValues(rest.operations, (_, client) => cutOperations(source, client, cut))
    const duration = Math.ceil(durationSlack * (source.at - (cut.to - cut.from)))
    const plan = {
      ...rest,
      seed,
      faults: cutFaults(source, cut, faultModel),
      operations: mapValues(rest.operations, (all, client) =>
        findShrinks(all) ? all : kept[client]!.map(({ operation }) => operation),
      ),
      until: Math.min(scenario.until - 1, duration),
    }
    this.outages = faultModel.createOutageLimiter()
    this.excessFaults = faultModel.countExcessFaults(plan.faults, this.outages)
    const bounded = { ...scenario, events: Math.min(scenario.events, source.events) }
    this.simulation = new Simulation(bounded, {
      plan,
      messages: 'trusted',
      recordSent: true,
      fates: { next: (from, to, { type }) => this.decideDelivery(from, to, type) },
      timers: {
        next: (node, name, key, drawn, range) =>
          this.decideDelay(this.timerPinFactory.next(node, name, key, drawn), range),
      },
    })
    this.messageCounts = new LinkMessageCounter(this.simulation.nodes.length)
    this.operations = interceptOperations(this.simulation, (client, index) =>
      this.retimeOperation(client, kept[client]!, index),
    )
  }

  execute(): Run {
    return this.simulation.run()
  }

  /** Returns an ordinary plan with the decisions of the executed run. */
  toPlan({ plan, sent = [], endedAt }: Run): Plan {
    const { operations, pins, timerPins: timers } = this
    const { links } = this.faultModel
    const until = Math.min(plan.until!, endedAt + 1)
    const timed = { ...plan, operations, until, ...(timers.length > 0 && { timers }) }
    if (!this.usesFifoLink) return { ...timed, ...(pins.length > 0 && { pins }) }
    // Only a pinned network keeps a link in order when later removals move its pins.
    const latency = links.computeMedianLatency(sent)
    return { ...timed, network: links.createNetwork(latency, sent.map(toPin)) }
  }

  private decideDelivery(from: number, to: number, type: string): DeliveryDecision | null {
    const { now, nodes, components } = this.simulation
    const { network } = components
    const nth = this.messageCounts.next(from, to)
    if (from === to || network.isBlocked(from, to)) return null
    const route = { from: nodes[from]!, to: nodes[to]! }
    const allowance = this.outages.getAllowance(route, type, now)
    const onTime = [allowance.link.latencyMin]
    const recorded = this.findMessage(toMessageKey(route, type))
    const isRepeated = recorded !== undefined && allowsArrivals(allowance, recorded.arrivals)
    const wanted = isRepeated ? recorded.arrivals : onTime
    allowance.use(wanted)
    if (!isRepeated && this.mayAddLosses) return null
    const decision = keepLinkOrder({ arrivals: wanted }, network, from, to, now)
    this.usesFifoLink ||= allowance.link.isFifo
    this.pins.push({ from: route.from, to: route.to, nth, arrivals: decision.arrivals })
    return decision
  }

  private findMessage(key: string): SentMessage | undefined {
    const found = this.findCounterpart(this.source.messages.get(key))
    if (found === undefined || this.mayAddLosses || !this.faultModel.links.isDisturbance(found))
      return found
    if (this.repeatedDisturbances.has(found)) return undefined
    this.repeatedDisturbances.add(found)
    return found
  }

  private decideDelay(drawn: TimerPin, range: Delay): Micros {
    if (typeof range === 'number') return drawn.after
    const decisions = this.source.timers.get(toTimerKey(drawn.node, drawn.timer))
    const after = clampDelay((this.findCounterpart(decisions) ?? drawn).after, range)
    if (after !== drawn.after) this.timerPins.push({ ...drawn, after, staysInRange: true })
    return after
  }

  private findCounterpart<Decision extends Timed>(
    decisions: readonly Decision[] | undefined,
  ): Decision | undefined {
    const { from, to, hasFreshStart, matching } = this.cut
    const { now } = this.simulation
    if (decisions === undefined || matching === 'none') return undefined
    if (now < from) return hasFreshStart ? undefined : findNearest(decisions, now)
    if (matching === 'time') return findNearest(decisions, now + to - from)
    const first = partitionPoint(decisions, ({ at }) => at < to)
    return decisions[first + increment(this.takenCounts, decisions) - 1]
  }

  /** Lets an operation begin when it should, or else as soon as its workload allows. */
  private retimeOperation(client: NodeId, kept: readonly KeptOperation[], index: number): unknown {
    const { workload } = this.faultModel
    const { operation, start } = kept[index]!
    const [at, after] = [getStartTime(operation), getThinkTime(operation)]
    if (start === undefined) return operation
    if (at !== undefined) {
      // It must not overtake the operations before the cut.
      const earliest = Math.max(this.cut.from, workload.getStartTimeMin(client))
      return { ...Object(operation), at: Math.min(at, Math.max(start, earliest)) }
    }
    if (after === undefined) return operation
    const retimed = { ...Object(operation), after: Math.max(1, start - this.simulation.now) }
    return workload.allowsOperation(client, retimed) ? retimed : operation
  }
}

interface Timed {
  readonly at: Micros
}

function findNearest<Decision extends Timed>(
  list: readonly Decision[],
  time: Micros,
): Decision | undefined {
  const index = partitionPoint(list, ({ at }) => at < time)
  const [before, after] = [list[index - 1], list[index]]
  if (before === undefined || after === undefined) return before ?? after
  return time - before.at <= after.at - time ? before : after
}
