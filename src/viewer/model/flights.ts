// Reconstructs each message's path from a recording. The recording lists sends with their scheduled
// arrival times, and separately the deliveries and losses in its event log, whose indices are
// called entries; this module matches the two per link. Sends left unmatched at the end of the run
// are still in flight.

import { getOrCreate } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { getDisconnectReason } from '../../simulator/node/connection.ts'
import type { Timeline } from './timeline.ts'

/**
 * The outcome for one copy of a message.
 * - `late`: held on a clogged link, then delivered.
 * - `flying`: still in flight when the run ended.
 */
export type DeliveryStatus = 'delivered' | 'late' | 'damaged' | 'lost' | 'flying'

/** One copy of a message, from sending to delivery or loss. */
export interface Flight {
  /** Index into the recording's sent messages; −1 if unknown. */
  readonly sent: number
  /** The node indices of the sender and the receiver. */
  readonly from: number
  readonly to: number
  readonly sentAt: Micros
  /** Arrival at the receiver. Delivery may be later, if the link is clogged or the node is busy. */
  readonly due: Micros
  /** Time of delivery or loss; the end of the run if still in flight. */
  readonly endedAt: Micros
  /** The entry that sent it; −1 when unknown. */
  readonly origin: number
  /** The entry that delivered or lost it; −1 if still in flight. */
  readonly end: number
  readonly status: DeliveryStatus
  /** Another copy of it exists. */
  readonly duplicated: boolean
  readonly message: { readonly type: string }
}

/** One copy of the `sent`th message: sent at time `at`, and scheduled to arrive at `arrival`. */
interface ExpectedArrival {
  readonly sent: number
  readonly at: Micros
  readonly arrival: Micros
  readonly message: unknown
  /** If corrupted, the delivered message may differ from the sent one. */
  readonly isDamaged: boolean
  isMatched: boolean
  duplicated: boolean
}

/** Every copy of every message, in the order of sending. */
export function reconstructFlights(timeline: Timeline): Flight[] {
  const expected = listExpectedArrivals(timeline)
  const held = new Set<unknown>()
  const flights: Flight[] = []
  for (let entry = 0; entry < timeline.length; entry++) {
    const kind = timeline.kind(entry)
    const from = timeline.entryPeers[entry]!
    const to = timeline.entryNodes[entry]!
    if (from < 0 || to < 0) continue
    const detail = timeline.detail(entry)
    if (kind === 'held') held.add(detail)
    if (kind !== 'deliver' && kind !== 'corrupted' && kind !== 'lost') continue
    const message = kind === 'lost' ? (detail as { message: unknown }).message : detail
    const reason = kind === 'lost' ? (detail as { reason: string }).reason : ''
    // A corrupted message already has a delivery entry before it is discarded.
    if (reason === 'corrupted' || reason === 'crashed before sending') continue
    // Connection timeouts and resets are generated locally, not sent.
    const closeReason = getDisconnectReason(message)
    if (closeReason === 'timed out' || closeReason === 'reset') continue
    const at = timeline.times[entry]!
    const match = matchArrival(
      expected.get(`${from}>${to}`) ?? [],
      message,
      at,
      reason === 'cut in flight',
    )
    // Sends over a connection have no entry.
    const origin = reason === 'cut in flight' && match !== null ? -1 : timeline.entryCauses[entry]!
    const isDamaged = kind === 'corrupted' || (match !== null && match.message !== message)
    const status: DeliveryStatus =
      kind === 'lost' ? 'lost' : isDamaged ? 'damaged' : held.has(detail) ? 'late' : 'delivered'
    flights.push({
      sent: match?.sent ?? -1,
      from,
      to,
      sentAt: match?.at ?? (origin >= 0 ? timeline.times[origin]! : at),
      due: match?.arrival ?? at,
      endedAt: at,
      origin,
      end: entry,
      status,
      duplicated: match?.duplicated ?? false,
      message: message as Flight['message'],
    })
  }
  for (const [link, arrivals] of expected)
    for (const { sent, at, message, isMatched, duplicated, arrival } of arrivals) {
      if (isMatched || arrival < timeline.end) continue
      const [from, to] = link.split('>').map(Number) as [number, number]

      flights.push({
        sent,
        from,
        to,
        sentAt: at,
        due: arrival,
        duplicated,
        message: message as Flight['message'],
        origin: -1,
        end: -1,
        status: 'flying',
        endedAt: timeline.end,
      })
    }
  return flights.sort((a, b) => a.sentAt - b.sentAt || a.sent - b.sent)
}

/** The scheduled arrival of each copy, by link, in send order. */
function listExpectedArrivals(timeline: Timeline): Map<string, ExpectedArrival[]> {
  const { sent, details } = timeline.recording
  const links = new Map<string, ExpectedArrival[]>()
  for (const [index, at] of sent.at.entries()) {
    const key = `${sent.from[index]}>${sent.to[index]}`
    const link = getOrCreate(links, key, () => [])
    const message = details[sent.detail[index]!]
    const arrivals = sent.arrivals[index]!
    const isDamaged = sent.damage[index] !== undefined
    const duplicated = arrivals.length > 1
    // A message dropped on sending ends at its send time.
    for (const delay of arrivals.length === 0 ? [0] : arrivals)
      link.push({
        sent: index,
        at,
        arrival: at + delay,
        message,
        isDamaged,
        isMatched: false,
        duplicated,
      })
  }
  return links
}

/**
 * Finds and marks the copy that an event delivers or loses: the one due now, otherwise the earliest
 * overdue one.
 */
function matchArrival(
  link: ExpectedArrival[],
  message: unknown,
  now: Micros,
  isCut: boolean,
): ExpectedArrival | null {
  let best: ExpectedArrival | null = null
  // Skip the matched prefix, and drop it once it is long.
  let first = 0
  while (first < link.length && link[first]!.isMatched) first++
  if (first > 64) link.splice(0, first)
  for (let index = first > 64 ? 0 : first; index < link.length; index++) {
    const candidate = link[index]!
    if (candidate.at > now) break
    if (candidate.isMatched || (candidate.arrival > now && !isCut)) continue
    const isSame = candidate.message === message
    if (!isSame && !candidate.isDamaged) continue
    if (isSame && candidate.arrival === now) {
      best = candidate
      break
    }
    if (best === null || (isSame && best.message !== message)) best = candidate
  }
  if (best !== null) best.isMatched = true
  return best
}
