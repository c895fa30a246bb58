import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Flight } from './flights.ts'

/** The number of flights (copies of messages, from sending to delivery or loss) per block. */
const blockLength = 256

export interface FlightIndex {
  /** Messages sent by `to` that end at or after `from`, in send order. */
  readonly between: (from: Micros, to: Micros) => Flight[]
  /** Messages in flight at `time`. */
  readonly at: (time: Micros) => Flight[]
}

/**
 * Finds the messages in flight during a time range, skipping blocks of messages that ended earlier.
 */
export function createFlightIndex(
  /** In the order of sending. */
  flights: readonly Flight[],
): FlightIndex {
  /** The latest end time in each block, in µs. */
  const ends = new Float64Array(Math.ceil(flights.length / blockLength))
  for (const [index, { endedAt }] of flights.entries()) {
    const block = Math.floor(index / blockLength)
    ends[block] = Math.max(ends[block]!, endedAt)
  }

  function between(from: Micros, to: Micros): Flight[] {
    const found: Flight[] = []
    for (const [block, end] of ends.entries()) {
      if (end < from) continue
      const first = block * blockLength
      if (flights[first]!.sentAt > to) break
      for (const flight of flights.slice(first, first + blockLength))
        if (flight.sentAt <= to && flight.endedAt >= from) found.push(flight)
    }
    return found
  }

  function at(time: Micros): Flight[] {
    return between(time, time).filter(({ endedAt }) => endedAt > time)
  }

  return { between, at }
}
