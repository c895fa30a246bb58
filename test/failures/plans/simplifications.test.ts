import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  listFaultVariants,
  listSimplerOperations,
  listSimplerPins,
  listSimplerTimes,
} from '../../../src/failures/plans/simplifications.ts'
import { crash, partition, replayMessage, upgrade } from '../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'

describe('simplerTimes', () => {
  it('offers round times near the given one, none twice', () => {
    const times = listSimplerTimes(1_234_567)
    expect(times[0]).toBe(0)
    expect(times).toEqual(expect.arrayContaining([seconds(1), ms(1_200), ms(1_230), ms(1_235)]))
    expect(new Set(times).size).toBe(times.length)
  })

  it('terminates when applied repeatedly', async () => {
    await fc.assert(
      fc.property(
        fc.nat(100_000_000),
        fc.iterator(fc.nat(30), { minLength: Infinity }),
        (start, choices) => {
          let time = start
          for (let steps = 0; ; steps++) {
            const simpler = listSimplerTimes(time)
            if (simpler.length === 0) return
            expect(steps).toBeLessThan(200)
            time = simpler[(choices.next().value as number) % simpler.length]!
          }
        },
      ),
    )
  })
})

describe('simplerFaults', () => {
  it('offers later messages to replay', () => {
    const variants = listFaultVariants({ at: 0, fault: replayMessage({ from: 'n1', back: 8 }) })
    const backs = [undefined, 1, 4, 7].map((back) =>
      replayMessage({ from: 'n1', ...(back && { back }) }),
    )
    expect(variants.map(({ fault }) => fault)).toEqual(backs)
  })

  it('offers a permanent fault, rounder durations and rounder start times', () => {
    const variants = listFaultVariants({ at: 123_456, fault: crash('n1', { lasts: 7_654 }) })
    expect(variants).toContainEqual({ at: 123_456, fault: crash('n1') })
    expect(variants).toContainEqual({ at: 123_456, fault: crash('n1', { lasts: ms(5) }) })
    expect(variants).toContainEqual({ at: ms(100), fault: crash('n1', { lasts: 7_654 }) })
  })

  it('never offers a zero duration', () => {
    const variants = listFaultVariants({ at: 0, fault: partition([['n1'], ['n2']], { lasts: 50 }) })
    expect(variants.some(({ fault }) => 'lasts' in fault && fault.lasts === 0)).toBe(false)
  })

  it('never makes an upgrade permanent, since the node must restart', () => {
    const variants = listFaultVariants({ at: 0, fault: upgrade('n1', 'v2', { lasts: ms(7) }) })
    expect(variants.every(({ fault }) => 'lasts' in fault)).toBe(true)
  })
})

describe('simplerOperations', () => {
  it('shortens the pause before an operation that has one', () => {
    expect(listSimplerOperations({ after: ms(17), input: 'x' })).toContainEqual({
      after: 0,
      input: 'x',
    })
    const afters = listSimplerOperations({ after: 4_987_654, input: 'x' }).map(
      (one) => (one as { after: number }).after,
    )
    expect(afters.every((after) => after < 4_987_654)).toBe(true)
    expect(listSimplerOperations({ input: 'x' })).toEqual([])
    expect(listSimplerOperations('x')).toEqual([])
  })
})

describe('simplerPins', () => {
  it('offers no corruption, fewer copies and rounder delays', () => {
    const pin = {
      from: 'n1',
      to: 'n2',
      nth: 3,
      arrivals: [12_345, 99_999],
      damage: 'detected' as const,
    }
    const variants = listSimplerPins(pin)
    expect(variants).toContainEqual({ from: 'n1', to: 'n2', nth: 3, arrivals: [12_345, 99_999] })
    expect(variants).toContainEqual({ from: 'n1', to: 'n2', nth: 3, arrivals: [99_999] })
    expect(variants).toContainEqual({ ...pin, arrivals: [12_345] })
    expect(variants).toContainEqual({ ...pin, arrivals: [12_345, ms(100)] })
  })
})
