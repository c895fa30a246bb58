import { describe, expect, it } from 'vitest'
import {
  classifyCycle,
  rotateToEarliest,
  splitIntoCycles,
} from '../../../../../src/simulator/checkers/isolation/graph/cycle.ts'
import {
  PROCESS,
  REALTIME,
  RW,
  WR,
  WW,
} from '../../../../../src/simulator/checkers/isolation/graph/dependency-graph.ts'

const ring = (...kinds: number[]) =>
  kinds.map((kind, i) => ({ from: i, to: (i + 1) % kinds.length, kind }))

describe('the name of a cycle', () => {
  it.each([
    ['G0', [WW, WW]],
    ['G1c', [WW, WR]],
    ['G1c', [WR, WR]],
    ['G-single', [RW, WR]],
    ['G-single', [WW, RW, WW]],
    ['G-nonadjacent', [RW, WR, RW, WW]],
    ['G2-item', [RW, RW]],
    ['G2-item', [RW, WR, RW]],
    ['G2-item', [RW, WR, RW, RW, WW]],
    ['G0-process', [WW, PROCESS]],
    ['G1c-realtime', [WR, REALTIME]],
    ['G1c-realtime', [WR, PROCESS, REALTIME]],
    ['G-single-process', [RW, PROCESS]],
    ['G-nonadjacent-process', [RW, PROCESS, RW, WR]],
    ['G2-item-realtime', [RW, RW, REALTIME]],
  ])('is %s (Adya §3 and §4)', (name, kinds) => {
    expect(classifyCycle(ring(...kinds))).toBe(name)
  })
})

describe('a closed walk', () => {
  it('is split into simple cycles', () => {
    const walk = [0, 1, 2, 1, 3, 0]
      .map((from, i, all) => ({ from, to: all[i + 1] ?? 0, kind: WW }))
      .slice(0, -1)
    expect(splitIntoCycles(walk).map((cycle) => cycle.map(({ from }) => from))).toEqual([
      [1, 2],
      [0, 1, 3],
    ])
  })

  it('can be rotated to start at its earliest transaction', () => {
    const cycle = [
      { from: 3, to: 1, kind: WW },
      { from: 1, to: 3, kind: RW },
    ]
    expect(rotateToEarliest(cycle)).toEqual([cycle[1], cycle[0]])
  })
})
