// Reconstructs each message's path from a recording. The recording lists sends with their scheduled
// arrival times, and separately the deliveries and losses in its event log, whose indices are
// called entries; this module matches the two per link. Sends left unmatched at the end of the run
// are still in flight.

import { appendTo } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { getDisconnectReason } from '../../../simulator/node/connection.ts'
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

/** One copy of a sent message, which no event may have delivered or lost yet. */
interface ExpectedArrival {
  /** Its flight if no event does. */
  readonly flight: Flight
  /** If corrupted, the delivered message may differ from the sent one. */
  readonly isDamaged: boolean
  isMatched: boolean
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
      // A loss has its message inside its detail, so a recording that was read from a file has a copy.
      (sent) => sent === message || (kind === 'lost' && equal(sent, message)),
      at,
      reason === 'cut in flight',
    )?.flight
    // Sends over a connection have no entry.
    const origin = reason === 'cut in flight' && match ? -1 : timeline.entryCauses[entry]!
    const isDamaged = kind === 'corrupted' || (match && match.message !== message)
    const status: DeliveryStatus =
      kind === 'lost' ? 'lost' : isDamaged ? 'damaged' : held.has(detail) ? 'late' : 'delivered'
    flights.push({
      sent: match?.sent ?? -1,
      from,
      to,
      sentAt: match?.sentAt ?? (origin >= 0 ? timeline.times[origin]! : at),
      due: match?.due ?? at,
      endedAt: at,
      origin,
      end: entry,
      status,
      duplicated: match?.duplicated ?? false,
      message: message as Flight['message'],
    })
  }
  for (const { flight, isMatched } of [...expected.values()].flat())
    if (!isMatched && flight.due >= timeline.end) flights.push(flight)
  return flights.sort((a, b) => a.sentAt - b.sentAt || a.sent - b.sent)
}

/** The scheduled arrival of each copy, by link, in send order. */
function listExpectedArrivals({ recording: { sent, details }, end }: Timeline) {
  const links = new Map<string, ExpectedArrival[]>()
  for (const [index, sentAt] of sent.at.entries()) {
    const from = sent.from[index]!
    const to = sent.to[index]!
    const arrivals = sent.arrivals[index]!
    // A message dropped on sending ends at its send time.
    for (const delay of arrivals.length === 0 ? [0] : arrivals)
      appendTo(links, `${from}>${to}`, {
        flight: {
          sent: index,
          from,
          to,
          sentAt,
          due: sentAt + delay,
          endedAt: end,
          origin: -1,
          end: -1,
          status: 'flying',
          duplicated: arrivals.length > 1,
          message: details[sent.detail[index]!] as Flight['message'],
        },
        isDamaged: sent.damage[index] !== undefined,
        isMatched: false,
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
  isSameMessage: (sent: unknown) => boolean,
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
    const { sentAt, due } = candidate.flight
    if (sentAt > now) break
    if (candidate.isMatched || (due > now && !isCut)) continue
    const isSame = isSameMessage(candidate.flight.message)
    if (!isSame && !candidate.isDamaged) continue
    if (isSame && due === now) {
      best = candidate
      break
    }
    if (best === null || (isSame && !isSameMessage(best.flight.message))) best = candidate
  }
  if (best !== null) best.isMatched = true
  return best
}
