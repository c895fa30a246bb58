import { clone } from '../../../simulator/data/clone.ts'
import {
  connectionName,
  type Disconnected,
  getPeer,
  parseConnection,
  withDisconnectReason,
} from '../../../simulator/node/connection.ts'
import type { AnyMessage, Connection, NodeId } from '../../../simulator/node/context.ts'
import type { Endpoints, Packet, SegmentType } from './segments.ts'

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

  /** Ends a connection at this node, and returns the message for its handler. */
  end(connection: Connection, reason: Disconnected['reason']): AnyMessage {
    const notification = withDisconnectReason(this.ends.open[connection]!, reason)
    delete this.ends.open[connection]
    if (reason !== 'closed') this.fail(connection, 'break')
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

function createDisconnected(reason: Disconnected['reason']): Disconnected {
  return { type: 'disconnected', reason }
}
