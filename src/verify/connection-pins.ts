import type { Micros } from '../kernel/time.ts'
import { type Disconnected, getPeer } from '../node/connection.ts'
import type { Connection, NodeId } from '../node/context.ts'
import type { Pin } from '../simulation/transport/pinned-network.ts'
import type { Step } from './step.ts'

/** The traffic towards one end of a connection. */
interface Stream {
  readonly from: NodeId
  readonly to: NodeId
  /** The connection that carries the stream. */
  readonly over: Connection
  readonly openedAt: Micros
  /** The send time of each segment, and the arrival times of those delivered so far. */
  readonly sent: Micros[]
  readonly arrived: Micros[]
  failure: { readonly at: Micros; readonly reason: NonNullable<Pin['fails']> } | null
}

/**
 * Builds the pins (scripted deliveries and failures) that make a simulation's connections follow a
 * path.
 */
export class ConnectionPins {
  private readonly streams = new Map<string, Stream>()

  get pins(): Pin[] {
    return [...this.streams.values()].flatMap(
      ({ openedAt, sent, arrived, failure, ...endpoints }) => [
        ...sent.map((at, index) => ({
          ...endpoints,
          nth: index + 1,
          arrivals: index < arrived.length ? [arrived[index]! - at] : [],
        })),
        {
          ...endpoints,
          nth: 1,
          fails: failure?.reason ?? 'timed out',
          arrivals: failure ? [failure.at - openedAt] : [],
        },
      ],
    )
  }

  send(from: NodeId, to: NodeId, over: Connection, now: Micros): void {
    // Both directions are created together.
    this.getStream(from, over, now)
    this.getStream(to, over, now).sent.push(now)
  }

  /** Records a step at one end of a connection. */
  add({ type, node, over, message, isLost }: Step, now: Micros): void {
    if (isLost) return
    const stream = this.getStream(node, over!, now)
    const { sent, arrived } = stream
    if (type === 'accept' || type === 'deliver') {
      arrived.push(now)
      return
    }
    const reason = type === 'break' ? 'timed out' : (message as Disconnected).reason
    if (reason !== 'closed') stream.failure = { at: now, reason }
    // Segments superseded by a newer connection arrive before the close, and are discarded.
    else while (arrived.length < sent.length) arrived.push(now)
  }

  private getStream(to: NodeId, over: Connection, now: Micros): Stream {
    const key = `${over} ${to}`
    if (!this.streams.has(key))
      this.streams.set(key, {
        from: getPeer(over, to),
        to,
        over,
        openedAt: now,
        sent: [],
        arrived: [],
        failure: null,
      })
    return this.streams.get(key)!
  }
}
