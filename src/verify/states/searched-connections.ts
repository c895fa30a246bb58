import { clone } from '../../data/clone.ts'
import {
  connectionName,
  type Disconnected,
  endedBy,
  partsOfConnection,
  peerOf,
} from '../../node/connection.ts'
import type { AnyMessage, Connection, NodeId } from '../../node/context.ts'
import type { Brings, Carried, Ends } from './segments.ts'

/** Under which timer's name, with the connection as its key, a search has it that an end gives up. */
export const breakTimer = 'break()'

/** A message that a node sends. */
export interface Outgoing extends Carried {
  readonly to: NodeId
}

/** The first that goes over a connection. */
interface Connect {
  readonly type: 'connect'
  /** What its receiver is told of its end. */
  readonly ending: AnyMessage
  /** The latest connection that its sender has accepted from that. */
  readonly accepted: number
}

/** A node's connections during one of its steps. */
export class SearchedConnections {
  readonly ends: Ends
  private readonly self: NodeId
  private readonly sent: Outgoing[]

  /** @param sent to which it adds what the node sends over them */
  constructor(self: NodeId, before: Ends | undefined, sent: Outgoing[]) {
    this.self = self
    this.ends = clone(before ?? { open: {}, made: {}, accepted: {}, older: {} })
    this.sent = sent
  }

  connect(to: NodeId, ending: AnyMessage, farEnding: AnyMessage): Connection {
    const { open, made, accepted } = this.ends
    made[to] = (made[to] ?? 0) + 1
    const connection = connectionName(this.self, to, made[to])
    open[connection] = ending
    const connect: Connect = { type: 'connect', ending: farEnding, accepted: accepted[to] ?? 0 }
    this.bring(connection, 'connect', connect)
    return connection
  }

  send(connection: Connection, message: AnyMessage): void {
    if (this.isOpen(connection)) this.bring(connection, 'message', message)
  }

  close(connection: Connection): void {
    if (!this.isOpen(connection)) return
    delete this.ends.open[connection]
    this.bring(connection, 'close', endedFor('closed'))
  }

  /** Another node connects, which no handler hears of. */
  accept(connection: Connection, message: AnyMessage): void {
    const { open, accepted, older } = this.ends
    const { maker, number } = partsOfConnection(connection)
    const connect = message as Connect
    open[connection] = connect.ending
    accepted[maker] = Math.max(accepted[maker] ?? 0, number)
    if (connect.accepted > (older[maker] ?? 0)) older[maker] = connect.accepted
  }

  /** A connection is over for the node; what that is told. */
  end(connection: Connection, reason: Disconnected['reason']): AnyMessage {
    const told = endedBy(this.ends.open[connection]!, reason)
    delete this.ends.open[connection]
    if (reason !== 'closed') this.fail(connection, 'break')
    return told
  }

  /** Of those that it has closed, too, the rest may never arrive. */
  crash(): void {
    const { self, ends } = this
    const failAll = (maker: NodeId, other: NodeId, count: number) => {
      for (let number = 1; number <= count; number++) this.fail(connectionName(maker, other, number), 'crash')
    }
    for (const [peer, count] of Object.entries(ends.made)) failAll(self, peer, count)
    for (const [peer, count] of Object.entries(ends.accepted)) failAll(peer, self, count)
    ends.open = {}
    ends.older = {}
  }

  /** The other end finds out in one of two ways: whichever comes first. */
  fail(connection: Connection, how: 'crash' | 'break'): void {
    for (const reason of ['reset', 'timed out'] as const) this.bring(connection, how, endedFor(reason))
  }

  /** @throws UsageError when it is a connection of others. */
  private isOpen(connection: Connection): boolean {
    peerOf(connection, this.self)
    return connection in this.ends.open
  }

  private bring(over: Connection, brings: Brings, message: AnyMessage): void {
    this.sent.push({ to: peerOf(over, this.self), message, over, brings })
  }
}

function endedFor(reason: Disconnected['reason']): Disconnected {
  return { type: 'disconnected', reason }
}
