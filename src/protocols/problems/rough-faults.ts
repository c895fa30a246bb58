// The faults that rough runs have on top of their scenario's. A run draws how strong each is, since
// one that is always at its strongest would keep the protocol from the states that the others need.

import { delayMessages } from '../../simulator/faults/delay.ts'
import { at, degrade } from '../../simulator/faults/fault.ts'
import { drawLogUniform, type FaultGenerator, type Span } from '../../simulator/faults/generator.ts'
import { drawWindows } from '../../simulator/faults/generators/fault-windows.ts'
import { percent } from '../../simulator/kernel/probability.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { bimodal, type Latency, uniform } from '../../simulator/network/latency.ts'

export interface RoughFaultOptions {
  /** The protocol's longest timeout in µs. */
  readonly timeout: Micros
  /** The latency of the scenario's links. */
  readonly latency: Latency
  /** What the protocol tolerates. Each defaults to true. */
  readonly loss?: boolean
  readonly duplicates?: boolean
  readonly delays?: boolean
}

/** A message that is in flight when the faults end arrives within this many timeouts. */
export const lateTimeoutsMax = 2

/** Creates the faults of all links, including those of clients, until the scenario's faults end. */
export function createRoughFaults(options: RoughFaultOptions): FaultGenerator[] {
  const { timeout, loss = true, duplicates = true, delays = true } = options
  return [
    ...(loss || duplicates || delays ? [createNoise(options)] : []),
    ...(delays ? [createStragglers(timeout, duplicates), createLags(timeout)] : []),
  ]
}

/**
 * Every link loses, duplicates and delays a share of its messages. The shares change every few
 * timeouts, so that work which has piled up in a bad period meets the messages of that period in a
 * better one. In some periods all messages are slow, so that elections and retries overlap.
 */
function createNoise(options: RoughFaultOptions): FaultGenerator {
  const { timeout, latency, loss = true, duplicates = true, delays = true } = options
  const drawLatency = (random: Random): Latency => {
    const drawUpTo = (factors: readonly number[]) =>
      uniform(Math.ceil(timeout / 100), Math.ceil(random.pick(factors) * timeout))
    return bimodal({
      usual: random.chance(1, 3) ? drawUpTo([0.1, 0.3]) : latency,
      tail: drawUpTo([0.25, 1, lateTimeoutsMax]),
      rarely: percent(random.pick([2, 5, 20])),
    })
  }
  return {
    name: 'roughLinks',
    kinds: ['degrade'],
    generate(random, { until }) {
      const period = random.pick([2, 5, 10]) * timeout
      return Array.from({ length: Math.ceil((until - 1) / period) }, (_, index) => {
        // With more copies than losses, a protocol that answers every copy would flood itself.
        const rate = percent(random.pick([2, 5, 10, 20]))
        const change = {
          ...(loss && { loss: rate }),
          ...(duplicates && { duplication: rate }),
          ...(delays && { latency: drawLatency(random) }),
        }
        const start = index * period
        return at(start, degrade(change, { lasts: Math.min(period, until - 1 - start) }))
      })
    },
  }
}

/**
 * In each of a series of windows, the first message of each type on each link arrives late, or a
 * copy of it does. This hits almost every rare message, such as a vote or a snapshot, but few of the
 * common ones.
 */
function createStragglers(timeout: Micros, duplicates: boolean): FaultGenerator {
  const by: Span = [Math.ceil(timeout / 30), 4 * timeout]
  return {
    name: 'roughStragglers',
    kinds: ['delay'],
    ranges: () => ({ by, lasts: [1, timeout] }),
    generate(random, { until }) {
      const every = Math.ceil(timeout / random.pick([1, 2, 4]))
      const copyShare = percent(random.pick([25, 75, 100]))
      return drawWindows(random, { every, lastFor: [every, every] }, until).map((window) => {
        const delay = { by: drawLogUniform(random, ...by), count: 1, lasts: window.lasts }
        const duplicate = random.chance(copyShare) && duplicates
        return at(window.at, delayMessages({ ...delay, ...(duplicate && { duplicate }) }))
      })
    },
  }
}

/**
 * For a while, all messages from or to one node are late. It falls behind, and when the lag ends,
 * new messages overtake a whole series of old ones.
 */
function createLags(timeout: Micros): FaultGenerator {
  const by: Span = [Math.ceil(timeout / 10), 3 * timeout]
  const lastFor: Span = [Math.ceil(timeout / 10), 2 * timeout]
  return {
    name: 'roughLags',
    kinds: ['delay'],
    ranges: () => ({ by, lasts: lastFor }),
    generate(random, { nodes, until }) {
      const every = timeout * random.pick([1, 3, 10])
      return drawWindows(random, { every, lastFor }, until).map(({ at: start, lasts }) => {
        const node = [random.pick(nodes)]
        const links = random.chance(1, 2) ? { from: node } : { to: node }
        return at(start, delayMessages({ ...links, by: drawLogUniform(random, ...by), lasts }))
      })
    },
  }
}
