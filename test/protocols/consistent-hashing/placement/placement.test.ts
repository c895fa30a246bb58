import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  loadSpread,
  replicationFactor,
  sameMembersSamePlacement,
} from '../../../../src/protocols/consistent-hashing/placement/properties.ts'
import { UsageError } from '../../../../src/simulator/kernel/errors.ts'
import { cases } from '../../../cases.ts'
import { algorithms, keySets, keys, memberships, nodes } from './memberships.ts'

const replicas = fc.integer({ min: 1, max: 5 })

describe.each(Object.entries(algorithms))('%s', (algorithm, { build, weighted }) => {
  test('same members, same placement', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(
        memberships(8, { weighted }),
        keySets(30),
        replicas,
        (members, someKeys, count) => {
          expect(sameMembersSamePlacement(build, members, someKeys, count)).toBeNull()
        },
      ),
      { numRuns: cases(100) },
    )
  })

  test('lookups do not change what equality and JSON see of a placement', async () => {
    const [members] = await fc.sample(memberships(8, { weighted }), { seed: 1, numRuns: 1 })
    const [used, fresh] = [build(members!), build(members!)]
    used.place('key', 3)
    expect(used).toEqual(fresh)
    expect(Object.values(used).filter((value) => ArrayBuffer.isView(value))).toEqual([])
  })

  test('replication factor: replicas are distinct members, as many as asked for or as there are', async () => {
    await fc.assert(
      fc.property(
        memberships(8, { weighted }),
        keySets(30),
        replicas,
        (members, someKeys, count) => {
          expect(replicationFactor(build(members), someKeys, count)).toBeNull()
        },
      ),
      { numRuns: cases(100) },
    )
  })

  test('a shorter list of replicas is a prefix of a longer one', async () => {
    await fc.assert(
      fc.property(
        memberships(8, { weighted }),
        keySets(10),
        replicas,
        (members, someKeys, count) => {
          const placement = build(members)
          for (const key of someKeys) {
            expect(placement.place(key, count)).toEqual(
              placement.place(key, count + 1).slice(0, count),
            )
          }
        },
      ),
      { numRuns: cases(100) },
    )
  })

  test('a placement does not change when others are derived from it', () => {
    const placement = build(nodes(5))
    const before = keys(50).map((key) => placement.place(key, 3))
    placement.join({ id: 'n6' }).leave('n1')
    expect(keys(50).map((key) => placement.place(key, 3))).toEqual(before)
    expect(placement.nodes).toEqual(['n1', 'n2', 'n3', 'n4', 'n5'])
    expect(placement.algorithm).toBe(algorithm)
  })

  test('without members a key is nowhere, with one it is there', () => {
    const empty = build([])
    expect(empty.place('key', 3)).toEqual([])
    expect(empty.join({ id: 'alice' }).place('key', 3)).toEqual(['alice'])
    expect(
      build([{ id: 'alice' }])
        .leave('alice')
        .place('key', 1),
    ).toEqual([])
  })

  test('a key is any text', () => {
    const placement = build(nodes(4))
    for (const key of ['', '\0', 'ключ', '🌈', '\ud800', 'x'.repeat(1_000)]) {
      expect(placement.place(key, 2)).toHaveLength(2)
    }
  })

  test('malformed members, replica counts, joins and leaves are rejected with an explanation', () => {
    const placement = build(nodes(2))
    expect(() => build([{ id: 'n1' }, { id: 'n1' }])).toThrow(
      new UsageError(
        "Expected the members to have distinct ids, got 'n1' twice; give each node its own id.",
      ),
    )
    expect(() => build([{ id: '' }])).toThrow(expect.objectContaining({ code: 'invalid-value' }))
    expect(() => build([{ id: 'n1', weight: 0 }])).toThrow(
      "Expected the weight of member 'n1' to be a number above 0, got 0",
    )
    expect(() => build([{ id: 'n1', weight: Number.NaN }])).toThrow('got NaN')
    expect(() => placement.place('key', 0)).toThrow(
      'Expected the number of replicas to be an integer of at least 1, got 0.',
    )
    expect(() => placement.place('key', 1.5)).toThrow('got 1.5')
    expect(() => placement.join({ id: 'n2' })).toThrow(
      "Expected a new member to join, got 'n2', which is one already",
    )
    expect(() => placement.leave('n3')).toThrow(
      "Expected a member to leave, got 'n3'; the members are: 'n1', 'n2'.",
    )
  })
})

test('zero replicas are rejected even if there are no members', () => {
  for (const { build } of Object.values(algorithms))
    expect(() => build([]).place('key', 0)).toThrow(UsageError)
})

test('algorithms without weight support reject weights', () => {
  for (const { build, weighted } of Object.values(algorithms)) {
    if (!weighted) expect(() => build([{ id: 'n1', weight: 2 }])).toThrow("got weight 2 for 'n1'")
  }
})

describe.each(Object.entries(algorithms).filter(([name]) => name !== 'bounded-loads'))(
  '%s over many keys',
  (_, { build, weighted }) => {
    test("load spread: no node is the primary of more keys than the algorithm's published bound allows", async () => {
      await fc.assert(
        fc.property(memberships(10, { weighted }), keySets(2_000), (members, someKeys) => {
          expect(loadSpread(build(members), someKeys)).toBeNull()
        }),
        { numRuns: cases(40) },
      )
    })
  },
)
