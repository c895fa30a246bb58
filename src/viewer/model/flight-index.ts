import type { Micros } from '../../simulator/kernel/time.ts'
import type { Flight } from './flights.ts'

/** The number of flights (copies of messages, from sending to delivery or loss) per block. */
const blockLength = 256

/**
 * Finds the messages in flight during a time range, skipping blocks of messages that ended earlier.
 */
export class FlightIndex {
  private readonly flights: readonly Flight[]
  /** The latest end time in each block, in µs. */
  private readonly ends: Float64Array

  /** @param flights in the order of sending */
  constructor(flights: readonly Flight[]) {
    this.flights = flights
    this.ends = new Float64Array(Math.ceil(flights.length / blockLength))
    for (const [index, { endedAt }] of flights.entries()) {
      const block = Math.floor(index / blockLength)
      this.ends[block] = Math.max(this.ends[block]!, endedAt)
    }
  }

  /** Messages sent by `to` that end at or after `from`, in send order. */
  between(from: Micros, to: Micros): Flight[] {
    const found: Flight[] = []
    for (const [block, end] of this.ends.entries()) {
      if (end < from) continue
      const first = block * blockLength
      if (this.flights[first]!.sentAt > to) break
      for (const flight of this.flights.slice(first, first + blockLength))
        if (flight.sentAt <= to && flight.endedAt >= from) found.push(flight)
    }
    return found
  }

  /** Messages in flight at `time`. */
  at(time: Micros): Flight[] {
    return this.between(time, time).filter(({ endedAt }) => endedAt > time)
  }
}
