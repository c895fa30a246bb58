import type { Micros } from '../kernel/time.ts'
import { type Disconnected, peerOf } from '../node/connection.ts'
import type { Connection, NodeId } from '../node/context.ts'
import type { Pin } from '../simulation/pinned-network.ts'
import type { Step } from './step.ts'

/** What goes to one end of a connection. */
interface Stream {
  readonly from: NodeId
  readonly to: NodeId
  readonly over: Connection
  readonly madeAt: Micros
  /** When each segment was sent, and when the first ones arrived. */
  readonly sent: Micros[]
  readonly arrived: Micros[]
  failure: { readonly at: Micros; readonly reason: NonNullable<Pin['fails']> } | null
}

/** The pins by which connections do in a run what they did in the steps of a path. */
export class ConnectionPins {
  private readonly streams = new Map<string, Stream>()

  get all(): Pin[] {
    return [...this.streams.values()].flatMap(({ madeAt, sent, arrived, failure, ...way }) => [
      ...sent.map((at, index) => ({
        ...way,
        nth: index + 1,
        arrivals: index < arrived.length ? [arrived[index]! - at] : [],
      })),
      {
        ...way,
        nth: 1,
        fails: failure?.reason ?? 'timed out',
        arrivals: failure ? [failure.at - madeAt] : [],
      },
    ])
  }

  send(from: NodeId, to: NodeId, over: Connection, now: Micros): void {
    // Both ends are made at once.
    this.streamTo(from, over, now)
    this.streamTo(to, over, now).sent.push(now)
  }

  /** Something happens at an end. */
  add({ type, node, over, message, isLost }: Step, now: Micros): void {
    if (isLost) return
    const stream = this.streamTo(node, over!, now)
    const { sent, arrived } = stream
    if (type === 'accept' || type === 'deliver') {
      arrived.push(now)
      return
    }
    const reason = type === 'break' ? 'timed out' : (message as Disconnected).reason
    if (reason !== 'closed') stream.failure = { at: now, reason }
    // What a newer connection has outdated arrives before the end of this one, and is not heard.
    else while (arrived.length < sent.length) arrived.push(now)
  }

  private streamTo(to: NodeId, over: Connection, now: Micros): Stream {
    const key = `${over} ${to}`
    if (!this.streams.has(key))
      this.streams.set(key, {
        from: peerOf(over, to),
        to,
        over,
        madeAt: now,
        sent: [],
        arrived: [],
        failure: null,
      })
    return this.streams.get(key)!
  }
}
