import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { mapPacked } from '../../../src/simulator/kernel/map-packed.ts'

it('equals Array.prototype.map, including indexes', async () => {
  const transform = (item: number, index: number) => `${index}: ${item}`
  await fc.assert(
    fc.property(fc.array(fc.integer()), (items) => {
      expect(mapPacked(items, transform)).toEqual(items.map(transform))
    }),
  )
})
