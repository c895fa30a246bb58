import { doubleCapacity } from '../../data/collections.ts'
import type { TraceEvent } from '../journal.ts'
import { describeEvent } from '../transcript.ts'
import { environmentLane, getLane } from './lane.ts'

/** The regular expression that ShiViz needs to parse these logs; it is ShiViz's default. */
const shivizParser = '(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})'

/**
 * Exports a trace as a ShiViz log (bestchai.bitbucket.io/shiviz): the parser expression, an empty
 * execution delimiter, then two lines per event with its vector clock (Mattern 1989). `events` must
 * start with the run's first event.
 */
export function* shivizLog(
  events: Iterable<TraceEvent>,
  nodes: readonly string[],
): Generator<string> {
  yield shivizParser
  yield ''
  // One ShiViz host per node, plus one for faults and network actions.
  const lanes = [environmentLane, ...nodes]
  const latest = lanes.map(() => new Int32Array(lanes.length))
  // The vector clocks of all events, concatenated, because a cause may be arbitrarily old.
  let clocks: Int32Array = new Int32Array(1024 * lanes.length)
  for (const event of events) {
    const { index, cause } = event
    const lane = lanes.indexOf(getLane(event))
    const clock = latest[lane]!
    const causeOffset = (cause ?? 0) * lanes.length
    for (let other = 0; cause !== null && other < lanes.length; other++)
      clock[other] = Math.max(clock[other]!, clocks[causeOffset + other]!)
    clock[lane]!++
    if ((index + 1) * lanes.length > clocks.length) clocks = doubleCapacity(clocks)
    clocks.set(clock, index * lanes.length)
    const ticks = lanes.flatMap((name, other) =>
      clock[other]! > 0 ? [`${JSON.stringify(name)}:${clock[other]}`] : [],
    )
    yield describeEvent(event).replace(/\s+/g, ' ')
    yield `${lanes[lane]} {${ticks.join(',')}}`
  }
}
