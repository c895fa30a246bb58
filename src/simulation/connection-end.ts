import type { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import { retransmissionTimeout } from '../network/connection-timeouts.ts'
import type { AnyMessage, Connection } from '../node/context.ts'
import type { Host } from '../node/host.ts'
import type { MessageType } from './message-types.ts'
import type { PinnedStream } from './pinned-stream.ts'

/** What one end brings to the other: that it connects, a message, that it closes, or the question whether anybody is there. */
export interface Segment {
  readonly brings: 'connect' | 'message' | 'close' | 'probe'
  /** What it carries, once that has left its sender. */
  load: Load | null
  /** How many bytes of it are still to go through network cards, where these hold up anything. */
  left: number
  hasArrived: boolean
}

export interface Load {
  readonly type: MessageType
  readonly message: AnyMessage
  readonly call: number
  /** The journal's entry of the event that sent it. */
  readonly cause: number
}

/** One end of a connection. */
export class ConnectionEnd {
  readonly connection: Connection
  readonly host: Host
  peer!: ConnectionEnd
  /** Counts the connections of a run. */
  readonly order: number
  /** What its node is told when it is over, but for the reason. */
  readonly ending: AnyMessage
  random: Random
  /** `null` unless the plan has pins for the connection. */
  pinned: PinnedStream | null = null
  /** The life of its node that it belongs to; −1 until that node has heard of it. */
  life = -1
  /** It neither sends nor takes anything any more. */
  isOver = false
  /** Its node has closed it, and hears nothing more over it. */
  isClosed = false
  /** The journal's entry of the event in which it did. */
  closing = -1
  /** What is to arrive, in order, and is not known to have. */
  readonly segments: Segment[] = []
  /** How many of them, the first ones, are on their way. */
  underWay = 0
  /** Counts how often what was on its way was lost. */
  losses = 0
  /** What is going through network cards. */
  sending: Segment | null = null
  /** Sends nothing until some time has passed. */
  isWaiting = false
  /** Since when it has had no acknowledgement that it waits for, µs; `null` when it lacks none. */
  unanswered: Micros | null = null
  /** How long it waits before it sends again, µs. */
  patience = retransmissionTimeout

  constructor(connection: Connection, host: Host, order: number, ending: AnyMessage, random: Random) {
    this.connection = connection
    this.host = host
    this.order = order
    this.ending = ending
    this.random = random
  }

  /** Whether a real program is at either end: such connections know nothing of each other, and can be refused. */
  get isSocket(): boolean {
    return this.host.spec.definition.isReal === true || this.peer.host.spec.definition.isReal === true
  }

  /** Whether it still sends and acknowledges. */
  get lives(): boolean {
    return !this.isOver && this.life === this.host.incarnation
  }

  /** Whether its node is still to be told what has arrived. */
  get isHeard(): boolean {
    return !this.isClosed && this.life === this.host.incarnation
  }
}
