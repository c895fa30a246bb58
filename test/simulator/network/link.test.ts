import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { measureJson } from '../../../src/simulator/data/json-size.ts'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { percent } from '../../../src/simulator/kernel/probability.ts'
import { ms } from '../../../src/simulator/kernel/time.ts'
import { constant, uniform } from '../../../src/simulator/network/latency.ts'
import { checkLink, defaultLink, Link } from '../../../src/simulator/network/link.ts'
import { LinkBehaviour, type LinkOptions } from '../../../src/simulator/network/link-behaviour.ts'
import { LinkDraws } from '../../../src/simulator/network/link-draws.ts'

interface Delivery {
  readonly draw: number
  readonly lost: boolean
  readonly duplicated: boolean
  readonly corrupted: boolean
  readonly arrival: number
  readonly second: number
}

function behaviourOf(options: Partial<LinkOptions>): LinkBehaviour {
  return new LinkBehaviour({ ...defaultLink, ...options })
}

/**
 * Samples the deliveries of `count` messages sent `gap` µs apart. `second` is the duplicate's
 * arrival time, if any.
 */
function sampleDeliveries(
  options: Partial<LinkOptions>,
  count = 2_000,
  gap = 100,
  label = 'seed',
): Delivery[] {
  const draws = new LinkDraws(['a', 'b'], label)
  const link = new Link()
  const behaviour = behaviourOf(options)
  const size = measureJson({ type: 'ping' })
  return Array.from({ length: count }, (_, i) => {
    const draw = draws.draw(0, 1)
    const duplicated = behaviour.duplicates(draw)
    return {
      draw,
      lost: behaviour.loses(draw),
      duplicated,
      corrupted: behaviour.corrupts(draw),
      arrival: link.computeArrival(behaviour, i * gap, draw, size),
      second: duplicated ? link.computeDuplicateArrival(behaviour, i * gap, draw, size) : -1,
    }
  })
}

const wide = uniform(0, ms(50))

/** Five standard deviations of how often something of chance `p` happens in `count` trials. */
const near = (p: number, count: number) => 5 * Math.sqrt(p * (1 - p) * count)

