import { UsageError } from '../kernel/errors.ts'
import type { AnyMessage, Connection, NodeId } from './context.ts'

/**
 * The last message of a connection that has ended, for the message types of nodes that have any. Its peer has `closed` it;
 * was running again after a crash, or had given it up, and knew nothing of it any more (`reset`); or did not answer
 * (`timed out`).
 */
export interface Disconnected {
  readonly type: 'disconnected'
  readonly reason: 'closed' | 'reset' | 'timed out'
}

/** What a node is told of the end of its connections, but for the reason. */
export const disconnected: AnyMessage = { type: 'disconnected' }

/** What contexts can do besides: have parts of the nodes at either side hear of a connection's end, by a message of theirs. */
export interface Connecting {
  connect(to: NodeId, ending?: AnyMessage, farEnding?: AnyMessage): Connection
}

/** What a node is told of an end: the reason stands in the innermost message, which is for whoever made the connection. */
export function endedBy(ending: AnyMessage, reason: Disconnected['reason']): AnyMessage {
  const { message } = ending as { readonly message?: AnyMessage }
  return message === undefined
    ? ({ ...ending, reason } as AnyMessage)
    : ({ ...ending, message: endedBy(message, reason) } as AnyMessage)
}

/** Why a connection has ended of whose end a message tells; `null` when it tells of none. */
export function reasonOfEnd(message: unknown): Disconnected['reason'] | null {
  const { type, reason, message: inner } = (message ?? {}) as Partial<Disconnected> & { message?: unknown }
  if (type === 'disconnected') return reason ?? null
  return inner === undefined || !String(type).endsWith('.disconnected') ? null : reasonOfEnd(inner)
}

/** The connection of that number, from 1, that a node has made to another. */
export function connectionName(from: NodeId, to: NodeId, number: number): Connection {
  return `${from}~${to}#${number}`
}

/** Who has made a connection to whom, and the how many-th it is. */
export function partsOfConnection(connection: Connection): { maker: NodeId; other: NodeId; number: number } {
  const name = String(connection)
  const tilde = name.indexOf('~')
  if (tilde < 0) return { maker: '', other: '', number: 0 }
  const hash = name.lastIndexOf('#')
  return {
    maker: name.slice(0, tilde),
    other: name.slice(tilde + 1, hash),
    number: Number(name.slice(hash + 1)),
  }
}

/** Whether a name is a connection's; none of a node's has a `~`. */
export function isConnection(name: unknown): name is Connection {
  return typeof name === 'string' && name.includes('~')
}

/** Who is at the other end. @throws UsageError when the node is at neither. */
export function peerOf(connection: Connection, self: NodeId): NodeId {
  const { maker, other } = partsOfConnection(connection)
  if (maker === self) return other
  if (other === self) return maker
  throw new UsageError(
    `Expected ${self} to use connections of its own, from ctx.connect(to) or ctx.connection, got ${JSON.stringify(connection)}.`,
  )
}
