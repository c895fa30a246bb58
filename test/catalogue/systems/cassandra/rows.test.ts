import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  createUpdate,
  digestRow,
  emptyRow,
  liveColumns,
  mergeRows,
  type Row,
} from '../../../../src/catalogue/systems/cassandra/rows.ts'
import { cases } from '../../../cases.ts'

const time = fc.integer({ min: 1, max: 4 })
const update = fc
  .record({ columns: fc.dictionary(fc.constantFrom('a', 'b'), fc.constantFrom(1, 2, null)), time })
  .map(({ columns, time }) => createUpdate(columns, time, time))
const deletion = time.map(
  (timestamp): Row => ({ deletion: { timestamp, deletedAt: timestamp }, cells: {} }),
)
const writes = fc.array(fc.oneof(update, deletion), { maxLength: 6 })

const all = (rows: readonly Row[]) => rows.reduce(mergeRows, emptyRow)

it('merging writes is commutative and idempotent', async () => {
  await fc.assert(
    fc.property(
      writes.chain((rows) =>
        fc.tuple(fc.constant(rows), fc.shuffledSubarray(rows, { minLength: rows.length })),
      ),
      ([rows, shuffled]) => {
        const row = all(rows)
        expect(digestRow(all([...shuffled, ...rows]))).toBe(digestRow(row))
        expect(mergeRows(row, all(shuffled))).toBe(row)
      },
    ),
    { numRuns: cases(5_000, 200) },
  )
})

it('the last write wins in each column, and a deletion wins a tie', () => {
  const row = all([
    createUpdate({ a: 1, b: 1 }, 5, 5),
    createUpdate({ b: 2 }, 7, 7),
    createUpdate({ a: null }, 5, 5),
  ])
  expect(liveColumns(row)).toEqual({ b: 2 })
  expect(
    liveColumns(mergeRows(row, { deletion: { timestamp: 6, deletedAt: 6 }, cells: {} })),
  ).toEqual({
    b: 2,
  })
  expect(
    liveColumns(mergeRows(row, { deletion: { timestamp: 7, deletedAt: 7 }, cells: {} })),
  ).toEqual({})
})
