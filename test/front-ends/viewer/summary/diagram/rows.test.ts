import { expect, test } from 'vitest'
import { countRows, packRows } from '../../../../../src/front-ends/viewer/summary/diagram/rows.ts'

const pack = (count: number, spacing: number) => {
  const items = Array.from({ length: count }, (_, index) => ({
    left: index * spacing,
    right: index * spacing + 16,
    texts: ['a fault with a rather long description', 'a fault with a rather …', ''],
    style: {},
    indent: 20,
    hasOutline: false,
  }))
  return packRows(items, 1200, 5)
}

test.for([
  [3, 300],
  [40, 28],
  [200, 5],
  [12, 0],
])('%i intervals, %i pixels apart, are all placed without overlap', ([count, spacing]) => {
  const placed = pack(count, spacing)
  expect(placed).toHaveLength(count)
  const overlapping = placed.filter((a) =>
    placed.some((b) => a !== b && a.row === b.row && a.from < b.to && b.from < a.to),
  )
  expect(overlapping).toEqual([])
})

test('where not all labels fit, as many as have room keep theirs', () => {
  const placed = pack(40, 28)
  expect(countRows(placed)).toBe(5)
  expect(placed.filter(({ text }) => text !== '').length).toBeGreaterThan(12)
})
