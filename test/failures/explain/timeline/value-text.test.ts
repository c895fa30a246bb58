import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  splitStringChange,
  ValuePrinter,
} from '../../../../src/failures/explain/timeline/value-text.ts'
import { formatChange } from '../../../../src/simulator/trace/state-changes.ts'

const format = (value: unknown) => new ValuePrinter().format(value, 600)
const split = (before: string, after: string) =>
  splitStringChange({ kind: 'set', path: ['page'], before, after })

describe('a long string that changes', () => {
  const text = 'the quota of this account is 1000 requests for each day, and no more'

  it('shows only the changed part, as whole words', () => {
    const texts = (after: string) => split(text, after).map((change) => formatChange(change))
    expect(texts(text.replace('1000', '1500'))).toEqual(['page[29…33]: "1000" → "1500"'])
    expect(texts(text.replace('1000', '10000'))).toEqual(['page[29…33]: "1000" → "10000"'])
  })

  it('shows each changed part of a binary page, as bytes', () => {
    const parts = split(`A${'\0'.repeat(99)}`, `\xd8${'\0'.repeat(99)}\0\0\0\x01`)
    expect(parts.map(({ after }) => format(after))).toEqual(['"\\xd8"', '"\\0{3}\\x01"'])
  })

  it('can be restored from its parts', async () => {
    const piece = fc.string({ unit: fc.constantFrom('a', 'b', ' ', '.'), maxLength: 30 })
    const pieces = fc.array(fc.tuple(piece, fc.option(piece, { freq: 2 })), { minLength: 6 })
    await fc.assert(
      fc.property(pieces, (all) => {
        const before = all.map(([old]) => old).join('')
        const after = all.map(([old, changed], index) => (index % 3 ? old : (changed ?? old)))
        let restored = before
        for (const { path, after: part } of split(before, after.join('')).toReversed()) {
          const range = (path[1] as { mapKey: string } | undefined)?.mapKey ?? `0…${before.length}`
          const [start, end] = range.split('…').map(Number)
          restored = restored.slice(0, start) + part + restored.slice(end)
        }
        expect(restored).toBe(after.join(''))
      }),
    )
  })
})

it('prints records once if they differ in at most one field', () => {
  const record = (id: number, next = 1) => ({ id, next, match: 0 })
  expect(format([record(1), record(2)])).toBe('[2 × {id: 1 | 2, next: 1, match: 0}]')
  expect(format([record(1), record(1)])).toBe('[2 × {id: 1, next: 1, match: 0}]')
  expect(format([record(1), record(2, 5)])).not.toContain('×')
})

it('names a long value that recurs exactly, except in a step that must be whole', () => {
  const printer = new ValuePrinter()
  const entry = (term: number) => ({ term, text: 'x'.repeat(60) })
  const steps = [1, 1, 2, 1].map((term) => [printer.format({ entry: entry(term), id: 7 }, 600)])
  expect(printer.nameRecurringValues(steps, (index) => index === 3).flat()).toEqual([
    `{entry: $entry1=${format(entry(1))}, id: 7}`,
    '{entry: $entry1, id: 7}',
    steps[2]![0],
    steps[3]![0],
  ])
})
