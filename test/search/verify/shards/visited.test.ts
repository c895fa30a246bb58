import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { sharedMemory } from '../../../../src/platform/runner/verify/shard-link.ts'
import { isFingerprintLess } from '../../../../src/search/verify/order/fingerprints.ts'
import { Frontier } from '../../../../src/search/verify/order/frontier.ts'
import {
  allocatedCountIndex,
  createTable,
  rehashPart,
  unusedParent,
} from '../../../../src/search/verify/shards/table.ts'
import { VisitedSet } from '../../../../src/search/verify/shards/visited.ts'
import {
  SuccessorBatch,
  successorKeyHighOffset,
  successorKeyLowOffset,
  successorStride,
  successorVectorOffset,
} from '../../../../src/search/verify/states/successor-batch.ts'

const half = fc.constantFrom(-(2 ** 31), -2, -1, 0, 1, 2, 2 ** 31 - 1)
const fingerprint = fc.record({ high: half, low: half })
/** Steps from the states of one depth, by index, to fingerprints of the next. */
const steps = fc.array(fc.tuple(fc.nat({ max: 4 }), fingerprint), { minLength: 1, maxLength: 40 })

it('keeps the parent with the least fingerprint, for any batch size', async () => {
  await fc.assert(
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
        const { lastChunk } = frontier
        const visited = new VisitedSet()
        visited.makeRoom(45)
        for (const { high, low } of before) visited.add(high, low, -1)
        visited.startLevel(5)
        for (const together of [all.slice(0, cut), all.slice(cut)]) {
          const prospects = new SuccessorBatch()
          prospects.clear(together.length)
          for (const [index, [from, { high, low }]] of together.entries()) {
            const at = successorStride * index
            prospects.items[at + successorKeyHighOffset] = high
            prospects.items[at + successorKeyLowOffset] = low
            prospects.items[at + successorVectorOffset] = 4 + 7 * from
          }
          prospects.end = successorStride * together.length
          visited.addAll(prospects, lastChunk)
        }
        for (let state = 5; state < visited.size; state++) {
          const found = all.filter(
            ([, { high, low }]) => high === visited.getHigh(state) && low === visited.getLow(state),
          )
          const least = found
            .map(([from]) => from)
            .reduce((one, other) => {
              const [a, b] = [before[one]!, before[other]!]
              return isFingerprintLess(b.high, b.low, a.high, a.low) ? other : one
            })
          expect(visited.getParent(state)).toBe(least)
        }
        const states = [...before, ...all.map(([, state]) => state)]
        expect(visited.size).toBe(new Set(states.map(({ high, low }) => `${high} ${low}`)).size)
      },
    ),
  )
})

/**
 * Creates two threads' handles on a table of the given capacity, with (2, 0) and (1, 0) being
 * expanded.
 */
function createSharedSets(capacity: number): readonly [VisitedSet, VisitedSet] {
  const both = [new VisitedSet(), new VisitedSet()] as const
  for (const high of [2, 1]) both[0].add(high, 0, -1)
  const table = createTable(capacity, sharedMemory)
  rehashPart(both[0].table, table, 2, 0, 1)
  table.signals![allocatedCountIndex] = 2
  for (const visited of both) {
    visited.share(table, sharedMemory)
    visited.startLevel(2)
  }
  return both
}

it('gives a state that two threads add concurrently to the faster one, with the lesser parent and all sleepers', () => {
  const [fast, slow] = createSharedSets(10)
  expect([fast.add(7, 7, 0, 0b01), slow.add(7, 7, 1, 0b10)]).toEqual([2, -1])
  expect([fast.getParent(2), fast.getParent(3), slow.size]).toEqual([1, unusedParent, 0])
  expect(fast.getSleepers(2)).toBe(0b11)
})

it('finds every state, and no unused id, in a larger table that was rehashed in shares', () => {
  const both = createSharedSets(30_000)
  const halves = (state: number) =>
    [Math.imul(state, 0x9e3779b1), Math.imul(state, 0x85ebca6b)] as const
  const numbers = Array.from({ length: 20_000 }, (_, state) =>
    both[state % 2]!.add(...halves(state + 1), 0),
  )
  const [visited] = both
  expect(visited.allocated).toBeGreaterThan(20_002)
  const larger = createTable(100_000, sharedMemory)
  for (const index of [2, 0, 1]) rehashPart(visited.table, larger, visited.allocated, index, 3)
  visited.table = larger
  expect(numbers.map((_, state) => visited.find(...halves(state + 1)))).toEqual(numbers)
  expect(visited.find(0, 0)).toBe(-1)
})
