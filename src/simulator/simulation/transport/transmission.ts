import type { Network } from '../../network/network.ts'
import type { AnyMessage } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { getMessageSize } from '../../node/sizes.ts'
import type { CallTracker } from '../calls/call-tracker.ts'
import { createCorruptedCopy } from '../faults/corruption.ts'
import type { MessageDelays } from '../faults/message-delays.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { ConnectionEnd } from './connection-end.ts'
import type { Connections } from './connections.ts'
import type { MessageType } from './message-types.ts'
import type { OutgoingMessage } from './outgoing-message.ts'
import type { DeliveryDecision, DeliveryPolicy, IndexedMessage } from './pinned-network.ts'
import type { Traffic } from './traffic.ts'

/** Sees each message as it is sent, and returns the message to transmit in its place. */
interface MessageInterceptor {
  intercept(
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
    isOnConnection: boolean,
  ): AnyMessage
}

/** `connection` is empty for a message outside any. */
export type SendListener = (
  from: string,
  to: string,
  message: AnyMessage,
  connection: string,
) => void

/**
 * Decides the delivery of each message that leaves its sender, and schedules its arrivals. Latency,
 * loss, duplication and corruption all derive from the message's draw (one random integer), unless
 * the message is pinned: its delivery is fixed by the delivery policy.
 */
export class Transmission {
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly network: Network
  private readonly policy: DeliveryPolicy | null
  /**
   * Whether pinned messages still consume their link's draw, so that other messages are unaffected.
   */
  private readonly drawsWhenPinned: boolean
  private readonly connections: Connections
  /**
   * Whether messages need more than their link's latency: pins, recording, bandwidth, connections
   * or interception.
   */
  needsSlowPath: boolean
  /** When an inline test ended the faults, which include a guided run's losses and delays. */
  faultsStoppedAt: number | null = null
  private instances: readonly NodeInstance[] = []
  /** The bandwidth model; `null` if bandwidth is not shared. */
  private traffic: Traffic | null = null
  /** `null` unless the run has a man-in-the-middle fault. */
  private intruder: MessageInterceptor | null = null
  /** `null` until the first `delay` fault. */
  private delays: MessageDelays | null = null
  /** `null` unless the run needs the names of its calls. */
  private calls: CallTracker | null = null
  private sendListener: SendListener | null = null

  constructor(
    eventList: EventList,
    recorder: RunRecorder,
    network: Network,
    policy: DeliveryPolicy | null,
    drawsWhenPinned: boolean,
    connections: Connections,
  ) {
    this.eventList = eventList
    this.recorder = recorder
    this.network = network
    this.policy = policy
    this.drawsWhenPinned = drawsWhenPinned
    this.connections = connections
    this.needsSlowPath = policy !== null || recorder.sent !== null
  }

  /** Supplies the dependencies that are created after this object. */
  attach(instances: readonly NodeInstance[], traffic: Traffic | null): void {
    this.instances = instances
    this.traffic = traffic
    this.needsSlowPath ||= traffic !== null
  }

  /** Routes all further messages through the attacker. */
  enableIntruder(intruder: MessageInterceptor): void {
    this.intruder = intruder
    this.needsSlowPath = true
  }

  /** Routes all further messages through the `delay` faults. */
  enableDelays(delays: MessageDelays): void {
    this.delays = delays
    this.connections.transport.delays = delays
    this.needsSlowPath = true
  }

  /** Reports all further messages to the tracker. */
  enableCalls(calls: CallTracker): void {
    this.calls = calls
    this.connections.transport.calls = calls
    this.needsSlowPath = true
  }

  setSendListener(listener: SendListener): void {
    this.sendListener = listener
    this.needsSlowPath = true
  }

  enableConnections(): void {
    this.needsSlowPath = true
  }

  /** Called when a connection's transfer completes or is interrupted. */
  onTransferEnd(end: ConnectionEnd, bytesLeft: number): void {
    this.connections.transport.onTransferEnd(end, bytesLeft)
  }

