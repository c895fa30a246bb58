import fc from 'fast-check'
import { expect, it } from 'vitest'
import { sharedMemory } from '../../../src/runner/verify/shared-memory.ts'
import { Frontier } from '../../../src/verify/order/frontier.ts'
import { moveShare, tableFor, takenAt, unused } from '../../../src/verify/shards/table.ts'
import { isLess, Visited } from '../../../src/verify/shards/visited.ts'
import {
  Prospects,
  prospectHighAt,
  prospectLength,
  prospectLowAt,
  prospectPlaceAt,
} from '../../../src/verify/states/prospects.ts'

const half = fc.integer({ min: -2, max: 2 })
const fingerprint = fc.record({ high: half, low: half })
/** Steps between the states of one depth, by their place, and fingerprints of the next. */
const steps = fc.array(fc.tuple(fc.nat({ max: 4 }), fingerprint), { minLength: 1, maxLength: 40 })

it('takes for the parent, of all states that one was found from at one depth, that with the least fingerprint, however many are found together', () => {
  fc.assert(
    fc.property(
      fc.uniqueArray(fingerprint, {
        minLength: 5,
        maxLength: 5,
        selector: ({ high, low }) => `${high} ${low}`,
      }),
      steps,
      fc.nat({ max: 40 }),
      (before, all, cut) => {
        const frontier = new Frontier()
        for (const [index, { high, low }] of before.entries())
          frontier.push(new Int32Array(3), 3, index, high, low)
        const { last } = frontier
        const visited = new Visited()
        visited.makeRoom(45)
        for (const { high, low } of before) visited.add(high, low, -1)
        visited.turn(5)
        for (const together of [all.slice(0, cut), all.slice(cut)]) {
          const prospects = new Prospects()
          prospects.clear(together.length)
          for (const [index, [from, { high, low }]] of together.entries()) {
            const at = prospectLength * index
            prospects.items[at + prospectHighAt] = high
            prospects.items[at + prospectLowAt] = low
            prospects.items[at + prospectPlaceAt] = 4 + 7 * from
          }
          prospects.end = prospectLength * together.length
          visited.addAll(prospects, last)
        }
        for (let state = 5; state < visited.size; state++) {
          const found = all.filter(
            ([, { high, low }]) => high === visited.highOf(state) && low === visited.lowOf(state),
          )
          const least = found
            .map(([from]) => from)
            .reduce((one, other) => {
              const [a, b] = [before[one]!, before[other]!]
              return isLess(b.high, b.low, a.high, a.low) ? other : one
            })
          expect(visited.parentOf(state)).toBe(least)
        }
        const states = [...before, ...all.map(([, state]) => state)]
        expect(visited.size).toBe(new Set(states.map(({ high, low }) => `${high} ${low}`)).size)
      },
    ),
  )
})

/** Two threads' access to a table with room for so many, in which the states (2, 0) and (1, 0) are being expanded. */
function shared(room: number): readonly [Visited, Visited] {
  const both = [new Visited(), new Visited()] as const
  for (const high of [2, 1]) both[0].add(high, 0, -1)
  const table = tableFor(room, sharedMemory)
  moveShare(both[0].table, table, 2, 0, 1)
  table.signals![takenAt] = 2
  for (const visited of both) {
    visited.share(table, sharedMemory)
    visited.turn(2)
  }
  return both
}

it('leaves a state that two threads found missing to the faster one, with the lesser parent', () => {
  const [fast, slow] = shared(10)
  expect([fast.add(7, 7, 0), slow.add(7, 7, 1)]).toEqual([2, -1])
  expect([fast.parentOf(2), fast.parentOf(3), slow.size]).toEqual([1, unused, 0])
})

it('finds every state, and no unused number, in a larger table that was filled in shares', () => {
  const both = shared(30_000)
  const halves = (state: number) => [Math.imul(state, 0x9e3779b1), Math.imul(state, 0x85ebca6b)] as const
  const numbers = Array.from({ length: 20_000 }, (_, state) => both[state % 2]!.add(...halves(state + 1), 0))
  const [visited] = both
  expect(visited.taken).toBeGreaterThan(20_002)
  const larger = tableFor(100_000, sharedMemory)
  for (const index of [2, 0, 1]) moveShare(visited.table, larger, visited.taken, index, 3)
  visited.table = larger
  expect(numbers.map((_, state) => visited.find(...halves(state + 1)))).toEqual(numbers)
  expect(visited.find(0, 0)).toBe(-1)
})
