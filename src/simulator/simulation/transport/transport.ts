import { type Micros, seconds } from '../../kernel/time.ts'
import { realisticTimeouts, retransmissionTimeout } from '../../network/connection-timeouts.ts'
import type { Network } from '../../network/network.ts'
import { type Disconnected, withDisconnectReason } from '../../node/connection.ts'
import type { Connection } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { getMessageSize } from '../../node/sizes.ts'
import type { CallTracker } from '../calls/call-tracker.ts'
import type { MessageDelays } from '../faults/message-delays.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import { ArrivalOrder } from './arrival-order.ts'
import type { ConnectionEnd, Segment, SegmentPayload } from './connection-end.ts'
import type { PinnedNetwork } from './pinned-network.ts'
import type { Traffic } from './traffic.ts'

const ordinaryBackoffMax = seconds(2)

/** The payload of a `segment` entry: a transport-level event at one end of a connection. */
interface TransportEvent {
  /** `waited` ends a retransmission timeout, or the wait for the handshake reply. */
  readonly kind: 'arrival' | 'waited' | 'reset' | 'keep-alive' | 'pinned failure'
  readonly end: ConnectionEnd
  /**
   * The end's `lossCount` when this was scheduled. An arrival is stale if the count has changed.
   */
  readonly lossCount: number
}

/** The payload of a `connectionDelivery` entry: a message for the node at the receiving end. */
export interface ConnectionDelivery {
  readonly end: ConnectionEnd
  readonly payload: SegmentPayload
}

/**
 * A simplified TCP (RFC 9293). Segments arrive in order, lost ones are retransmitted with
 * exponential backoff, and a sender that gets no acknowledgement within the timeout disconnects.
 * Acknowledgements are not separate events, and windows are unlimited. A pinned connection has
 * arrival times and failures that the run's inputs fix, in place of random ones.
 */
export class Transport {
  /** Both ends of each open connection, the initiator first. */
  readonly endsByConnection = new Map<Connection, readonly [ConnectionEnd, ConnectionEnd]>()
  /**
   * The ends that have disconnected, until their node handles the notice. Earlier messages may still
   * wait for it, which it must not receive once it closes the connection.
   */
  private readonly pendingNotices = new Map<string, ConnectionDelivery>()
  readonly order = new ArrivalOrder()
  /** The `sequence` of each node pair's newest accepted connection, by `from · nodeCount + to`. */
  private readonly latestSequences = new Map<number, number>()
  /** The bandwidth model; `null` if bandwidth is not shared. */
  traffic: Traffic | null = null
  /** `null` until the first `delay` fault. */
  delays: MessageDelays | null = null
  /** `null` unless the run needs the names of its calls. */
  calls: CallTracker | null = null
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly network: Network
  private readonly nodeCount: number
  /** `null` for a random network. */
  private readonly pinned: PinnedNetwork | null

  constructor(
    eventList: EventList,
    recorder: RunRecorder,
    network: Network,
    nodes: number,
    pinned: PinnedNetwork | null,
  ) {
    this.eventList = eventList
    this.recorder = recorder
    this.network = network
    this.nodeCount = nodes
    this.pinned = pinned
  }

  /** Starts the handshake of a new connection. */
  open(local: ConnectionEnd, remote: ConnectionEnd): void {
    this.endsByConnection.set(local.connection, [local, remote])
    this.sendControl(local, 'connect')
    for (const end of [local, remote])
      for (const after of end.pinned?.failure?.arrivals ?? [])
        this.schedule(after, 'pinned failure', end)
    if (local.pinned?.failure && remote.pinned?.failure) return
    const { keepAlive, socketKeepAlive } = this.network.timeouts
    // Without probes, a dead client's transaction would keep its locks for ever.
    const isDatabase = remote.instance.spec.definition.database !== undefined
    if (socketKeepAlive || !local.isSocket || isDatabase)
      this.schedule(keepAlive, 'keep-alive', local)
  }

  /** Handles a `segment` entry. */
  process(payload: unknown): void {
    const { kind, end, lossCount } = payload as TransportEvent
    if (kind === 'keep-alive') this.keepAlive(end)
    else if (kind === 'reset') this.fail(end, 'reset')
    else if (kind === 'pinned failure') this.disconnect(end, end.pinned!.failure!.fails!)
    else if (kind === 'waited') this.onWaitOver(end)
    else if (lossCount === end.lossCount) this.onSegmentArrival(end)
  }

  /** Called when a segment's transfer ends. `bytesLeft` is 0 unless it was interrupted. */
  onTransferEnd(end: ConnectionEnd, bytesLeft: number): void {
    const { inTransfer } = end
    end.inTransfer = null
    if (inTransfer === null || !end.isAlive) return
    inTransfer.bytesLeft = bytesLeft
    this.transmit(end)
  }