  /** Called when a partition begins. */
  onPartition(): void {
    if (this.network.cutsInFlight) this.policy?.onCutInFlight?.()
  }

  /** Whether a message that its sender has released still waits for bandwidth or a handshake. */
  isQueued(message: OutgoingMessage): boolean {
    return this.traffic?.isQueued(message) === true || this.connections.isQueued(message)
  }

  /** Drops a message that never left its sender. Returns its recipient's index. */
  discard(to: number): number {
    return this.connections.isAddress(to) ? this.connections.discard(to) : to
  }

  /**
   * Routes an outgoing message through the attacker, and then its connection or the bandwidth
   * model.
   */
  transmit(from: number, to: number, type: MessageType, message: AnyMessage, call: number): void {
    const { connections, traffic, intruder } = this
    const isOnConnection = connections.isAddress(to)
    const sent =
      intruder === null
        ? message
        : intruder.intercept(
            from,
            isOnConnection ? connections.getRecipient(to) : to,
            message,
            call,
            isOnConnection,
          )
    this.sendListener?.(
      this.instances[from]!.id,
      this.instances[isOnConnection ? connections.getRecipient(to) : to]!.id,
      sent,
      isOnConnection ? connections.getName(to) : '',
    )
    if (isOnConnection) {
      this.policy?.onConnectionSend?.(from, connections.getRecipient(to), sent)
      this.calls?.onSend(from, connections.getRecipient(to), sent, call, connections.getName(to))
      connections.send(from, to, type, sent, call)
      return
    }
    this.calls?.onSend(from, to, sent, call, '')
    if (traffic === null) this.sendOnLink(from, to, type, sent, call)
    else traffic.enqueue(from, to, type, sent, call)
  }

  /** Puts a message on its link. */
  sendOnLink(from: number, to: number, type: MessageType, message: AnyMessage, call: number): void {
    const { policy, network } = this
    if (policy === null || !this.tryTransmitPinned(policy, type, from, to, message, call))
      this.transmitWithDraw(network.draw(from, to), type, from, to, message, call)
    // If the link lost a marked message, the mark must not hit the same object when it is resent.
    if (this.delays?.takeMark({ message, to })) policy?.onCallFaultMissed?.()
  }

  /** Applies the link's loss, corruption, latency and duplication for the given draw. */
  transmitWithDraw(
    draw: number,
    type: MessageType,
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
  ): void {
    const { recorder, network } = this
    const { now } = this.eventList
    const isBlocked = network.isBlocked(from, to)
    const behaviour = network.getBehaviour(from, to)
    // Negative unless the draw means a plain delivery, which needs only a latency.
    const latency = isBlocked || recorder.sent !== null ? -1 : behaviour.fastPathLatency(draw)
    if (latency >= 0) {
      this.schedule(now + latency, entryKinds.deliver, type, from, to, message, call)
      return
    }
    if (isBlocked || behaviour.loses(draw)) {
      recorder.recordTransmission(from, to, message, [])
      recorder.recordLoss(type, isBlocked ? 'partition' : 'loss', from, to, message)
      return
    }
    let kind: number = entryKinds.deliver
    let sent = message
    if (behaviour.corrupts(draw)) {
      recorder.counters.corruptions++
      if (behaviour.corruptionIsSilent) sent = createCorruptedCopy(message, draw)
      else kind = entryKinds.corrupted
    }
    const link = network.getLink(from, to)
    const size =
      behaviour.bandwidth === null ? 0 : getMessageSize(this.instances[from]!.spec, message)
    const arrival = link.computeArrival(behaviour, now, draw, size)
    this.schedule(arrival, kind, type, from, to, sent, call)
    const arrivals = [arrival - now]
    if (behaviour.duplicates(draw)) {
      const copy = recorder.recordDuplicate(type, from, to, message)
      const second = link.computeDuplicateArrival(behaviour, now, draw, size)
      this.schedule(second, entryKinds.deliver, type, from, to, copy, call)
      arrivals.push(second - now)
    }
    const damage =
      kind === entryKinds.corrupted ? 'detected' : sent === message ? undefined : draw >>> 0
    recorder.recordTransmission(from, to, message, arrivals, damage)
  }

