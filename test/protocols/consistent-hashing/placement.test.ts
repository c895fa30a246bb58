import { describe, expect, it } from 'vitest'
import * as hashing from '../../../src/entries/consistent-hashing.ts'

const servers = (count: number) =>
  Array.from({ length: count }, (_, index) => ({ id: `10.0.0.${index + 1}:11211` }))
const code = (code: string) => expect.objectContaining({ code })
const placements: Record<string, hashing.PlacementFactory> = {
  hashRing: hashing.hashRing,
  ketama: hashing.ketamaPlacement,
  maglev: (members) => hashing.maglevPlacement(members, { tableSize: 251 }),
  rendezvous: hashing.rendezvousPlacement,
  jump: hashing.jumpPlacement,
  modulo: hashing.moduloPlacement,
  boundedLoads: (members) => hashing.boundedLoadsPlacement(members, ['a']),
}

describe('placements', () => {
  it.each(Object.keys(placements))(
    '%s refuses keys that are not strings, and malformed members',
    (name) => {
      const build = placements[name]!
      const placement = build(servers(5))
      for (const key of [7, 7n, null, { id: 7 }, ['a']])
        expect(() => placement.place(key as never, 1)).toThrow(code('invalid-value'))
      expect(() => build(['n1', 'n2'] as never)).toThrow(code('invalid-value'))
      expect(() => build([{ id: 'n1', weight: '2' as never }])).toThrow(code('invalid-value'))
    },
  )

  it('the hash functions refuse numbers', () => {
    const { ketamaHash, redisSlot, cassandraToken, kafkaPartition, jumpHash } = hashing
    for (const hash of [ketamaHash, redisSlot, cassandraToken, kafkaPartition, jumpHash])
      expect(() => hash(7 as never, 3), hash.name).toThrow(code('invalid-value'))
    expect(() => hashing.boundedLoadsPlacement(servers(2), [1, 2] as never)).toThrow(
      code('invalid-value'),
    )
  })

  it('refuse unknown options', () => {
    expect(() => hashing.hashRing(servers(2), { vnodes: 8 } as never)).toThrow(
      code('unknown-option'),
    )
    expect(() => hashing.maglevPlacement(servers(2), { size: 251 } as never)).toThrow(
      code('unknown-option'),
    )
    expect(() => hashing.boundedLoadsPlacement(servers(2), [], { c: 2 } as never)).toThrow(
      code('unknown-option'),
    )
  })

  it('ketama has 39 digests a server at 61 equal servers, as libketama does', () => {
    const digests = (count: number) =>
      hashing.ketamaPlacement(servers(count)).virtualNodeCount / count / 4
    expect([60, 61].map(digests)).toEqual([40, 39])
  })

  it('jump hashing moves few keys only when the last member leaves, and the violation says so', () => {
    const keys = Array.from({ length: 500 }, (_, index) => `k${index}`)
    const before = hashing.jumpPlacement(['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => ({ id })))
    expect(hashing.boundedMovement(before, before.leave('n5'), keys)).toBeNull()
    expect(hashing.boundedMovement(before, before.leave('n2'), keys)).toMatch(
      /only the last member/,
    )
  })
})