describe('a link', () => {
  it('loses, duplicates and corrupts messages independently, at the given rates', () => {
    const count = 20_000
    const drawn = sampleDeliveries(
      { loss: percent(20), duplication: percent(10), corruption: percent(5) },
      count,
    )
    const number = (test: (delivery: Delivery) => boolean) => drawn.filter(test).length
    expect(Math.abs(number((f) => f.lost) - 4_000)).toBeLessThan(near(0.2, count))
    expect(Math.abs(number((f) => f.duplicated) - 2_000)).toBeLessThan(near(0.1, count))
    expect(Math.abs(number((f) => f.corrupted) - 1_000)).toBeLessThan(near(0.05, count))
    expect(Math.abs(number((f) => f.lost && f.duplicated) - 400)).toBeLessThan(near(0.02, count))
    expect(Math.abs(number((f) => f.lost && f.corrupted) - 200)).toBeLessThan(near(0.01, count))
    expect(Math.abs(number((f) => f.lost && f.arrival % 2 === 0) - 2_000)).toBeLessThan(
      near(0.1, count),
    )
  })

  it('has no faults by default, and always has them at 100 %', () => {
    expect(sampleDeliveries({}).some((f) => f.lost || f.duplicated || f.corrupted)).toBe(false)
    const certain = percent(100)
    const all = sampleDeliveries({ loss: certain, duplication: certain, corruption: certain })
    expect(all.every((f) => f.lost && f.duplicated && f.corrupted)).toBe(true)
  })

  it('reorders messages by default', () => {
    const arrivals = sampleDeliveries({ latency: wide }).map((delivery) => delivery.arrival)
    expect(arrivals.some((arrival, i) => i > 0 && arrival < arrivals[i - 1]!)).toBe(true)
  })

  it('never reorders under fifo, copies included', async () => {
    await fc.assert(
      fc.property(
        fc.string({ minLength: 1 }),
        fc.nat({ max: 1_000 }),
        fc.boolean(),
        (label, gap, limited) => {
          const bandwidth = limited ? 100_000 : null
          const options = {
            order: 'fifo',
            latency: wide,
            duplication: percent(30),
            bandwidth,
          } as const
          let last = 0
          for (const { arrival, second } of sampleDeliveries(options, 200, gap, label)) {
            expect(arrival).toBeGreaterThanOrEqual(last)
            last = Math.max(arrival, second)
            expect(last).toBe(second < 0 ? arrival : second)
          }
        },
      ),
    )
  })

  it('gives the second copy a latency of its own', () => {
    const doubled = sampleDeliveries({ latency: wide, duplication: percent(100) })
    expect(doubled.filter(({ arrival, second }) => second < arrival).length).toBeGreaterThan(800)
    expect(doubled.filter(({ arrival, second }) => second > arrival).length).toBeGreaterThan(800)
  })

  it('takes the fast path only for messages without faults', () => {
    const half = {
      latency: wide,
      loss: percent(20),
      duplication: percent(20),
      corruption: percent(20),
    }
    const behaviour = behaviourOf(half)
    for (const { draw, lost, duplicated, corrupted, arrival } of sampleDeliveries(half, 2_000, 0))
      expect(behaviour.fastPathLatency(draw)).toBe(lost || duplicated || corrupted ? -1 : arrival)
    for (const waiting of [{ order: 'fifo' }, { bandwidth: 1_000 }] as const)
      expect(behaviourOf(waiting).fastPathLatency(1)).toBe(-1)
  })

  it('queues what its bandwidth cannot carry', () => {
    const message = { type: 'x', data: 'y'.repeat(980) }
    const size = JSON.stringify(message).length
    const behaviour = behaviourOf({ latency: constant(ms(1)), bandwidth: size * 100 })
    const link = new Link()
    const arrivals = [0, 0, 0, ms(100)].map((now) => link.computeArrival(behaviour, now, 1, size))
    // A hundred messages a second: each takes the line 10 ms.
    expect(arrivals).toEqual([ms(11), ms(21), ms(31), ms(111)])
  })

  it('leaves other decisions unchanged when one feature is disabled', () => {
    const full = {
      latency: wide,
      loss: percent(20),
      duplication: percent(10),
      corruption: percent(5),
    }
    const all = sampleDeliveries(full)
    const without = (change: Partial<LinkOptions>) => sampleDeliveries({ ...full, ...change })
    const columns = (drawn: readonly Delivery[], ...names: (keyof Delivery)[]) =>
      drawn.map((delivery) => names.map((name) => delivery[name]))
    expect(columns(without({ loss: 0 }), 'duplicated', 'corrupted', 'arrival', 'second')).toEqual(
      columns(all, 'duplicated', 'corrupted', 'arrival', 'second'),
    )
    expect(columns(without({ duplication: 0 }), 'lost', 'corrupted', 'arrival')).toEqual(
      columns(all, 'lost', 'corrupted', 'arrival'),
    )
    expect(columns(without({ corruption: 0 }), 'lost', 'duplicated', 'arrival', 'second')).toEqual(
      columns(all, 'lost', 'duplicated', 'arrival', 'second'),
    )
    expect(columns(without({ latency: constant(5) }), 'lost', 'duplicated', 'corrupted')).toEqual(
      columns(all, 'lost', 'duplicated', 'corrupted'),
    )
  })

  it('loses at a higher rate every message that it lost at a lower one', () => {
    const few = sampleDeliveries({ loss: percent(10) })
    const many = sampleDeliveries({ loss: percent(30) })
    expect(few.some((delivery) => delivery.lost)).toBe(true)
    for (const [i, delivery] of few.entries()) if (delivery.lost) expect(many[i]!.lost).toBe(true)
  })
})

describe('the options of a link', () => {
  it.each([
    [{ loss: 0.1 }, 'network.loss'],
    [{ duplication: -1 }, 'network.duplication'],
    [{ corruption: 2_000_000 }, 'network.corruption'],
    [{ bandwidth: 0 }, 'network.bandwidth'],
    [{ order: 'lifo' }, 'network.order'],
    [{ corruptionIs: 'loud' }, 'network.corruptionIs'],
    [{ latency: { type: 'uniform', min: 5, max: 1 } }, 'network.latency.max'],
  ])('%j is refused, naming %s', (options, where) => {
    const validate = () => checkLink(options as Partial<LinkOptions>, 'network')
    expect(validate).toThrow(UsageError)
    expect(validate).toThrow(where)
  })

  it('may all be left out', () => {
    expect(() => checkLink({}, 'network')).not.toThrow()
    expect(() => checkLink(defaultLink, 'network')).not.toThrow()
  })
})
