import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { didYouMean, editDistance, findNearest } from '../../../src/simulator/kernel/nearest.ts'

describe('the edit distance', () => {
  it.each([
    ['', '', 0],
    ['n1', 'n1', 0],
    ['', 'abc', 3],
    ['crsh', 'crash', 1],
    ['crahs', 'crash', 1],
    ['kitten', 'sitting', 3],
    ['ca', 'abc', 3],
  ])('from %j to %j is %d', (from, to, distance) => {
    expect(editDistance(from, to)).toBe(distance)
  })

  it('is symmetric, zero only for equal words, and no more than the longer word', async () => {
    const words = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 6 })
    await fc.assert(
      fc.property(words, words, (a, b) => {
        const distance = editDistance(a, b)
        expect(editDistance(b, a)).toBe(distance)
        expect(distance === 0).toBe(a === b)
        expect(distance).toBeGreaterThanOrEqual(Math.abs(a.length - b.length))
        expect(distance).toBeLessThanOrEqual(Math.max(a.length, b.length))
      }),
    )
  })
})

describe('the nearest name', () => {
  it('is the closest candidate', () => {
    expect(findNearest('crsh', ['pause', 'crash', 'slow'])).toBe('crash')
    expect(findNearest('n33', ['n1', 'n2', 'n3'])).toBe('n3')
    expect(findNearest('Alice', ['alice', 'bob'])).toBe('alice')
    expect(findNearest('raft/leader-crash', ['raft/leader-crashes', 'paxos/gaps'])).toBe(
      'raft/leader-crashes',
    )
  })

  it('is null for a tie, or if no candidate is close', () => {
    expect(findNearest('n9', ['n1', 'n2', 'n3'])).toBeNull()
    expect(findNearest('zebra', ['crash', 'pause'])).toBeNull()
    expect(findNearest('n1', [])).toBeNull()
  })

  it('is formatted as a suggestion', () => {
    expect(`No fault 'crsh'.${didYouMean('crsh', ['crash'])}`).toBe(
      "No fault 'crsh'. Did you mean 'crash'?",
    )
    expect(didYouMean('zebra', ['crash'])).toBe('')
  })
})
