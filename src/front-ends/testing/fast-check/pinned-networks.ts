import * as fc from 'fast-check'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Pin, PinnedNetwork } from '../../../simulator/simulation/transport/pinned-network.ts'
import { scaledDurations, scaledIntegers } from './scaled-integers.ts'

/**
 * Limits for `pinnedNetworks`. A pinned message has a fixed outcome: dropped, delayed or
 * duplicated.
 */
export interface PinnedNetworkConstraints {
  /**
   * The maximum latency of messages that are not pinned, in µs.
   * @defaultValue 20 ms
   */
  readonly latencyMax?: Micros
  /**
   * The maximum delay of a pinned message, in µs.
   * @defaultValue 1 s
   */
  readonly delayMax?: Micros
  /**
   * Only this many of the first messages on a link can be pinned.
   * @defaultValue 100
   */
  readonly messages?: number
  /**
   * The maximum number of pinned messages.
   * @defaultValue 32
   */
  readonly maxLength?: number
}

const parseConstraints = is.settings<Required<PinnedNetworkConstraints>>({
  latencyMax: is.time({ default: ms(20) }),
  delayMax: is.time({ default: ms(1_000) }),
  messages: is.integer({ default: 100 }),
  maxLength: is.integer({ default: 32, min: 0 }),
})

/**
 * An arbitrary of deterministic networks. Every message has the same latency, except for some
 * pinned ones that are dropped, delayed or duplicated. It shrinks to fewer pins and shorter delays.
 */
export function pinnedNetworks(
  nodes: readonly NodeId[],
  constraints: PinnedNetworkConstraints = {},
): fc.Arbitrary<PinnedNetwork> {
  is.names([])(nodes, 'the nodes of pinnedNetworks()')
  const { latencyMax, delayMax, messages, maxLength } = parseConstraints(
    constraints,
    'pinnedNetworks()',
  )
  const latency = scaledDurations(1, latencyMax, ms(1))
  if (nodes.length < 2) return latency.map((baseLatency) => ({ latency: baseLatency, pins: [] }))
  const delay = scaledDurations(1, delayMax, ms(1))
  const link = fc.shuffledSubarray([...nodes], { minLength: 2, maxLength: 2 })
  // The delay of each copy: none (dropped), one (delayed) or two (duplicated).
  const arrivals = fc.oneof(
    fc.constant([]),
    delay.map((after) => [after]),
    fc.tuple(delay, delay).map((both) => [...both]),
  )
  const pin = fc
    .tuple(link, scaledIntegers(1, messages), arrivals)
    .map(([[from, to], nth, times]): Pin => ({ from: from!, to: to!, nth, arrivals: times }))
  const pins = fc.uniqueArray(pin, {
    selector: ({ from, to, nth }) => `${from}>${to}#${nth}`,
    maxLength,
    size: 'max',
  })
  return fc.record({ latency, pins })
}
