import type { Network } from '../network/network.ts'
import type { AnyMessage } from '../node/context.ts'
import type { Host } from '../node/host.ts'
import { sizeOf } from '../node/sizes.ts'
import type { ConnectionEnd } from './connection-end.ts'
import type { Connections } from './connections.ts'
import { corruptedCopy } from './corruption.ts'
import { type EventList, entryKinds } from './event-list.ts'
import type { MessageDelays } from './message-delays.ts'
import type { MessageType } from './message-types.ts'
import type { Fate, Fates, SentOnce } from './pinned-network.ts'
import type { RunRecord } from './run-record.ts'
import type { Traffic } from './traffic.ts'

/** Sees each message as it is sent, and returns the message to transmit in its place. */
interface Wiretap {
  hear(from: number, to: number, message: AnyMessage, call: number, isStreamed: boolean): AnyMessage
}

/** Decides what becomes of each message that leaves its sender, and schedules its arrivals. */
export class Transmission {
  private readonly list: EventList
  private readonly record: RunRecord
  private readonly network: Network
  private readonly pinned: Fates | null
  /** Pinned fates take the place of what the links would have drawn; else messages come and go as before. */
  private readonly linksDraw: boolean
  private readonly connections: Connections
  /** Whether there is more to do for messages than to ask their links how long they take. */
  isSpecial: boolean
  private hosts: readonly Host[] = []
  /** What messages go through before they leave; `null` when nothing holds them up. */
  private traffic: Traffic | null = null
  /** Who hears messages, and may change them. */
  private intruder: Wiretap | null = null
  /** `null` until the first `delay` fault. */
  private delays: MessageDelays | null = null

  /**
   * @param pinned the fates that are decided already
   * @param linksDraw whether the links of messages whose fate is pinned draw one all the same
   */
  constructor(
    list: EventList,
    record: RunRecord,
    network: Network,
    pinned: Fates | null,
    linksDraw: boolean,
    connections: Connections,
  ) {
    this.list = list
    this.record = record
    this.network = network
    this.pinned = pinned
    this.linksDraw = linksDraw
    this.connections = connections
    this.isSpecial = pinned !== null || record.sent !== null
  }

  /** Says who sends, and what that goes through. */
  connect(hosts: readonly Host[], traffic: Traffic | null): void {
    this.hosts = hosts
    this.traffic = traffic
    this.isSpecial ||= traffic !== null
  }

  /** From now on somebody in the network hears every message. */
  letHear(intruder: Wiretap): void {
    this.intruder = intruder
    this.isSpecial = true
  }

  /** From now on `delay` faults see every message. */
  enableDelays(delays: MessageDelays): void {
    this.delays = delays
    this.connections.transport.delays = delays
    this.isSpecial = true
  }

  /** From now on messages may go over connections. */
  usesConnections(): void {
    this.isSpecial = true
  }

  /** A message of a connection has gone through what holds it up, or will not. */
  passed(end: ConnectionEnd, left: number): void {
    this.connections.transport.passed(end, left)
  }

  /** The index of the node that a message was for which never left its sender. */
  discard(to: number): number {
    return this.connections.isAddress(to) ? this.connections.discard(to) : to
  }

  /** Sends a message on its way. */
  transmit(from: number, to: number, type: MessageType, message: AnyMessage, call: number): void {
    const { connections, traffic, intruder } = this
    const isStreamed = connections.isAddress(to)
    const sent =
      intruder === null
        ? message
        : intruder.hear(from, isStreamed ? connections.recipient(to) : to, message, call, isStreamed)
    if (isStreamed) connections.leave(from, to, type, sent, call)
    else if (traffic === null) this.leave(from, to, type, sent, call)
    else traffic.carry(from, to, type, sent, call)
  }

  /** Sends a message on that nothing holds up any more. */
  leave(from: number, to: number, type: MessageType, message: AnyMessage, call: number): void {
    const { pinned, network } = this
    if (pinned === null || !this.transmitsPinned(pinned, type, from, to, message, call))
      this.transmitWith(network.draw(from, to), type, from, to, message, call)
  }