  /** Records the loss of a message that will not be delivered to its node. */
  recordLoss({ end, payload }: ConnectionDelivery): void {
    const { type, message, cause } = payload
    this.recorder.recordLoss(
      type,
      'cut in flight',
      end.peer.instance.index,
      end.instance.index,
      message,
      cause,
    )
  }

  /** Queues a segment without a payload, after all earlier segments. */
  sendControl(end: ConnectionEnd, kind: Segment['kind']): void {
    end.segments.push({ kind, payload: null, bytesLeft: 0, hasArrived: false })
    this.transmit(end)
  }

  /** Sends all queued segments that are ready. */
  transmit(end: ConnectionEnd): void {
    const { segments } = end
    while (!end.isWaiting && end.inFlightCount < segments.length) {
      const segment = segments[end.inFlightCount]!
      const { kind, payload } = segment
      // Stop at a message that has not left its sender yet, or while the handshake is pending.
      if (kind === 'message' && payload === null) return
      if (end.inFlightCount > 0 && segments[0]!.kind === 'connect' && end.pinned === null) return
      if (payload !== null && this.awaitsTransfer(end, segment, payload)) return
      const arrival = this.drawArrival(end, segment)
      if (arrival === null) this.backOff(end)
      else {
        end.inFlightCount++
        if (arrival === Infinity) continue
        if (segment.gap) {
          end.latestArrival = this.delays!.capAtHeal(arrival, segment.gap)
          end.heldUntil = Math.max(end.heldUntil, end.latestArrival)
          // A retransmission does not wait twice.
          segment.gap = 0
        }
        this.eventList.schedule(arrival, entryKinds.segment, -1, {
          kind: 'arrival',
          end,
          lossCount: end.lossCount,
        })
      }
    }
  }

  /**
   * Returns whether a segment must first pass through bandwidth-limited interfaces, and starts that
   * transfer.
   */
  private awaitsTransfer(end: ConnectionEnd, segment: Segment, payload: SegmentPayload): boolean {
    if (segment.bytesLeft === 0) return false
    if (segment === end.inTransfer) return true
    if (this.isCut(end)) {
      this.backOff(end)
      return true
    }
    if (this.traffic!.enqueueSegment(end, payload, segment.bytesLeft)) end.inTransfer = segment
    else segment.bytesLeft = 0
    return end.inTransfer !== null
  }

  /** Returns the arrival time in µs of a segment sent now; `null` if it is lost. */
  private drawArrival(end: ConnectionEnd, { kind, payload }: Segment): Micros | null {
    const from = end.instance.index
    const to = end.peer.instance.index
    const { now } = this.eventList
    // One random integer determines the segment's latency, loss and corruption.
    const draw = end.random.word()
    if (this.isCut(end)) return null
    if (end.pinned !== null) return end.pinned.nextArrival(now, kind === 'probe')
    const behaviour = this.network.getBehaviour(from, to)
    let arrival = now + (this.getFixedLatency(from, to) ?? behaviour.latency(draw))
    if (this.pinned === null) {
      // The checksum detects corruption, so a corrupted segment is dropped.
      const fault = behaviour.loses(draw) ? 'loss' : behaviour.corrupts(draw) ? 'corruption' : null
      if (fault !== null) {
        this.recorder.counters.countFault(fault)
        return null
      }
      if (behaviour.bandwidth !== null)
        arrival = this.network
          .getLink(from, to)
          .computeArrival(
            behaviour,
            now,
            draw,
            payload === null ? 0 : getMessageSize(end.instance.spec, payload.message),
          )
    }
    const pair = from * this.nodeCount + to
    const linkArrival = this.order.enqueue(pair, end, arrival, behaviour.isFifo)
    if (payload !== null) this.order.noteSend(pair, end, payload.message, now)
    // A delayed message holds up only its own connection, not the others on the link.
    if (payload !== null && this.delays !== null)
      arrival = this.delays.postpone(arrival, { from, to, ...payload })
    if (arrival > linkArrival) end.heldUntil = Math.max(end.heldUntil, arrival)
    end.latestArrival = Math.max(arrival, linkArrival, end.latestArrival)
    return end.latestArrival
  }

  /** Returns a link's latency in a pinned network, in µs; `null` for a random network. */
  private getFixedLatency(from: number, to: number): Micros | null {
    if (this.pinned === null) return null
    // With `keepsLinks`, a link that the scenario configures keeps its own median latency.
    const { latency, keepsLinks } = this.pinned
    return keepsLinks ? this.network.getFixedLatency(from, to, latency) : latency
  }

