import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import { retransmissionTimeout } from '../../network/connection-timeouts.ts'
import type { AnyMessage, Connection } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { MessageType } from './message-types.ts'
import type { PinnedStream } from './pinned-stream.ts'

/** A unit of transmission on a connection: handshake, message, close or keep-alive probe. */
export interface Segment {
  readonly kind: 'connect' | 'message' | 'close' | 'probe'
  /** The message, once it has left its sender. */
  payload: SegmentPayload | null
  /** Bytes still to pass through bandwidth-limited interfaces. */
  bytesLeft: number
  hasArrived: boolean
  /** How long after it the next segment arrives at the earliest, in µs. */
  gap?: Micros
}

export interface SegmentPayload {
  readonly type: MessageType
  readonly message: AnyMessage
  /** A request's id, its negation for the reply, or 0. */
  readonly call: number
  /** The index, in the recorded trace, of the event that sent it. */
  readonly cause: number
  /** When its sender passed it to the connection, in µs; absent if no node did. */
  readonly queuedAt?: Micros
}

/** One end of a connection. */
export class ConnectionEnd {
  readonly connection: Connection
  readonly instance: NodeInstance
  peer!: ConnectionEnd
  /** Orders the connections of a run by creation. */
  readonly sequence: number
  /** The message that its node receives on disconnect, before the reason is added. */
  readonly disconnectNotice: AnyMessage
  random: Random
  /**
   * Fixed arrival times that replace random ones; `null` unless the run's inputs prescribe them for
   * this connection.
   */
  pinned: PinnedStream | null = null
  /** The node incarnation that owns this end; −1 until the handshake arrives. */
  incarnation = -1
  /** Whether it has stopped sending and receiving. */
  isTerminated = false
  /** Whether its node has closed it, and so receives nothing more. */
  isClosed = false
  /** The index, in the recorded trace, of the event that closed it. */
  closeEntry = -1
  /** Whether its process was killed, so that only the kernel still sends and acknowledges. */
  isOrphaned = false
  /** The number of active faults that drop all segments of the connection. */
  silenceCount = 0
  /** Unacknowledged segments, oldest first. */
  readonly segments: Segment[] = []
  /** How many leading segments are in flight. */
  inFlightCount = 0
  /** The arrival time in µs of its latest segment, including `delay` faults; 0 before any. */
  latestArrival: Micros = 0
  /** When its latest wait for a retransmission, or for a delayed segment, ends, in µs. */
  heldUntil: Micros = 0
  /** Incremented when in-flight segments are lost, which invalidates their scheduled arrivals. */
  lossCount = 0
  /** The segment that is passing through bandwidth-limited interfaces. */
  inTransfer: Segment | null = null
  /** Whether sending is suspended for a retransmission timeout or the handshake. */
  isWaiting = false
  /** Since when an acknowledgement has been overdue, in µs; `null` if none is. */
  unackedSince: Micros | null = null
  /** The current retransmission timeout in µs. */
  retransmitDelay = retransmissionTimeout

  constructor(
    connection: Connection,
    instance: NodeInstance,
    sequence: number,
    disconnectNotice: AnyMessage,
    random: Random,
  ) {
    this.connection = connection
    this.instance = instance
    this.sequence = sequence
    this.disconnectNotice = disconnectNotice
    this.random = random
  }

  /**
   * Whether either end is a Node.js program (`isReal`). Such connections are independent of each
   * other, and can be refused.
   */
  get isSocket(): boolean {
    return (
      this.instance.spec.definition.isReal === true ||
      this.peer.instance.spec.definition.isReal === true
    )
  }

  /** Whether it still sends and acknowledges. */
  get isAlive(): boolean {
    return !this.isTerminated && (this.incarnation === this.instance.incarnation || this.isOrphaned)
  }

  /** Whether arriving messages are still delivered to its node. */
  get isReceiving(): boolean {
    return !this.isClosed && this.incarnation === this.instance.incarnation
  }
}
