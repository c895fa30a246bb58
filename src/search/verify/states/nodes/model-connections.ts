import { clone } from '../../../../simulator/data/clone.ts'
import {
  connectionName,
  type Disconnected,
  getPeer,
  parseConnection,
  withDisconnectReason,
} from '../../../../simulator/node/connection.ts'
import type { AnyMessage, Connection, NodeId } from '../../../../simulator/node/context.ts'
import type { Property } from '../../../../simulator/properties/property.ts'
import type { VerifyBounds } from '../../../../simulator/simulation/scenario/verify-bounds.ts'

/**
 * The types of segment on a connection. The first three arrive in order. `crash` may overtake any
 * of them; `break` discards everything in flight, except a backlog (see `isLost`).
 */
type SegmentType = 'connect' | 'message' | 'close' | 'crash' | 'break'

/** A message in transit. */
export interface Packet {
  readonly message: AnyMessage
  /** The id of a generator's request, negated in its reply; absent for other messages. */
  readonly call?: number
  /** The connection on which it travels, if any. */
  readonly over?: Connection
  /** On a connection, whether the packet opens it, carries a message or ends it. */
  readonly brings?: SegmentType
}

/** A node's connection state in the model checker, as plain data. */
export interface Endpoints {
  /** The open connections, each with the message to deliver when it ends. */
  open: Record<Connection, AnyMessage>
  /**
   * Per peer, the number of the latest connection made to it and accepted from it. Numbers survive
   * crashes.
   */
  made: Record<NodeId, number>
  accepted: Record<NodeId, number>
  /** Per peer, how many of this node's connections to it are older than one that the peer made. */
  older: Record<NodeId, number>
}

/**
 * Whether it matters that a paused node handles a message after the sender saw its connection
 * break, rather than before. The two steps commute, so properties of single states or steps cannot
 * tell.
 */
export function observesBacklogs(
  { breaks, clock, within }: VerifyBounds,
  properties: readonly Property[],
): boolean {
  const readsOrder = ({ type, rule }: Property) =>
    type === 'eventually' || (rule && rule.type !== 'state' && rule.type !== 'step')
  return Boolean(breaks && (clock || within || properties.some(readsOrder)))
}

/** Whether a segment reports that its connection has failed. */
export function isFailure({ brings }: Packet): boolean {
  return brings === 'crash' || brings === 'break'
}

/**
 * Returns the id of a segment's queue between two nodes, or 0 without a connection. Each connection
 * has 10 ids: per direction, one for data and four for failures.
 */
export function getQueueId(packet: Packet, sender: NodeId): number {
  const { over, brings, message } = packet
  if (over === undefined) return 0
  const { initiator, number } = parseConnection(over)
  const failure =
    (brings === 'crash' ? 1 : 3) + ((message as Disconnected).reason === 'reset' ? 0 : 1)
  return 10 * number + (initiator === sender ? 0 : 5) + (isFailure(packet) ? failure : 0)
}

/**
 * Returns a connection whose end timed out while its node was paused, and has reset the peer. The
 * notice is in the node's backlog, ahead of all later events. It is a `break` without the
 * alternative of a reset, which would directly precede it.
 */
export function findOverdue(pending: readonly Packet[]): Connection | undefined {
  return pending.find(
    ({ over, brings, message }, index) =>
      brings === 'break' &&
      (message as Disconnected).reason !== 'reset' &&
      !(pending[index - 1]?.over === over && pending[index - 1]!.brings === brings),
  )?.over
}

/**
 * Whether a pending segment can never be delivered, so that it need not distinguish states. `ends`
 * is the connection state of the receiver, `self`.
 * @param mayBePaused The receiver has taken no step since the peer saw the connection break, so the
 *   first message may be waiting in its backlog.
 */
export function isLost(
  pending: readonly Packet[],
  index: number,
  self: NodeId,
  { up, ends }: { readonly up: boolean; readonly ends?: Endpoints | undefined },
  mayBePaused: boolean,
): boolean {
  const packet = pending[index]!
  const { over, brings } = packet
  if (over === undefined) return false
  const isPending = (type: SegmentType) =>
    pending.some((other) => other.over === over && other.brings === type)
  if (ends?.open[over] === undefined) {
    if (!isPending('connect')) return true
    // An end cannot have reset its peer without having been accepted.
    if (isPending('break'))
      return (
        !(up && findOverdue(pending.filter((other) => other.over === over))) ||
        !(brings === 'connect' || brings === 'break')
      )
  }
  if (isFailure(packet) && pending.indexOf(packet) < index) return true
  const isInBacklog =
    mayBePaused &&
    brings === 'message' &&
    pending.findIndex((other) => other.over === over) === index
  if (isPending('break')) return brings !== 'break' && !isInBacklog
  if (brings !== 'message' || ends === undefined) return false
  return (isPending('close') || isPending('crash')) && isSuperseded(over, self, ends)
}

