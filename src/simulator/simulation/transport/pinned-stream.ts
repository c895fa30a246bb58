import type { Micros } from '../../kernel/time.ts'
import type { Pin } from './pinned-network.ts'

/**
 * The arrival times of one direction of a connection that has pins: delays and failures that the
 * run's inputs fix in place of random ones. A pin gives the delay (`arrivals[0]`, in µs) of the
 * `nth` segment or, with `fails`, the reason for a failure.
 */
export class PinnedStream {
  /** When and how this end detects a failure. If absent, normal detection applies. */
  readonly failure: Pin | undefined
  private readonly pins: readonly Pin[]
  private readonly latency: Micros
  private count = 0
  private latestArrival = 0

  /** `self` is this end's node id, and `latency` the delay in µs of segments without a pin. */
  constructor(pins: readonly Pin[], self: string, latency: Micros) {
    this.failure = pins.find(({ to, fails }) => to === self && fails !== undefined)
    this.pins = pins.filter(({ from, fails }) => from === self && fails === undefined)
    this.latency = latency
  }

  /**
   * Returns the next segment's arrival time in µs, or `Infinity` if it never arrives. Segments stay
   * in order, and keep-alive probes are not counted.
   */
  nextArrival(now: Micros, isProbe: boolean): Micros {
    const nth = isProbe ? 0 : ++this.count
    const [after = Infinity] = this.pins.find((pin) => pin.nth === nth)?.arrivals ?? [this.latency]
    this.latestArrival = Math.max(this.latestArrival, now + after)
    return this.latestArrival
  }
}
