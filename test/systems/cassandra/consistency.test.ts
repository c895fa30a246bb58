import { expect, it } from 'vitest'
import { type Consistency, isMet, needsOf } from '../../../src/systems/cassandra/consistency.ts'
import { resolveCassandraOptions } from '../../../src/systems/cassandra/options.ts'
import { firstRing, Layout, type PlaceOf } from '../../../src/systems/cassandra/ring.ts'

const hour = 3_600_000_000

it('begins with the settings of the documentation', () => {
  expect(resolveCassandraOptions({})).toMatchObject({
    timeout: 2_000_000,
    gossipEvery: 1_000_000,
    phiThreshold: 8,
    hintWindow: 3 * hour,
    gcGrace: 240 * hour,
  })
})

it.each<[Consistency, readonly number[]]>([
  ['ONE', [1, 1, 1, 1, 1]],
  ['QUORUM', [1, 2, 2, 3, 3]],
  ['ALL', [1, 2, 3, 4, 5]],
])('%s asks for so many of 1, 2, 3, 4 and 5 replicas', (consistency, counts) => {
  const needs = [1, 2, 3, 4, 5].map((replicas) => needsOf(consistency, new Map([['', replicas]]), ''))
  expect(needs).toEqual(counts.map((count) => [{ site: null, count }]))
})

it('counts the replicas of a site where the level says so', () => {
  const factors = new Map([
    ['east', 3],
    ['west', 2],
  ])
  const placeOf: PlaceOf = (node) => ({ site: node.startsWith('e') ? 'east' : 'west', rack: '' })
  const met = (consistency: Consistency, nodes: readonly string[]) =>
    isMet(needsOf(consistency, factors, 'west'), nodes, placeOf)
  expect(met('QUORUM', ['e1', 'e2', 'w1'])).toBe(true)
  expect(met('LOCAL_QUORUM', ['e1', 'e2', 'e3', 'w1'])).toBe(false)
  expect(met('LOCAL_QUORUM', ['w1', 'w2'])).toBe(true)
  expect(met('EACH_QUORUM', ['e1', 'w1', 'w2'])).toBe(false)
  expect(met('EACH_QUORUM', ['e1', 'e2', 'w1', 'w2'])).toBe(true)
})

it('puts the replicas of a site into different racks while there are any without one', () => {
  const members = ['a1', 'a2', 'a3', 'b1', 'b2', 'c1', 'x1', 'x2']
  const placeOf: PlaceOf = (node) => ({ site: node.startsWith('x') ? 'west' : 'east', rack: node[0]! })
  const place = (replication: Readonly<Record<string, number>>) => {
    const layout = new Layout(firstRing(members), placeOf, { replication, virtualNodes: 16 })
    return Array.from({ length: 50 }, (_, key) => layout.replicasOf(`k${key}`).natural)
  }
  const racksOf = (nodes: readonly string[]) => nodes.map((node) => node[0]!).sort()
  for (const nodes of place({ east: 3, west: 1 })) expect(racksOf(nodes)).toEqual(['a', 'b', 'c', 'x'])
  for (const nodes of place({ east: 4 })) {
    expect(new Set(nodes).size).toBe(4)
    expect(new Set(racksOf(nodes))).toEqual(new Set(['a', 'b', 'c']))
  }
})