  /** Transmits a message as the policy decides. Returns false if the policy makes no decision. */
  private tryTransmitPinned(
    policy: DeliveryPolicy,
    type: MessageType,
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
  ): boolean {
    const decision = policy.next(from, to, message, call)
    if (decision === null || (this.faultsStoppedAt !== null && this.drawsWhenPinned)) return false
    if (this.drawsWhenPinned) this.consumeDraw(from, to, message)
    this.transmitPinned(decision, type, from, to, message, call)
    return true
  }

  /**
   * Advances a link's random stream and queue as if the message were unpinned, so that later
   * messages are unaffected.
   */
  private consumeDraw(from: number, to: number, message: AnyMessage): void {
    const { network } = this
    const { now } = this.eventList
    const draw = network.draw(from, to)
    const behaviour = network.getBehaviour(from, to)
    if (network.isBlocked(from, to) || behaviour.loses(draw)) return
    const link = network.getLink(from, to)
    const size =
      behaviour.bandwidth === null ? 0 : getMessageSize(this.instances[from]!.spec, message)
    link.computeArrival(behaviour, now, draw, size)
    if (behaviour.duplicates(draw)) link.computeDuplicateArrival(behaviour, now, draw, size)
  }

  /**
   * Applies a pinned decision: `arrivals` holds each copy's delay in µs, and `damage` corrupts the
   * first, detectably or with the given random bits. Partitions, and clogs that hold messages back,
   * still take effect.
   */
  private transmitPinned(
    { arrivals, damage }: DeliveryDecision,
    type: MessageType,
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
  ): void {
    const { recorder } = this
    const isBlocked = this.network.isBlocked(from, to)
    recorder.recordTransmission(from, to, message, isBlocked ? [] : arrivals, damage)
    if (isBlocked || arrivals.length === 0) {
      recorder.recordLoss(type, isBlocked ? 'partition' : 'loss', from, to, message)
      return
    }
    for (const [copyIndex, after] of arrivals.entries()) {
      const delivered = copyIndex > 0 ? recorder.recordDuplicate(type, from, to, message) : message
      const isCorrupted = copyIndex === 0 && damage !== undefined
      if (isCorrupted) recorder.counters.corruptions++
      const kind = isCorrupted && damage === 'detected' ? entryKinds.corrupted : entryKinds.deliver
      const sent =
        isCorrupted && damage !== 'detected' ? createCorruptedCopy(message, damage) : delivered
      this.schedule(this.eventList.now + after, kind, type, from, to, sent, call)
    }
  }

  /** Delivers another copy of a sent message at time `arrival`, in µs. */
  redeliver(arrival: number, { from, to, message, call }: IndexedMessage): void {
    const type = this.recorder.types.find(message.type)!
    const copy = this.recorder.recordDuplicate(type, from, to, message)
    // It was sent before the delay faults that are active now.
    const { currentEntry } = this.recorder
    this.eventList.add(arrival, entryKinds.deliver, to, from, call, currentEntry, copy, type.number)
  }

  mayDelay(sent: IndexedMessage): boolean {
    return this.delays?.covers(sent) ?? false
  }

  /** Delivers a forged or replayed message now. */
  injectMessage(type: MessageType, { from, to, message, call }: IndexedMessage): void {
    this.schedule(this.eventList.now, entryKinds.deliver, type, from, to, message, call)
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
    if (
      kind === entryKinds.deliver &&
      this.delays?.intercept(arrival, type, { from, to, message, call })
    )
      return
    this.eventList.add(
      arrival,
      kind,
      to,
      from,
      call,
      this.recorder.currentEntry,
      message,
      type.number,
    )
  }
}
