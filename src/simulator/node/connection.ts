import { UsageError } from '../kernel/errors.ts'
import type { AnyMessage, Connection, NodeId } from './context.ts'

/**
 * The last message on a connection. Include it in the message type of nodes that use connections.
 * - `closed`: the peer closed it.
 * - `reset`: the peer no longer knows it, after a restart or a timeout.
 * - `timed out`: the peer did not respond.
 */
export interface Disconnected {
  readonly type: 'disconnected'
  readonly reason: 'closed' | 'reset' | 'timed out'
}

/** The default disconnect notice, before the reason is added. */
export const disconnected: AnyMessage = { type: 'disconnected' }

/**
 * An internal overload of `connect` that takes the messages (notices) delivered to this node and to
 * the peer when the connection ends. Protocols nested in a node wrap them in an envelope, so that
 * they are routed back to the protocol.
 */
export interface RoutedConnect {
  connect(to: NodeId, localNotice?: AnyMessage, remoteNotice?: AnyMessage): Connection
}

/**
 * Adds the reason to a disconnect notice, which may be wrapped in envelopes `{ type, message }`.
 */
export function withDisconnectReason(
  localNotice: AnyMessage,
  reason: Disconnected['reason'],
): AnyMessage {
  const { message } = localNotice as { readonly message?: AnyMessage }
  return message === undefined
    ? ({ ...localNotice, reason } as AnyMessage)
    : ({ ...localNotice, message: withDisconnectReason(message, reason) } as AnyMessage)
}

/** Returns the reason of a possibly nested disconnect notice; `null` for any other message. */
export function getDisconnectReason(message: unknown): Disconnected['reason'] | null {
  const {
    type,
    reason,
    message: inner,
  } = (message ?? {}) as Partial<Disconnected> & { message?: unknown }
  if (type === 'disconnected') return reason ?? null
  return inner === undefined || !String(type).endsWith('.disconnected')
    ? null
    : getDisconnectReason(inner)
}

/** Returns the name of the nth (1-based) connection from one node to another. */
export function connectionName(from: NodeId, to: NodeId, number: number): Connection {
  return `${from}~${to}#${number}`
}

export function parseConnection(connection: Connection): {
  initiator: NodeId
  acceptor: NodeId
  number: number
} {
  const name = String(connection)
  const tilde = name.indexOf('~')
  if (tilde < 0) return { initiator: '', acceptor: '', number: 0 }
  const hash = name.lastIndexOf('#')
  return {
    initiator: name.slice(0, tilde),
    acceptor: name.slice(tilde + 1, hash),
    number: Number(name.slice(hash + 1)),
  }
}

/** Whether a name denotes a connection. Node ids never contain `~`. */
export function isConnection(name: unknown): name is Connection {
  return typeof name === 'string' && name.includes('~')
}

/**
 * Returns the node at the other end.
 * @throws UsageError if `self` is not an endpoint.
 */
export function getPeer(connection: Connection, self: NodeId): NodeId {
  const { initiator, acceptor } = parseConnection(connection)
  if (initiator === self) return acceptor
  if (acceptor === self) return initiator
  throw new UsageError(
    `Expected ${self} to use connections of its own, from ctx.connect(to) or ctx.connection, got ${JSON.stringify(connection)}.`,
  )
}

/**
 * Whether a message is passing through limited bandwidth on a connection, in either direction. A
 * real socket's read timeout restarts whenever bytes arrive, but a simulated message arrives whole.
 * A node that models such a timeout can restart it while this returns true.
 */
export function isTransferring(ctx: object, connection: Connection): boolean {
  // The model checker has no bandwidth, and its context lacks the method.
  const { isTransferring } = ctx as { isTransferring?(connection: Connection): boolean }
  return isTransferring?.call(ctx, connection) ?? false
}
