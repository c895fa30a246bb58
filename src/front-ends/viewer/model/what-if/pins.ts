// A pin scripts the delivery of the `nth` message on a link: `arrivals` has the delay of each copy
// in µs, and `damage` any corruption in transit.

import type { Recording } from '../../../../failures/recording/recording.ts'
import { increment } from '../../../../simulator/data/collections.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { Pin } from '../../../../simulator/simulation/transport/pinned-network.ts'

/** Pins that reproduce the delivery of every message sent up to `until` (µs). */
export function pinMessagesUntil(recording: Recording, until: Micros): Pin[] {
  const { sent } = recording
  const counts = new Map<string, number>()
  const pins: Pin[] = []
  for (const [index, at] of sent.at.entries()) {
    if (at > until) break
    const link = `${sent.from[index]}>${sent.to[index]}`
    pins.push(createPin(recording, index, increment(counts, link)))
  }
  return pins
}

/** A pin that reproduces the delivery of the `index`th sent message. */
export function pinSentMessage(recording: Recording, index: number): Pin {
  const { sent } = recording
  const from = sent.from[index]!
  const to = sent.to[index]!
  let nth = 0
  for (let earlier = 0; earlier <= index; earlier++)
    if (sent.from[earlier] === from && sent.to[earlier] === to) nth++
  return createPin(recording, index, nth)
}

/** The message that a pin names, with the delays of its copies; `undefined` if it is not sent. */
export function findPinnedMessage(
  { sent, nodes, details }: Recording,
  { from, to, nth, over }: Pin,
): { readonly message: { readonly type: string }; readonly arrivals: Pin['arrivals'] } | undefined {
  // A recording does not list what is sent over a connection.
  if (over !== undefined) return undefined
  let count = 0
  const index = sent.from.findIndex(
    (sender, position) =>
      nodes[sender]!.id === from && nodes[sent.to[position]!]!.id === to && ++count === nth,
  )
  if (index < 0) return undefined
  return {
    message: details[sent.detail[index]!] as { type: string },
    arrivals: sent.arrivals[index]!,
  }
}

function createPin({ sent, nodes }: Recording, index: number, nth: number): Pin {
  const damage = sent.damage[index]
  return {
    from: nodes[sent.from[index]!]!.id,
    to: nodes[sent.to[index]!]!.id,
    nth,
    arrivals: sent.arrivals[index]!,
    ...(damage !== undefined && { damage }),
  }
}
