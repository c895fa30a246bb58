// A pin scripts the delivery of the `nth` message on a link: `arrivals` has the delay of each copy
// in µs, and `damage` any corruption in transit.

import type { Recording } from '../../../explore/recording/recording.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Pin } from '../../../simulator/simulation/transport/pinned-network.ts'

/** Pins that reproduce the delivery of every message sent up to `until` (µs). */
export function pinMessagesUntil({ sent, nodes }: Recording, until: Micros): Pin[] {
  const counts = new Map<string, number>()
  const pins: Pin[] = []
  for (const [index, at] of sent.at.entries()) {
    if (at > until) break
    const [from, to] = [nodes[sent.from[index]!]!.id, nodes[sent.to[index]!]!.id]
    const nth = (counts.get(`${from}>${to}`) ?? 0) + 1
    counts.set(`${from}>${to}`, nth)
    const damage = sent.damage[index]
    pins.push({
      from,
      to,
      nth,
      arrivals: sent.arrivals[index]!,
      ...(damage !== undefined && { damage }),
    })
  }
  return pins
}

/** A pin that reproduces the delivery of the `index`th sent message. */
export function pinSentMessage({ sent, nodes }: Recording, index: number): Pin {
  const [from, to] = [sent.from[index]!, sent.to[index]!]
  let nth = 0
  for (let earlier = 0; earlier <= index; earlier++)
    if (sent.from[earlier] === from && sent.to[earlier] === to) nth++
  const damage = sent.damage[index]
  return {
    from: nodes[from]!.id,
    to: nodes[to]!.id,
    nth,
    arrivals: sent.arrivals[index]!,
    ...(damage !== undefined && { damage }),
  }
}
