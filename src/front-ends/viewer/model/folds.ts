import { countBy } from '../../../simulator/data/collections.ts'
import { getEpoch } from '../../../simulator/trace/epochs.ts'
import type { Axis } from './axis.ts'
import type { Flight } from './flights.ts'
import type { Timeline } from './timeline.ts'

/** Consecutive similar messages from one node, collapsed into a single box in the diagram. */
export type Fold = ReturnType<typeof createFold>

/** All folds of a run at one zoom level. */
export interface Folding {
  readonly folds: Fold[]
  readonly isFolded: (flight: Flight) => boolean
  /**
   * Per event of the run: 1 if it only sends or receives folded messages, 2 if it is also the first
   * of its fold.
   */
  readonly entries: Uint8Array
}

/** Messages of one type that a node sends at the same instant. */
interface Burst {
  /** In axis units. */
  readonly at: number
  /** The message type and epoch (term, ballot or view). */
  readonly key: string
  readonly epoch: string
  /** The most recent epoch in any of the sender's messages. */
  readonly lastEpoch: string
  readonly flights: Flight[]
  isLost: boolean
}

/** Each rule folds at least `rounds` related, consecutive bursts at most `gap` pixels apart. */
const rules = [
  // Bursts of any type that are too close to tell apart. Short sequences stay unfolded.
  { gap: 7, rounds: 10, areRelated: isSameEpoch },
  { gap: 3, rounds: 4, areRelated: isSameEpoch },
  // Bursts of one type.
  { gap: 76, rounds: 6, areRelated: isRepetition },
]

/** Folds repeated or crowded messages. `scale` is in pixels per axis unit. */
export function foldFlights(
  timeline: Timeline,
  axis: Axis,
  flights: readonly Flight[],
  scale: number,
): Folding {
  const folds: Fold[] = []
  let remaining = groupIntoBursts(timeline, axis, flights)
  for (const { gap, rounds, areRelated } of rules)
    remaining = remaining.flatMap((bursts) => {
      const betweenFolds: Burst[][] = [[]]
      for (const chain of splitIntoChains(bursts, gap / scale, areRelated))
        if (chain.length < rounds) betweenFolds.at(-1)!.push(...chain)
        else {
          folds.push(createFold(chain))
          betweenFolds.push([])
        }
      return betweenFolds
    })
  // `origin` and `end` index the events that sent and ended a message; -1 if there is none.
  const folded = new Set(folds.flatMap(({ flights }) => flights))
  const entries = new Uint8Array(timeline.length)
  for (const { origin, end } of folded) {
    if (origin >= 0) entries[origin] = 1
    if (end >= 0) entries[end] = 1
  }
  for (const flight of flights) {
    if (folded.has(flight)) continue
    if (flight.origin >= 0) entries[flight.origin] = 0
    if (flight.end >= 0) entries[flight.end] = 0
  }
  for (const { flights } of folds) {
    const first = flights.find(({ origin }) => entries[origin] === 1)
    if (first) entries[first.origin] = 2
  }
  return {
    folds,
    isFolded: (flight: Flight) => folded.has(flight),
    entries,
  }
}

/** Bursts by sender, in send order. */
function groupIntoBursts(timeline: Timeline, axis: Axis, flights: readonly Flight[]): Burst[][] {
  const senders: Burst[][] = timeline.recording.nodes.map(() => [])
  for (const flight of flights) {
    const { origin, sentAt, from, message, status } = flight
    const isOrigin = origin >= 0 && timeline.times[origin] === sentAt
    const at = isOrigin ? axis.entryPosition(origin) : axis.timePosition(sentAt)
    const last = senders[from]!.at(-1)
    const epoch = getEpoch(message)
    const key = `${message.type} ${epoch}`
    const isLost = status === 'lost'
    const lastEpoch = epoch === '' ? (last?.lastEpoch ?? '') : epoch
    if (last?.at === at && last.key === key) {
      last.flights.push(flight)
      last.isLost &&= isLost
    } else senders[from]!.push({ at, key, epoch, lastEpoch, flights: [flight], isLost })
  }
  return senders
}

/** Splits bursts into chains of related neighbours that are at most `gap` apart. */
function splitIntoChains(bursts: readonly Burst[], gap: number, areRelated: typeof isSameEpoch) {
  const chains: Burst[][] = []
  for (const [index, burst] of bursts.entries()) {
    const last = bursts[index - 1]
    if (last && burst.at - last.at <= gap && areRelated(last, burst)) chains.at(-1)!.push(burst)
    else chains.push([burst])
  }
  return chains
}

function isSameEpoch(a: Burst, b: Burst): boolean {
  return a.lastEpoch === b.lastEpoch || a.lastEpoch === ''
}

/** The point at which all messages start being lost is significant, so it ends a fold. */
function isRepetition(a: Burst, b: Burst): boolean {
  return a.key === b.key && a.isLost === b.isLost
}

function createFold(bursts: readonly Burst[]) {
  const flights = bursts.flatMap((burst) => burst.flights)
  const types = countBy(flights, ({ message }) => message.type)
  const start = bursts[0]!.at
  const end = bursts.at(-1)!.at
  return {
    /** The sender's node index. */
    from: flights[0]!.from,
    /** The recipients, in node order. */
    to: [...new Set(flights.map(({ to }) => to))].sort((a, b) => a - b),
    /** Message counts by type, most frequent first. */
    types: [...types].sort(([, a], [, b]) => b - a),
    /** The message that determines the colour. */
    typical: (bursts.find(({ epoch }) => epoch !== '') ?? bursts[0]!).flights[0]!,
    /** The number of lost messages. */
    lost: flights.filter(({ status }) => status === 'lost').length,
    /** The messages, one per copy. */
    flights,
    /** Send positions of the first and last message, in axis units. */
    start,
    end,
    /** Mean distance between bursts, in axis units. */
    gap: (end - start) / (bursts.length - 1),
  }
}
