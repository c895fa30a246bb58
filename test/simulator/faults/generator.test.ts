import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { at, crash } from '../../../src/simulator/faults/fault.ts'
import {
  deriveSubstream,
  drawLogUniform,
  sortByTime,
} from '../../../src/simulator/faults/generator.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'

describe('drawLogUniform', () => {
  it('is a whole number from min to max', async () => {
    const bound = fc.integer({ min: 1, max: 2 ** 40 })
    await fc.assert(
      fc.property(fc.string({ minLength: 1 }), bound, bound, (label, a, b) => {
        const [min, max] = [Math.min(a, b), Math.max(a, b)]
        const random = new Random(label)
        for (let i = 0; i < 20; i++) {
          const drawn = drawLogUniform(random, min, max)
          expect(Number.isSafeInteger(drawn) && drawn >= min && drawn <= max).toBe(true)
        }
      }),
    )
  })

  it('reaches both ends', () => {
    const random = new Random('ends')
    const drawn = new Set(Array.from({ length: 1_000 }, () => drawLogUniform(random, 3, 20)))
    expect([...drawn].sort((a, b) => a - b)).toEqual(Array.from({ length: 18 }, (_, i) => i + 3))
  })
})

describe('substreams', () => {
  it('do not shift when another part draws more', () => {
    const first = (draws: number) => {
      const random = new Random('seed')
      const one = deriveSubstream(random, 'one')
      for (let i = 0; i < draws; i++) one.bits()
      return deriveSubstream(random, 'two').bits()
    }
    expect(first(100)).toBe(first(0))
  })

  it('differ by seed and by part', () => {
    const draw = (seed: string, part: string) => deriveSubstream(new Random(seed), part).bits()
    expect(new Set([draw('1', 'a'), draw('2', 'a'), draw('1', 'b')]).size).toBe(3)
  })
})

describe('sortByTime', () => {
  it('keeps the order of simultaneous faults', () => {
    const schedule = [
      at(5, crash('n1')),
      at(3, crash('n2')),
      at(5, crash('n3')),
      at(3, crash('n4')),
    ]
    expect(sortByTime(schedule).map(({ fault }) => 'node' in fault && fault.node)).toEqual([
      'n2',
      'n4',
      'n1',
      'n3',
    ])
  })
})
