import { Random } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { NoveltyEstimator } from '../../../src/search/coverage/novelty-estimator.ts'

function createEstimator(runs: readonly (readonly number[])[]): NoveltyEstimator {
  const novelty = new NoveltyEstimator()
  for (const [number, situations] of runs.entries()) novelty.add({ number, situations })
  return novelty
}

describe('the probability of new coverage', () => {
  it('is the fraction of runs with a unique state (Good 1953)', () => {
    const { runs, stateCount, nextRunProbability } = createEstimator([
      [1, 2],
      [1, 3],
      [1],
      [2, 3, 4],
      [4],
    ])
    expect({ runs, situations: stateCount }).toEqual({ runs: 5, situations: 4 })
    expect(nextRunProbability).toBe(1 / 7)
    expect(
      createEstimator([
        [1, 2],
        [1, 3],
        [1, 4],
      ]).nextRunProbability,
    ).toBe(4 / 5)
  })

  it('counts a run with several unique states once, until none of them is unique', () => {
    expect(createEstimator([[1, 2, 3], [1]]).nextRunProbability).toBe(2 / 4)
    expect(createEstimator([[1, 2, 3], [1, 2], [3]]).nextRunProbability).toBe(1 / 5)
  })

  it('is one half before the first run, and never zero', () => {
    expect(createEstimator([]).nextRunProbability).toBe(1 / 2)
    expect(createEstimator(Array.from({ length: 998 }, () => [1])).nextRunProbability).toBe(
      1 / 1_000,
    )
  })

  it('for several runs assumes a constant rate', () => {
    const novelty = createEstimator(Array.from({ length: 98 }, () => [1]))
    expect(novelty.probabilityWithin(1)).toBeCloseTo(0.01, 12)
    expect(novelty.probabilityWithin(100)).toBeCloseTo(1 - 0.99 ** 100, 12)
  })

  it('agrees with the observed rate of new coverage', () => {
    // Each state is half as likely as the previous one.
    const random = new Random('novelty')
    const draw = () => {
      let state = 0
      while (random.chance(1, 2)) state++
      return [state]
    }
    let predicted = 0
    let observed = 0
    for (let sample = 0; sample < 2_000; sample++) {
      const runs = Array.from({ length: 60 }, draw)
      predicted += createEstimator(runs).nextRunProbability
      const known = new Set(runs.flat())
      if (!known.has(draw()[0]!)) observed++
    }
    // Laplace smoothing adds one success and one failure: 1.5 of 62 rather than 1.0 of 60 here.
    expect(predicted).toBeGreaterThan(observed)
    expect(predicted).toBeLessThan(3 * observed)
  })
})