  /** Handles the arrival of the oldest in-flight segment. */
  private onSegmentArrival(end: ConnectionEnd): void {
    const { peer, segments } = end
    const segment = segments[0]!
    const isReachable =
      peer.instance.up || peer.isOrphaned || (segment.kind === 'connect' && end.isSocket)
    if (this.isCut(end) || !isReachable) {
      this.retransmit(end)
      return
    }
    if (segment.kind === 'connect' && !segment.hasArrived && peer.instance.up) this.accept(peer)
    if (!peer.isAlive) {
      this.sendReset(end)
      return
    }
    if (!segment.hasArrived) this.receive(peer, segment)
    // Receiving a close may have terminated both ends, if the sender has crashed since.
    if (end.isTerminated) return
    segment.hasArrived = true
    if (this.isCut(peer)) this.retransmit(end)
    else this.acknowledge(end)
  }

  private accept(end: ConnectionEnd): void {
    const { peer, instance } = end
    end.incarnation = instance.incarnation
    // An older connection may be accepted later, if its handshake was lost.
    const pair = peer.instance.index * this.nodeCount + instance.index
    this.latestSequences.set(pair, Math.max(end.sequence, this.latestSequences.get(pair) ?? 0))
  }

  private receive(end: ConnectionEnd, { kind, payload }: Segment): void {
    if (kind === 'close') this.disconnect(end, 'closed')
    else if (payload === null) return
    else if (this.isOutdated(end)) this.recordLoss({ end, payload })
    else this.deliver(end, payload)
  }

  /** Whether the sender has abandoned this connection and opened a newer one. */
  private isOutdated({ peer, instance, sequence }: ConnectionEnd): boolean {
    return (
      !peer.isReceiving &&
      !peer.isSocket &&
      this.latestSequences.get(peer.instance.index * this.nodeCount + instance.index)! > sequence
    )
  }

  private acknowledge(end: ConnectionEnd): void {
    const { kind } = end.segments.shift()!
    end.inFlightCount--
    end.retransmitDelay = retransmissionTimeout
    end.unackedSince = end.isWaiting ? this.eventList.now : null
    if (kind === 'close') this.terminate(end)
    else if (kind === 'connect' && end.pinned === null) {
      // The first message must wait for the handshake reply.
      end.isWaiting = true
      const { random, instance, peer } = end
      const behaviour = this.network.getBehaviour(peer.instance.index, instance.index)
      this.schedule(
        this.getFixedLatency(peer.instance.index, instance.index) ??
          behaviour.latency(random.word()),
        'waited',
        end,
      )
    }
  }

  /** Treats all in-flight segments as lost, and retransmits them if the sender is still alive. */
  private retransmit(end: ConnectionEnd): void {
    end.lossCount++
    end.inFlightCount = 0
    if (end.isAlive) this.backOff(end)
    else this.terminate(end)
  }

  private backOff(end: ConnectionEnd): void {
    this.recorder.hits?.onRetransmission(end)
    if (end.isWaiting) return
    const { now } = this.eventList
    end.isWaiting = true
    end.unackedSince ??= now
    const timeLeft = end.unackedSince + this.getTimeout(end) - now
    const wait = Math.max(0, Math.min(end.retransmitDelay, timeLeft))
    // The first retransmissions also occur on a lossy network without faults.
    if (wait > ordinaryBackoffMax) end.heldUntil = Math.max(end.heldUntil, now + wait)
    this.schedule(wait, 'waited', end)
    end.retransmitDelay *= 2
    if (this.hasRealisticTimeouts(end))
      end.retransmitDelay = Math.min(end.retransmitDelay, realisticTimeouts.retransmissionMax)
  }

  private hasRealisticTimeouts(end: ConnectionEnd): boolean {
    return this.network.hasRealisticTimeouts && end.isSocket
  }

  /** Returns how long an end waits for the acknowledgement of its oldest segment, in µs. */
  private getTimeout(end: ConnectionEnd): Micros {
    if (!this.hasRealisticTimeouts(end)) return this.network.timeouts.timeout
    const [oldest] = end.segments
    const type = oldest?.payload?.message.type
    if (oldest?.kind === 'connect' || type === 'SYN') return realisticTimeouts.handshake
    return type === 'KEEPALIVE' ? realisticTimeouts.keepAlive : realisticTimeouts.data
  }

  private onWaitOver(end: ConnectionEnd): void {
    if (!end.isAlive) return
    end.isWaiting = false
    const { unackedSince } = end
    const hasTimedOut =
      unackedSince !== null && this.eventList.now - unackedSince >= this.getTimeout(end)
    if (hasTimedOut) this.fail(end, 'timed out')
    else this.transmit(end)
  }