/** Whether a newer connection from the peer has replaced this one. */
function isSuperseded(
  connection: Connection,
  self: NodeId,
  { accepted, older }: Endpoints,
): boolean {
  const { initiator, acceptor, number } = parseConnection(connection)
  return initiator === self ? number <= (older[acceptor] ?? 0) : number < (accepted[initiator] ?? 0)
}

/** The name of the pseudo-timer, keyed by connection, that fires when an endpoint times out. */
export const breakTimer = 'break()'

/** A message that a node sends. */
export interface Outgoing extends Packet {
  readonly to: NodeId
}

/** The first segment on a connection. */
interface Connect {
  readonly type: 'connect'
  /** The message that the acceptor receives when the connection ends. */
  readonly ending: AnyMessage
  /** The number of the latest connection that the sender has accepted from this peer. */
  readonly accepted: number
}

/** A node's connections during one of its steps in the model checker. */
export class ModelConnections {
  /**
   * The connection state after the step so far. `made` and `accepted` hold each peer's latest
   * connection number; `older` holds, per peer, the highest number of our connections that one of
   * its own has superseded.
   */
  readonly ends: Endpoints
  private readonly self: NodeId
  private readonly sent: Outgoing[]

  /** @param sent receives the segments that the node sends */
  constructor(self: NodeId, before: Endpoints | undefined, sent: Outgoing[]) {
    this.self = self
    this.ends = clone(before ?? { open: {}, made: {}, accepted: {}, older: {} })
    this.sent = sent
  }

  connect(
    to: NodeId,
    disconnectMessage: AnyMessage,
    peerDisconnectMessage: AnyMessage,
  ): Connection {
    const { open, made, accepted } = this.ends
    made[to] = (made[to] ?? 0) + 1
    const connection = connectionName(this.self, to, made[to])
    open[connection] = disconnectMessage
    const connect: Connect = {
      type: 'connect',
      ending: peerDisconnectMessage,
      accepted: accepted[to] ?? 0,
    }
    this.sendSegment(connection, 'connect', connect)
    return connection
  }

  /** `call` is a request's id, its negation for the reply, or 0. */
  send(connection: Connection, message: AnyMessage, call: number): void {
    if (!this.isOpen(connection)) return
    this.sendSegment(connection, 'message', message)
    if (call !== 0) this.sent.push({ ...this.sent.pop()!, call })
  }

  close(connection: Connection): void {
    if (!this.isOpen(connection)) return
    delete this.ends.open[connection]
    this.sendSegment(connection, 'close', createDisconnected('closed'))
  }

  /** Accepts a peer's connection. No handler runs for this. */
  accept(connection: Connection, message: AnyMessage): void {
    const { open, accepted, older } = this.ends
    const { initiator, number } = parseConnection(connection)
    const connect = message as Connect
    open[connection] = connect.ending
    accepted[initiator] = Math.max(accepted[initiator] ?? 0, number)
    if (connect.accepted > (older[initiator] ?? 0)) older[initiator] = connect.accepted
  }

  /**
   * Ends a connection at this node, and returns the message for its handler.
   * @param hasPeerTimedOut See `findOverdue`.
   */
  end(connection: Connection, reason: Disconnected['reason'], hasPeerTimedOut = false): AnyMessage {
    const notification = withDisconnectReason(this.ends.open[connection]!, reason)
    delete this.ends.open[connection]
    if (hasPeerTimedOut) this.sendSegment(connection, 'break', createDisconnected('timed out'))
    else if (reason !== 'closed') this.fail(connection, 'break')
    return notification
  }

  /** Fails all connections, including closed ones, whose remaining data may never arrive. */
  crash(): void {
    const { self, ends } = this
    const failAll = (initiator: NodeId, acceptor: NodeId, count: number) => {
      for (let number = 1; number <= count; number++)
        this.fail(connectionName(initiator, acceptor, number), 'crash')
    }
    for (const [peer, count] of Object.entries(ends.made)) failAll(self, peer, count)
    for (const [peer, count] of Object.entries(ends.accepted)) failAll(peer, self, count)
    ends.open = {}
    ends.older = {}
  }

  /** Notifies the peer of a failure by both a reset and a timeout. The first to arrive wins. */
  fail(connection: Connection, cause: 'crash' | 'break'): void {
    for (const reason of ['reset', 'timed out'] as const)
      this.sendSegment(connection, cause, createDisconnected(reason))
  }

  /** @throws UsageError if this node is not an endpoint of the connection. */
  private isOpen(connection: Connection): boolean {
    getPeer(connection, this.self)
    return connection in this.ends.open
  }

  /** Sends a segment of type `brings` on the connection `over`. */
  private sendSegment(over: Connection, brings: SegmentType, message: AnyMessage): void {
    this.sent.push({ to: getPeer(over, this.self), message, over, brings })
  }
}

export function createDisconnected(reason: Disconnected['reason']): Disconnected {
  return { type: 'disconnected', reason }
}
