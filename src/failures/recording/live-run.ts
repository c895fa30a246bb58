import { appendTo } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { entryKinds } from '../../simulator/simulation/loop/event-list.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import {
  PinnedTimers,
  type TimerPin,
  TimerPinFactory,
} from '../../simulator/simulation/scenario/timer-pins.ts'
import { Simulation } from '../../simulator/simulation/simulation.ts'
import type { SentMessage } from '../../simulator/simulation/transport/pinned-network.ts'
import { describeKind } from './recording.ts'
import { takeSnapshot } from './rewinder.ts'

/** One copy of a message in flight. */
export interface LiveFlight {
  readonly sent: SentMessage
  /** The copy's index in `sent.arrivals`. */
  readonly copy: number
  readonly due: Micros
  /** `lost`: it was lost when sent. `connection`: a connection carries it, so no pin applies. */
  readonly status: 'flying' | 'lost' | 'connection'
}

/** A timer that is set. `after` is its whole delay, and `left` the rest of it, in µs. */
interface LiveTimer extends TimerPin {
  readonly left: Micros
}

/** The most events between two prunings of the list of sent messages. */
const pruningInterval = 4096

/** The run of a plan, without a journal: it retains only its messages in flight and its timers. */
export class LiveRun {
  readonly simulation: Simulation
  /** The delay of a recent message in µs. A lost message is listed for half of it. */
  latency: Micros = 10_000
  private messages: SentMessage[] = []
  /** The latest setting of each timer. */
  private readonly settings = new Map<string, TimerPin>()

  constructor(scenario: Scenario, plan: Plan) {
    const pinned = new PinnedTimers(plan.timers ?? [], Object.keys(scenario.nodes))
    const factory = new TimerPinFactory()
    this.simulation = new Simulation(scenario, {
      plan,
      recordSent: true,
      messages: 'trusted',
      timers: {
        sync: (node, file) => pinned.sync(node, file),
        next: (node, timer, key, delay, range) => {
          const label = `${node}\n${timer}\n${key}`
          const after = pinned.next(node, timer, key, delay, range)
          this.settings.set(label, factory.next(node, timer, key, after))
          return after
        },
      },
    })
    this.runUntil(0)
  }

  /** The time of the next pending entry, which may turn out to be no event; infinite if none. */
  get nextTime(): Micros {
    return this.simulation.components.eventList.listPending()[0]?.time ?? Infinity
  }

  /** Handles all events up to and including `time`. */
  runUntil(time: Micros): void {
    const { simulation } = this
    const sent = simulation.components.recorder.sent!.all
    // The stride doubles while events are sparse, so that a long jump retains few messages.
    let stride = this.latency
    do {
      const before = simulation.events
      simulation.runUntil(Math.min(time, simulation.now + stride))
      if (simulation.events - before < pruningInterval) stride *= 2
      for (const message of sent.splice(0)) {
        if (message.from === message.to) continue
        this.latency = Math.max(1, Math.min(message.arrivals[0] ?? this.latency, 2 * this.latency))
        this.messages.push(message)
      }
      this.messages = this.messages.filter(
        ({ at, arrivals }) => at + Math.max(this.latency / 2, ...arrivals) > simulation.now,
      )
    } while (simulation.now < time)
  }

  listNodes() {
    return this.simulation.hosts.map((instance) => {
      const { spec, isMember } = instance
      return { ...takeSnapshot(instance), ...describeKind(spec), isMember, isLater: spec.isLater }
    })
  }

  listFlights(): LiveFlight[] {
    const { now, nodes, components } = this.simulation
    const { eventList } = components
    const pending = new Map<Micros, number[]>()
    for (const { time, entry } of eventList.listPending())
      if (eventList.getKind(entry) !== entryKinds.cancelled) appendTo(pending, time, entry)
    return this.messages.flatMap((sent): LiveFlight[] => {
      if (sent.arrivals.length === 0)
        return [{ sent, copy: 0, due: sent.at + this.latency, status: 'lost' }]
      return sent.arrivals.flatMap((delay, copy) => {
        const due = sent.at + delay
        // A message that a partition cut in flight has no entry any more.
        const entries = pending.get(due) ?? []
        const isOnLink = entries.some(
          (entry) =>
            eventList.getKind(entry) <= entryKinds.corrupted &&
            nodes[eventList.getPeer(entry)] === sent.from &&
            nodes[eventList.getNode(entry)] === sent.to,
        )
        const isOnConnection = entries.some(
          (entry) => eventList.getKind(entry) === entryKinds.segment,
        )
        if (due <= now || !(isOnLink || isOnConnection)) return []
        return [{ sent, copy, due, status: isOnLink ? 'flying' : 'connection' } as const]
      })
    })
  }

  /** A node's timers, the next to fire first. */
  listTimers(node: NodeId): LiveTimer[] {
    const { timers, localNow } = this.simulation.hosts[this.simulation.nodes.indexOf(node)]!
    return timers
      .listArmed()
      .flatMap(({ id, deadline }) => {
        const setting = this.settings.get(`${node}\n${timers.getName(id)}\n${timers.getKey(id)}`)
        return setting ? [{ ...setting, left: Math.max(0, deadline - localNow) }] : []
      })
      .sort((a, b) => a.left - b.left)
  }

  /** The directed links that drop all messages. */
  listCutLinks(): [from: NodeId, to: NodeId][] {
    const { nodes, components } = this.simulation
    return nodes.flatMap((from, a) =>
      nodes.flatMap((to, b): [NodeId, NodeId][] =>
        components.network.isBlocked(a, b) ? [[from, to]] : [],
      ),
    )
  }
}
