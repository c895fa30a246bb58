// A pin scripts the delivery of the `nth` message on a link: `arrivals` has the delay of each copy
// in µs, and `damage` any corruption in transit.

import type { Recording } from '../../../explore/recording/recording.ts'
import { increment } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Pin } from '../../../simulator/simulation/transport/pinned-network.ts'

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
