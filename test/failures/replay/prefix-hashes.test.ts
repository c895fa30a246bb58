import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  computeTrail,
  downsampleTrail,
  findDivergence,
  isTrail,
} from '../../../src/failures/replay/prefix-hashes.ts'
import { Journal } from '../../../src/simulator/trace/journal.ts'

/** Creates a journal with one note per label. */
function createJournal(labels: readonly number[]): Journal {
  const journal = new Journal(['n1'])
  for (const [index, label] of labels.entries()) journal.add('note', index, 0, -1, -1, label)
  return journal
}

const labels = fc.array(fc.integer({ min: 0, max: 3 }), { minLength: 1, maxLength: 200 })
const hashCounts = fc.integer({ min: 1, max: 64 })

describe('prefix hashes', () => {
  it('match the same run at any resolution', async () => {
    await fc.assert(
      fc.property(labels, hashCounts, hashCounts, (all, fine, coarse) => {
        const trail = computeTrail(createJournal(all), fine)
        expect(isTrail(trail)).toBe(true)
        expect(findDivergence(trail, createJournal(all))).toBeNull()
        expect(findDivergence(downsampleTrail(trail, coarse), createJournal(all))).toBeNull()
        expect(downsampleTrail(trail, coarse).hashes.length).toBeLessThanOrEqual(3 * coarse)
      }),
    )
  })

  it('locate a changed event within the reported range', async () => {
    await fc.assert(
      fc.property(labels, fc.nat(), hashCounts, (all, position, fine) => {
        const at = position % all.length
        const trail = computeTrail(createJournal(all), fine)
        const divergence = findDivergence(trail, createJournal(all.with(at, 4)))
        // Changes after the last hash are not detected.
        if (at >= Math.floor(all.length / trail.every) * trail.every) expect(divergence).toBeNull()
        else {
          expect(divergence!.sharedEvents).toBeLessThanOrEqual(at)
          expect(divergence!.sharedEvents + divergence!.rangeLength).toBeGreaterThan(at)
        }
      }),
    )
  })

  it('locate the point where only one run continues', () => {
    const trail = computeTrail(createJournal([1, 2, 3]))
    expect(findDivergence(trail, createJournal([1, 2]))).toEqual({
      sharedEvents: 2,
      rangeLength: 1,
    })
    expect(findDivergence(trail, createJournal([1, 2, 3, 4]))).toEqual({
      sharedEvents: 3,
      rangeLength: 1,
    })
  })

  it.each([
    null,
    7,
    { events: 3, every: 1, hashes: 'AAA' },
    { events: 1, every: 0, hashes: 'AAA' },
    { events: 1, every: 1, hashes: '+++' },
    { events: 1, every: 1, hashes: 'AAA', told: [3] },
  ])('are not of the shape %j', (value) => {
    expect(isTrail(value)).toBe(false)
  })
})
