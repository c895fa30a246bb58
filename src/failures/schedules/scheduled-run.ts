// Runs a saved plan on code that may have changed. Each message, timer and random draw gets what the
// one with the same name and count got in the saved run; those that are new get fresh values.
//
// Invariants: a timer stays within the range that the code asks for now; a message that has moved
// past the end of the faults is not disturbed; and `toPlan` lists every decision, so that a failure is
// replayed, shrunk and explained without this class.

import { getFaultsEnd, indexLinkPins, restrictPin } from '../../search/fault-model/late-pins.ts'
import { LinkTable } from '../../search/fault-model/link-table.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { AnyMessage, Delay, NodeId } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import {
  clampDelay,
  fsyncTimer,
  PinnedTimers,
  type TimerPin,
  TimerPinFactory,
} from '../../simulator/simulation/scenario/timer-pins.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import {
  type DeliveryDecision,
  formatPinKey,
  keepLinkOrder,
  LinkMessageCounter,
  type Pin,
  toPin,
} from '../../simulator/simulation/transport/pinned-network.ts'
import { formatMessageKey, MessageNamer, namesRepliesByRequest } from './message-namer.ts'
import { createDrawQueues, DrawNamer, NumberQueues, ReorderedRandom } from './named-draws.ts'
import type { NamedSend } from './named-sends.ts'
import type { Schedule } from './schedule.ts'

/** New messages take the draws from this position of their link on, which no saved one has. */
const firstUnusedPosition = 1 << 24

export class ScheduledRun {
  /** The replies that have taken a saved pin by their type alone, and so may be the wrong ones. */
  readonly repliesPinnedByType: NamedSend[] = []
  private readonly simulation: Simulation
  private readonly messageNamer = new MessageNamer()
  private readonly namesReplies: boolean
  /** `null` if the schedule names no messages, which then keep their positions. */
  private readonly positions: NumberQueues | null
  private readonly timerDelays: NumberQueues
  private readonly savedPins: ReadonlyMap<string, Pin>
  private readonly savedTimers: PinnedTimers
  private readonly messageCounts: LinkMessageCounter
  private readonly timerPinFactory = new TimerPinFactory()
  private readonly streams = new Map<NodeId, ReorderedRandom>()
  /** The pins of this run, numbered by its own messages and timers. */
  private readonly pins: Pin[] = []
  private readonly timerPins: TimerPin[] = []
  private links: LinkTable | undefined

  /** @param scenario The variant for the plan's parameters. */
  constructor(scenario: Scenario, plan: Plan, schedule: Schedule) {
    const namer = new DrawNamer()
    this.simulation = new Simulation(scenario, {
      plan,
      messages: 'trusted',
      recordSent: !plan.network,
      recordCalls: true,
      interceptor: namer,
      fates: { next: (from, to, message) => this.decideDelivery(from, to, message) },
      timers: {
        next: (node, timer, key, drawn, range) => this.decideDelay(node, timer, key, drawn, range),
        sync: (node, file) => this.savedTimers.sync(node, file),
      },
    })
    const { nodes, components } = this.simulation
    components.calls!.listeners.push(this.messageNamer)
    this.namesReplies = namesRepliesByRequest(schedule)
    this.positions =
      Object.keys(schedule.messages).length > 0 ? new NumberQueues(schedule.messages) : null
    this.timerDelays = new NumberQueues(schedule.timers)
    this.savedPins = indexLinkPins(plan)
    this.savedTimers = new PinnedTimers(plan.timers ?? [], nodes)
    this.messageCounts = new LinkMessageCounter(nodes.length)
    this.replaceStreams(schedule, namer)
  }

  execute(): Run {
    return this.simulation.run()
  }

  /** Returns an ordinary plan with the same run as the one that `execute` returned. */
  toPlan({ plan: { timers: savedTimers = [], ...plan }, sent = [] }: Run): Plan {
    const { network } = plan
    const timers = [...savedTimers.filter(({ timer }) => timer === fsyncTimer), ...this.timerPins]
    const draws = [...this.streams]
      .filter(([, { isReordered }]) => isReordered)
      .map(([node, { words }]) => [node, words])
    const connectionPins = network?.pins.filter(({ over }) => over !== undefined) ?? []
    return {
      ...plan,
      ...(network
        ? { network: { ...network, pins: [...connectionPins, ...this.pins] } }
        : { pins: sent.map(toPin) }),
      ...(timers.length > 0 && { timers }),
      ...(draws.length > 0 && { draws: { ...plan.draws, ...Object.fromEntries(draws) } }),
    }
  }

  private replaceStreams(schedule: Schedule, namer: DrawNamer): void {
    const { simulation } = this
    const positions = createDrawQueues(schedule)
    for (const { id, ctx, spec } of simulation.hosts) {
      const { isReal } = spec.definition
      if (Object.keys(isReal ? schedule.drawTimes : schedule.draws).length === 0) continue
      // A plan that comes from an earlier replay holds that replay's fresh draws.
      const label = `${simulation.plan.seed}/${id}/${simulation.plan.draws?.[id]?.join() ?? ''}`
      const stream = new ReorderedRandom(ctx.random, label, () =>
        positions.take(isReal ? `${id} ${simulation.now}` : namer.nameNextDraw(id)),
      )
      ctx.stream = stream
      this.streams.set(id, stream)
    }
  }

  private decideDelivery(from: number, to: number, message: AnyMessage): DeliveryDecision | null {
    const { nodes, plan, now, components } = this.simulation
    const { network } = components
    const nth = this.messageCounts.next(from, to)
    const sending = { from: nodes[from]!, to: nodes[to]!, at: now, message }
    const answered = this.messageNamer.takeCall(sending)
    const name = formatMessageKey(sending, this.namesReplies ? answered : undefined)
    const position =
      this.positions === null ? nth : (this.positions.take(name) ?? firstUnusedPosition + nth)
    network.draws.seek(from, to, position)
    const saved = this.savedPins.get(
      formatPinKey({ from: nodes[from], to: nodes[to], nth: position }),
    )
    const pin = saved === undefined ? null : this.restrictToFaults(saved)
    // A reply that has waited for its link's bandwidth is no milestone.
    if (pin !== null && !this.namesReplies && answered?.reply?.at === now)
      this.repliesPinnedByType.push({ ...answered, phase: 'reply', at: now })
    if (!plan.network) return pin
    if (pin !== null) this.pins.push({ ...pin, nth })
    const { latency, keepsLinks } = plan.network
    const decision = pin ?? {
      arrivals: [keepsLinks || from === to ? network.getFixedLatency(from, to, latency) : latency],
    }
    return keepsLinks ? keepLinkOrder(decision, network, from, to, now) : decision
  }

  private restrictToFaults(pin: Pin): Pin | null {
    const { scenario, now, components } = this.simulation
    const healTime = components.clusterEvents.healedAt ?? scenario.healAt
    if (healTime === null) return pin
    this.links ??= new LinkTable(scenario, 'possible')
    return restrictPin(pin, this.links.get(pin), now, getFaultsEnd(scenario, healTime))
  }

  private decideDelay(
    node: NodeId,
    timer: string,
    key: string,
    drawn: Micros,
    range: Delay,
  ): Micros {
    // The counterexamples of `verify` also pin timers with a fixed delay.
    let after = this.savedTimers.next(node, timer, key, drawn, range)
    if (typeof range !== 'number')
      after = clampDelay(this.timerDelays.take(`${node} ${timer}`) ?? after, range)
    const pin = this.timerPinFactory.next(node, timer, key, after)
    if (after !== drawn) this.timerPins.push(pin)
    return after
  }
}
