import { always, defineNode, ketamaHash, ms, type NodeId, Random, scenario } from 'lightcone'
import { fillIn, type Test } from 'lightcone/course'
import { drawNames, varyBySeed } from '../../scripted-test.ts'
import { circumference, createRing, type Point } from '../random-ring.ts'
import type * as solution from './solution.ts'

type Answer = typeof solution

const replicas = 3
const pointsShownMax = 12

/** A placeholder node: placement is a pure function, so nothing needs to run. */
const map = defineNode('map', { initial: () => ({}) })

/** The nodes whose nearest points are closest to the key, measured clockwise. */
function findNearestNodes(ring: readonly Point[], key: string): NodeId[] {
  const start = ketamaHash(key)
  const getDistance = ({ position }: Point) => (position - start + circumference) % circumference
  const points = [...ring].sort((a, b) => getDistance(a) - getDistance(b))
  return [...new Set(points.map(({ node }) => node))].slice(0, replicas)
}

type Layout = (random: Random) => { readonly ring: Point[]; readonly keys: readonly string[] }

function checkPlacement({ preferenceList }: Answer, layOut: Layout) {
  return varyBySeed((label) => {
    const { ring, keys } = layOut(new Random(label))
    const isPlacedCorrectly = () => {
      const copy = ring.map((point) => ({ ...point }))
      for (const key of keys) {
        const actual = preferenceList(copy, key, replicas).join(', ')
        const expected = findNearestNodes(ring, key).join(', ')
        if (actual === expected) continue
        const points = ring.map(({ node, position }) => `${node} at ${position}`).join(', ')
        const detail = ring.length <= pointsShownMax ? `. The points: ${points}` : ''
        return `'${key}', at ${ketamaHash(key)}, is on [${actual}] instead of [${expected}]${detail}`
      }
      return true
    }
    return scenario({
      title: 'Keys on a ring',
      nodes: { map: map() },
      until: ms(1),
      holds: [always('a key is on the next three distinct nodes', map, isPlacedCorrectly)],
    })
  })
}

/**
 * A test of one ring. In `picture`, digits are the points of nodes and `k` is the key. With `K`,
 * the key is exactly on the next point.
 */
function test(name: string, picture: string, fixedNames?: readonly NodeId[]): Test<Answer> {
  const layOut: Layout = (random) => {
    const names = fixedNames ?? drawNames(random, 5)
    let key: string
    // Leaves room for points on both sides of the key.
    do key = `key ${random.int(1, 1_000_000)}`
    while (Math.abs(ketamaHash(key) - circumference / 2) > circumference / 4)
    const spacing = random.int(1_000, 500_000)
    const start = ketamaHash(key) - picture.search(/k/i) * spacing
    const ring = [...picture.replace('K', '')].flatMap((symbol, index) =>
      symbol === 'k' ? [] : { position: start + index * spacing, node: names[Number(symbol)]! },
    )
    return { ring, keys: [key] }
  }
  return { name, seeds: 4, scenario: (answer) => checkPlacement(answer, layOut) }
}

export default fillIn<Answer>({
  tests: [
    test('walks clockwise from the key (§4.2)', '01k234'),
    test('starts at the first point if the key is before it', 'k01234'),
    test('skips further points of the same node (§4.3)', '3k0010124'),
    test('wraps around during the walk', '0123k4'),
    test('wraps around if the key is after the last point', '01234k'),
    test('goes all the way round if necessary', '0102k01'),
    test('passes any number of points of one node', `3k${'0'.repeat(600)}${'01'.repeat(300)}24`),
    test('passes any number of points after wrapping around', `${'10'.repeat(600)}23k0`),
    test('finds the key among many points', `${'34'.repeat(600)}k012`),
    test('works with one point for each of three nodes', '01k2'),
    test('starts with a point exactly at the key', '01K234'),
    test('starts with the first point if the key is on it', 'K01234'),
    test('starts with the last point if the key is on it', '0123K4'),
    test('tells similar names apart', '4k0123', ['n10', 'n1', 'N1', 'n', 'n2']),
  ],
  seeds: 6,
  world: (answer) =>
    checkPlacement(answer, (random) => ({
      ring: createRing(random, drawNames(random, random.int(3, 9))),
      keys: Array.from({ length: 50 }, () => `key ${random.int(1, 1_000_000)}`),
    })),
})
