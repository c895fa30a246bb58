import { type Disconnected, partsOfConnection } from '../../node/connection.ts'
import type { AnyMessage, Connection, NodeId } from '../../node/context.ts'

/**
 * What one end of a connection brings to the other. The first three arrive in their order. That its node has crashed may be
 * found out before any of them, or after; with a `break`, all that was on its way is lost.
 */
export type Brings = 'connect' | 'message' | 'close' | 'crash' | 'break'

/** A message, which may go over a connection; then it has both of the other fields. */
export interface Carried {
  readonly message: AnyMessage
  readonly over?: Connection
  readonly brings?: Brings
}

/** What a node knows of its connections in a search: plain data. */
export interface Ends {
  /** Those that it hears, each with what it is told of its end. */
  open: Record<Connection, AnyMessage>
  /** By peer, the number of the latest that it has made, and that the peer has; names are not used again after a crash. */
  made: Record<NodeId, number>
  accepted: Record<NodeId, number>
  /** By peer, how many of those that it has made are older than one that the peer has. */
  older: Record<NodeId, number>
}

/** Whether it tells that a connection has failed. */
export function isFailure({ brings }: Carried): boolean {
  return brings === 'crash' || brings === 'break'
}

/** In which queue between its two nodes something waits, from 1; 0 for what goes over no connection. */
export function queueOf(carried: Carried, sender: NodeId): number {
  const { over, brings, message } = carried
  if (over === undefined) return 0
  const { maker, number } = partsOfConnection(over)
  const failure = (brings === 'crash' ? 1 : 3) + ((message as Disconnected).reason === 'reset' ? 0 : 1)
  return 10 * number + (maker === sender ? 0 : 5) + (isFailure(carried) ? failure : 0)
}

/** Whether a node will never hear one of the things that wait for it, which then makes no difference between states. */
export function isLost(waiting: readonly Carried[], index: number, self: NodeId, ends?: Ends): boolean {
  const carried = waiting[index]!
  const { over, brings } = carried
  if (over === undefined) return false
  const waits = (what: Brings) => waiting.some((other) => other.over === over && other.brings === what)
  if (ends?.open[over] === undefined && (!waits('connect') || waits('break'))) return true
  if (isFailure(carried) && waiting.indexOf(carried) < index) return true
  if (waits('break')) return brings !== 'break'
  if (brings !== 'message' || ends === undefined) return false
  return (waits('close') || waits('crash')) && isOutdated(over, self, ends)
}

/** Whether the peer has connected again since. */
function isOutdated(connection: Connection, self: NodeId, { accepted, older }: Ends): boolean {
  const { maker, other, number } = partsOfConnection(connection)
  return maker === self ? number <= (older[other] ?? 0) : number < (accepted[maker] ?? 0)
}