  /** Replies with a reset, because the peer does not know the connection. */
  private sendReset(end: ConnectionEnd): void {
    const { instance, peer, random } = end
    const from = peer.instance.index
    if (!end.isAlive || this.isCut(peer)) this.retransmit(end)
    else
      this.schedule(
        this.getFixedLatency(from, instance.index) ??
          this.network.getBehaviour(from, instance.index).latency(random.word()),
        'reset',
        end,
      )
  }

  private keepAlive(end: ConnectionEnd): void {
    const ends = [end, end.peer]
    if (!ends.some(({ isAlive }) => isAlive)) {
      if (!end.isTerminated) this.terminate(end)
      return
    }
    // `end` is the client. A real one that has not asked for probes never learns of a dead server.
    const isClientPassive = this.hasRealisticTimeouts(end) && !this.network.timeouts.socketKeepAlive
    if (isClientPassive && end.peer.incarnation >= 0 && !end.peer.isAlive) return
    for (const connectionEnd of isClientPassive ? [end.peer] : ends)
      if (connectionEnd.isAlive && connectionEnd.segments.length === 0)
        this.sendControl(connectionEnd, 'probe')
    this.schedule(this.eventList.applyBackoff(this.network.timeouts.keepAlive), 'keep-alive', end)
  }

  /** Disconnects an end, unless its failure is pinned to another time. */
  private fail(end: ConnectionEnd, reason: Disconnected['reason']): void {
    if (end.pinned?.failure === undefined) this.disconnect(end, reason)
  }

  /**
   * Terminates an end and notifies its node, unless that node closed it.
   * @param faultEntry The index, in the recorded trace, of the fault that ends the connection.
   */
  disconnect(end: ConnectionEnd, reason: Disconnected['reason'], faultEntry?: number): void {
    if (!end.isAlive) return
    const unackedCause = end.segments.find(({ payload }) => payload !== null)?.payload?.cause
    const cause = reason === 'closed' ? end.peer.closeEntry : (unackedCause ?? -1)
    this.terminate(end)
    if (end.isClosed) return
    if (reason !== 'timed out') this.calls?.onConnectionEnd(end.connection, end.instance.id)
    const message = withDisconnectReason(end.disconnectNotice, reason)
    const type = this.recorder.types.find(message.type) ?? this.recorder.types.add(message.type)
    type.sent++
    const payload = { type, message, call: 0, cause: faultEntry ?? cause }
    // A socket discards late data itself.
    if (!end.instance.spec.definition.isReal)
      this.pendingNotices.set(getEndKey(end), { end, payload })
    this.deliver(end, payload)
  }

  /** Drops what a node has yet to receive from a connection that has already ended. */
  closeDisconnected(instance: NodeInstance, connection: Connection): void {
    const notice = this.pendingNotices.get(getEndKey({ instance, connection }))
    if (notice !== undefined) notice.end.isClosed = true
  }

  /** Called when a delivery reaches its node. */
  onDelivery({ end, payload }: ConnectionDelivery): void {
    if (!end.isTerminated) return
    const key = getEndKey(end)
    if (this.pendingNotices.get(key)?.payload === payload) this.pendingNotices.delete(key)
  }

  /** Stops an end from sending, and drops its undelivered segments. */
  private terminate(end: ConnectionEnd): void {
    end.isTerminated = true
    end.lossCount++
    end.inFlightCount = 0
    for (const { payload, hasArrived } of end.segments.splice(0))
      if (payload !== null && !hasArrived) this.recordLoss({ end: end.peer, payload })
    const { peer } = end
    if (peer.isAlive) return
    this.endsByConnection.delete(end.connection)
    if (!peer.isTerminated) this.terminate(peer)
  }

  /** Schedules the delivery of a message to an end's node. */
  deliver(end: ConnectionEnd, payload: SegmentPayload): void {
    const delivery: ConnectionDelivery = { end, payload }
    const { eventList } = this
    const { index } = end.instance
    eventList.add(
      eventList.now,
      entryKinds.connectionDelivery,
      index,
      end.peer.instance.index,
      0,
      payload.cause,
      delivery,
      payload.type.number,
    )
  }

  private schedule(delay: Micros, kind: TransportEvent['kind'], end: ConnectionEnd): void {
    const event: TransportEvent = { kind, end, lossCount: end.lossCount }
    this.eventList.schedule(this.eventList.now + delay, entryKinds.segment, -1, event)
  }

  /** Whether an end's connection is silent, or its outgoing link partitioned or clogged. */
  isCut({ instance, peer, silenceCount }: ConnectionEnd): boolean {
    const from = instance.index
    const to = peer.instance.index
    return silenceCount > 0 || this.network.isBlocked(from, to) || this.network.isClogged(from, to)
  }
}

function getEndKey({
  instance,
  connection,
}: Pick<ConnectionEnd, 'instance' | 'connection'>): string {
  return `${instance.id} ${connection}`
}
