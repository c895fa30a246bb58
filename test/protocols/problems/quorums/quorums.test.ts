import { describe, expect, it } from 'vitest'
import {
  brokenOnPurpose,
  flexible,
  grid,
  hierarchical,
  isQuorum,
  listed,
  listQuorumServers,
  listQuorumVoters,
  majority,
  type Quorums,
  weighted,
} from '../../../../src/protocols/problems/quorums/quorums.ts'
import { findDisjointQuorums } from '../../../../src/protocols/problems/quorums/validation.ts'
import { searchStates } from './flexible-paxos.ts'

/** Enumerates all subsets of the servers, and those that are quorums. */
function enumerateQuorums(quorums: Quorums, phase: 1 | 2) {
  const servers = listQuorumServers(quorums)
  const sets = Array.from({ length: 2 ** servers.length }, (_, bits) =>
    servers.filter((_server, place) => (bits >> place) & 1),
  )
  const all = sets.filter((some) => isQuorum(quorums, phase, some))
  const isMinimal = (some: readonly string[]) =>
    some.every(
      (server) =>
        !isQuorum(
          quorums,
          phase,
          some.filter((other) => other !== server),
        ),
    )
  return {
    sets,
    quorums: all.length,
    minimal: all.filter(isMinimal),
    smallest: Math.min(...all.map((some) => some.length)),
  }
}

const nine = ['a1', 'a2', 'a3', 'b1', 'b2', 'b3', 'c1', 'c2', 'c3']

describe('quorums', () => {
  it('of three zones of three need at least four servers, and half of all subsets qualify', () => {
    const zones = enumerateQuorums(
      hierarchical([nine.slice(0, 3), nine.slice(3, 6), nine.slice(6)]),
      2,
    )
    expect(zones).toMatchObject({ quorums: 256, smallest: 4 })
    expect(zones.minimal).toHaveLength(27)
    const simple = enumerateQuorums(majority(nine), 2)
    expect(simple).toMatchObject({ quorums: 256, smallest: 5 })
    expect(simple.minimal).toHaveLength(126)
  })

  it('do not need servers of weight 0 (HierarchicalQuorumTest)', () => {
    const quorums = hierarchical([
      { s1: 1, s2: 1, s3: 1 },
      { s4: 0, s5: 0 },
    ])
    expect(enumerateQuorums(quorums, 1).minimal).toEqual([
      ['s1', 's2'],
      ['s1', 's3'],
      ['s2', 's3'],
    ])
    expect(listQuorumVoters(quorums)).toEqual(['s1', 's2', 's3'])
  })

  const four = [
    ['a', 'b'],
    ['c', 'd'],
  ] as const
  const systems: readonly (readonly [string, Quorums])[] = [
    ['a majority', majority(['a', 'b', 'c', 'd'])],
    ['weights', weighted({ a: 3, b: 1, c: 1, d: 0 })],
    ['zones', hierarchical([['a', 'b'], ['c', 'd'], ['e']])],
    ['a grid', grid(four)],
    ['a grid whose rows take a column', grid(four, { crossed: true })],
    ...[1, 2, 3, 4].flatMap((phase1) =>
      [1, 2, 3, 4].map(
        (phase2) =>
          [
            `sizes ${phase1} and ${phase2}`,
            flexible({ servers: ['a', 'b', 'c', 'd'], phase1, phase2 }),
          ] as const,
      ),
    ),
    ['a list', listed([['a', 'b'], ['c']], [['a', 'c']])],
    ['a list with a gap', listed([['a', 'b'], ['c']], [['a']])],
  ]
  it.each(systems)('of %s intersect exactly when validation says so', (_name, quorums) => {
    for (const phase of [1, 2] as const) {
      const { sets } = enumerateQuorums(quorums, 1)
      const servers = listQuorumServers(quorums)
      const without = (some: readonly string[]) =>
        servers.filter((server) => !some.includes(server))
      const isApart = sets.some(
        (some) => isQuorum(quorums, 1, some) && isQuorum(quorums, phase, without(some)),
      )
      const apart = findDisjointQuorums(quorums, phase)
      expect(apart !== null).toBe(isApart)
      if (apart === null) continue
      expect(isQuorum(quorums, 1, apart[0]) && isQuorum(quorums, phase, apart[1])).toBe(true)
      expect(apart[0].filter((server) => apart[1].includes(server))).toEqual([])
    }
  })

  const acceptors = ['a1', 'a2']
  const both = flexible({ servers: acceptors, phase1: 1, phase2: 2 })
  it('give Flexible Paxos the state counts of its specification', () => {
    expect(searchStates({ quorums: both, acceptors, values: 1, ballots: 2 })).toEqual({
      states: 289,
    })
    expect(searchStates({ quorums: both, acceptors, values: 2, ballots: 2 })).toEqual({
      states: 721,
    })
  })

  it('that do not intersect let Flexible Paxos choose two values in 8 steps', () => {
    const singleServerQuorums = brokenOnPurpose(
      flexible({ servers: acceptors, phase1: 1, phase2: 1 }),
    )
    expect(
      searchStates({ quorums: singleServerQuorums, acceptors, values: 2, ballots: 2 }),
    ).toEqual({
      disagreesAfter: 8,
    })
  })
})