  /** The same once its link has drawn. */
  transmitWith(
    draw: number,
    type: MessageType,
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
  ): void {
    const { record, network } = this
    const { now } = this.list
    const isBlocked = network.isBlocked(from, to)
    const behaviour = network.behaviour(from, to)
    const latency = isBlocked || record.sent !== null ? -1 : behaviour.plainLatency(draw)
    if (latency >= 0) {
      this.schedule(now + latency, entryKinds.deliver, type, from, to, message, call)
      return
    }
    if (isBlocked || behaviour.loses(draw)) {
      record.transmitted(from, to, message, [])
      record.lost(type, isBlocked ? 'partition' : 'loss', from, to, message)
      return
    }
    let kind: number = entryKinds.deliver
    let sent = message
    if (behaviour.corrupts(draw)) {
      record.counters.corruptions++
      if (behaviour.corruptionIsSilent) sent = corruptedCopy(message, draw)
      else kind = entryKinds.corrupted
    }
    const link = network.link(from, to)
    const size = behaviour.bandwidth === null ? 0 : sizeOf(this.hosts[from]!.spec, message)
    const arrival = link.arrival(behaviour, now, draw, size)
    this.schedule(arrival, kind, type, from, to, sent, call)
    const arrivals = [arrival - now]
    if (behaviour.duplicates(draw)) {
      const copy = record.duplicated(type, from, to, message)
      const second = link.secondArrival(behaviour, now, draw, size)
      this.schedule(second, entryKinds.deliver, type, from, to, copy, call)
      arrivals.push(second - now)
    }
    const damage = kind === entryKinds.corrupted ? 'detected' : sent === message ? undefined : draw >>> 0
    record.transmitted(from, to, message, arrivals, damage)
  }

  /** Transmits a message whose fate the plan says; false when it leaves it to chance. */
  private transmitsPinned(
    pinned: Fates,
    type: MessageType,
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
  ): boolean {
    const fate = pinned.next(from, to, message, call)
    if (fate === null) return false
    if (this.linksDraw) this.drawInVain(from, to, message)
    this.transmitPinned(fate, type, from, to, message, call)
    return true
  }

  /** Lets a link go through what it would have done, so that later messages find it as they would have. */
  private drawInVain(from: number, to: number, message: AnyMessage): void {
    const { network } = this
    const { now } = this.list
    const draw = network.draw(from, to)
    const behaviour = network.behaviour(from, to)
    if (network.isBlocked(from, to) || behaviour.loses(draw)) return
    const link = network.link(from, to)
    const size = behaviour.bandwidth === null ? 0 : sizeOf(this.hosts[from]!.spec, message)
    link.arrival(behaviour, now, draw, size)
    if (behaviour.duplicates(draw)) link.secondArrival(behaviour, now, draw, size)
  }

  /** A message whose fate the plan says; partitions and clogs are as ever. */
  private transmitPinned(
    { arrivals, damage }: Fate,
    type: MessageType,
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
  ): void {
    const { record } = this
    const isBlocked = this.network.isBlocked(from, to)
    record.transmitted(from, to, message, isBlocked ? [] : arrivals, damage)
    if (isBlocked || arrivals.length === 0) {
      record.lost(type, isBlocked ? 'partition' : 'loss', from, to, message)
      return
    }
    for (const [copy, after] of arrivals.entries()) {
      const own = copy > 0 ? record.duplicated(type, from, to, message) : message
      const damaged = copy === 0 && damage !== undefined
      if (damaged) record.counters.corruptions++
      const kind = damaged && damage === 'detected' ? entryKinds.corrupted : entryKinds.deliver
      const sent = damaged && damage !== 'detected' ? corruptedCopy(message, damage) : own
      this.schedule(this.list.now + after, kind, type, from, to, sent, call)
    }
  }

  /** Has a message that was sent arrive at another time, µs, too. */
  repeat(arrival: number, { from, to, message, call }: SentOnce): void {
    const type = this.record.types.find(message.type)!
    const copy = this.record.duplicated(type, from, to, message)
    this.schedule(arrival, entryKinds.deliver, type, from, to, copy, call)
  }

  /** Has a message arrive now that its sender has not sent, or not again. */
  slipIn(type: MessageType, { from, to, message, call }: SentOnce): void {
    this.schedule(this.list.now, entryKinds.deliver, type, from, to, message, call)
  }

  private schedule(
    arrival: number,
    kind: number,
    type: MessageType,
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
  ): void {
    if (kind === entryKinds.deliver && this.delays?.intercept(arrival, type, { from, to, message, call }))
      return
    this.list.add(arrival, kind, to, from, call, this.record.current, message, type.number)
  }
}
