import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  buildMerkleTree,
  findDifferingLeaves,
  leafForKey,
} from '../../../../src/catalogue/systems/cassandra/merkle-tree.ts'
import { cases } from '../../../cases.ts'

const digests = fc.dictionary(fc.string({ maxLength: 2 }), fc.integer({ min: 1, max: 3 }), {
  maxKeys: 20,
})

it('finds the leaves of the rows that differ, and no others', async () => {
  await fc.assert(
    fc.property(digests, digests, (some, others) => {
      const a = { ...some, ...others }
      const keys = new Set([...Object.keys(a), ...Object.keys(some)])
      const differing = [...keys].filter((key) => a[key] !== some[key])
      expect(findDifferingLeaves(buildMerkleTree(a), buildMerkleTree(some))).toEqual(
        [...new Set(differing.map(leafForKey))].sort((x, y) => x - y),
      )
    }),
    { numRuns: cases(5_000, 200) },
  )
})
