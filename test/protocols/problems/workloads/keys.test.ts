import { describe, expect, it } from 'vitest'
import { evenly } from '../../../../src/engine.ts'
import { traffic } from '../../../../src/entries/load-balancing.ts'
import { createKeyChooser } from '../../../../src/protocols/problems/workloads/keys.ts'
import { registerWorkload } from '../../../../src/protocols/problems/workloads/mixes.ts'
import { UsageError } from '../../../../src/simulator/kernel/errors.ts'
import { Random } from '../../../../src/simulator/kernel/random.ts'

function frequencies(
  options: Parameters<typeof createKeyChooser>[0],
  draws = 60_000,
): Record<string, number> {
  const choose = createKeyChooser(options)
  const random = new Random('keys')
  const counts: Record<string, number> = {}
  for (let i = 0; i < draws; i++) {
    const key = choose(random)
    counts[key] = (counts[key] ?? 0) + 1
  }
  return counts
}

/** Compares the chooser with a scan of every key's weight, for the same random numbers. */
function expectFullTableDraws({ keys, skew }: { keys: number; skew: 0 | 1 | 2 }): void {
  const getWeight = (key: number) => Math.max(1, Math.floor(1_000_000 / key ** skew))
  let total = 0
  for (let key = 1; key <= keys; key++) total += getWeight(key)
  const choose = createKeyChooser({ keys, skew })
  const [random, twin] = [new Random('table'), new Random('table')]
  const draws = Array.from({ length: 3_000 }, () => [twin.int(1, total), choose(random)] as const)
  let [key, sum] = [0, 0]
  for (const [sample, chosen] of draws.sort(([a], [b]) => a - b)) {
    while (sum < sample) sum += getWeight(++key)
    expect(chosen).toBe(`k${key}`)
  }
}

describe('createKeyChooser', () => {
  it('picks keys uniformly by default', () => {
    const counts = frequencies({ keys: 4 })
    expect(Object.keys(counts).sort()).toEqual(['k1', 'k2', 'k3', 'k4'])
    for (const count of Object.values(counts)) expect(Math.abs(count - 15_000)).toBeLessThan(600)
  })

  it.each([1, 2] as const)('picks key k in proportion to 1 / k^%i', (skew) => {
    const counts = frequencies({ keys: 5, skew })
    const weights = [1, 2, 3, 4, 5].map((key) => 1 / key ** skew)
    const total = weights.reduce((sum, weight) => sum + weight, 0)
    for (const [index, weight] of weights.entries()) {
      const expected = (60_000 * weight) / total
      expect(Math.abs(counts[`k${index + 1}`]! - expected)).toBeLessThan(5 * Math.sqrt(expected))
    }
  })

  it('draws among a million keys', { tags: 'slow' }, () => {
    const choose = createKeyChooser({ keys: 1_000_000, skew: 1 })
    const random = new Random('many')
    const drawn = Array.from({ length: 2_000 }, () => Number(choose(random).slice(1)))
    expect(Math.max(...drawn)).toBeLessThanOrEqual(1_000_000)
    expect(Math.max(...drawn)).toBeGreaterThan(100_000)
    expect(drawn.filter((key) => key === 1).length).toBeGreaterThan(80)
  })

  it.each([
    { keys: 1_001, skew: 0 },
    { keys: 5_000, skew: 0 },
    { keys: 100_000, skew: 2 },
  ] as const)('draws the keys that a full table would give for %o', expectFullTableDraws)

  it('draws the keys that a full table would give under Zipf’s law', { tags: 'slow' }, () => {
    expectFullTableDraws({ keys: 1_500_000, skew: 1 })
  })

  it('draws among 2³² keys without a table of them', () => {
    const drawn = Object.keys(frequencies({ keys: 2 ** 32 }, 100)).map((key) => +key.slice(1))
    expect(drawn).toHaveLength(100)
    expect(Math.max(...drawn)).toBeGreaterThan(2 ** 31)
    expect(Math.max(...drawn)).toBeLessThanOrEqual(2 ** 32)
  })

  it('lets traffic have a billion keys, but not with a skew', () => {
    const options = { to: ['lb'], arrivals: evenly(1), keys: 2 ** 30 }
    expect(() => traffic(options)).not.toThrow()
    expect(() => traffic({ ...options, skew: 1 })).toThrow(UsageError)
    expect(() => traffic({ ...options, keys: 2 ** 32 + 1 })).toThrow(UsageError)
  })

  it.each([{ keys: 0 }, { keys: 1.5 }, { keys: 2_000_000 }, { skew: 3 as never }])(
    'refuses %o',
    (options) => {
      expect(() => registerWorkload(options)).toThrow(UsageError)
    },
  )
})
