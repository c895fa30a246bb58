import type { Micros } from '../simulator/kernel/time.ts'
import { type Disconnected, getPeer } from '../simulator/node/connection.ts'
import type { Connection, NodeId } from '../simulator/node/context.ts'
import type { Pin } from '../simulator/simulation/transport/pinned-network.ts'
import type { Step } from './step.ts'

/** The traffic towards one end of a connection. */
interface Stream {
  readonly from: NodeId
  readonly to: NodeId
  /** The connection that carries the stream. */
  readonly over: Connection
  readonly openedAt: Micros
  /** The send time of each segment, and the arrival times of those delivered so far. */
  readonly sendTimes: Micros[]
  readonly arrivalTimes: Micros[]
  failure: { readonly at: Micros; readonly reason: NonNullable<Pin['fails']> } | null
}

/**
 * Builds the pins (scripted deliveries and failures) that make a simulation's connections follow a
 * path found by the model checker.
 */
export class ConnectionPins {
  private readonly streams = new Map<string, Stream>()

  /**
   * One pin per segment, and one per stream for its failure. A pin without `arrivals` never takes
   * effect at the receiver.
   */
  get pins(): Pin[] {
    return [...this.streams.values()].flatMap(
      ({ openedAt, sendTimes, arrivalTimes, failure, ...endpoints }) => [
        ...sendTimes.map((at, index) => ({
          ...endpoints,
          // The segment's position in the stream, and its delay in µs.
          nth: index + 1,
          arrivals: index < arrivalTimes.length ? [arrivalTimes[index]! - at] : [],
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

  /** Records a segment sent on the connection `over`. */
  send(from: NodeId, to: NodeId, over: Connection, now: Micros): void {
    // Both directions are created together.
    this.getStream(from, over, now)
    this.getStream(to, over, now).sendTimes.push(now)
  }

  /** Records a step at one end of a connection. `isLost` means that the receiver was down. */
  add({ type, node, over, message, isLost }: Step, now: Micros): void {
    if (isLost) return
    const stream = this.getStream(node, over!, now)
    const { sendTimes, arrivalTimes } = stream
    if (type === 'accept' || type === 'deliver') {
      arrivalTimes.push(now)
      return
    }
    const reason = type === 'break' ? 'timed out' : (message as Disconnected).reason
    if (reason !== 'closed') stream.failure = { at: now, reason }
    // Segments superseded by a newer connection arrive before the close, and are discarded.
    else while (arrivalTimes.length < sendTimes.length) arrivalTimes.push(now)
  }

  private getStream(to: NodeId, over: Connection, now: Micros): Stream {
    const key = `${over} ${to}`
    if (!this.streams.has(key))
      this.streams.set(key, {
        from: getPeer(over, to),
        to,
        over,
        openedAt: now,
        sendTimes: [],
        arrivalTimes: [],
        failure: null,
      })
    return this.streams.get(key)!
  }
}
