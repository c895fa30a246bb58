import { type Disconnected, parseConnection } from '../../../simulator/node/connection.ts'
import type { AnyMessage, Connection, NodeId } from '../../../simulator/node/context.ts'

/**
 * The types of segment on a connection. The first three arrive in order. `crash` may overtake any
 * of them; `break` discards everything in flight.
 */
export type SegmentType = 'connect' | 'message' | 'close' | 'crash' | 'break'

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
 * Whether a pending segment can never be delivered, so that it need not distinguish states. `ends`
 * is the connection state of the receiver, `self`.
 */
export function isLost(
  pending: readonly Packet[],
  index: number,
  self: NodeId,
  ends?: Endpoints,
): boolean {
  const packet = pending[index]!
  const { over, brings } = packet
  if (over === undefined) return false
  const isPending = (type: SegmentType) =>
    pending.some((other) => other.over === over && other.brings === type)
  if (ends?.open[over] === undefined && (!isPending('connect') || isPending('break'))) return true
  if (isFailure(packet) && pending.indexOf(packet) < index) return true
  if (isPending('break')) return brings !== 'break'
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
