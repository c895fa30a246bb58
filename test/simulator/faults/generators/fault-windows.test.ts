import { describe, expect, it } from 'vitest'
import {
  drawNodeWindows,
  drawWindows,
  type FaultTiming,
} from '../../../../src/simulator/faults/generators/fault-windows.ts'
import { Random } from '../../../../src/simulator/kernel/random.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'

const timing: FaultTiming = { every: seconds(1), lastFor: [ms(10), seconds(1)] }
const drawn = drawWindows(new Random('strikes'), timing, seconds(4_000))

describe('fault windows', () => {
  it('occur at about the requested interval', () => {
    // Three gaps in four are drawn about `every`; the rest are shorter.
    expect(drawn.length).toBeGreaterThan(4_000)
    expect(drawn.length).toBeLessThan(6_000)
  })

  it('have log-uniform durations', () => {
    // 10 ms doubles six times below 1 s: seven bands, the last cut off at 1 s.
    const bands = [10, 20, 40, 80, 160, 320, 640, 1_001]
    const counts = bands
      .slice(1)
      .map(
        (high, i) => drawn.filter(({ lasts }) => lasts >= ms(bands[i]!) && lasts < ms(high)).length,
      )
    for (const count of counts) expect(count / drawn.length).toBeCloseTo(1 / 7, 1.5)
  })

  it('start during or just after the previous one a quarter of the time', () => {
    const following = (how: string) =>
      drawn.filter(({ relativeToPrevious }) => relativeToPrevious === how).length / drawn.length
    expect(following('during')).toBeCloseTo(1 / 8, 1.5)
    expect(following('after')).toBeCloseTo(1 / 8, 1.5)
    for (const [i, { at, relativeToPrevious }] of drawn.slice(1).entries()) {
      const before = drawn[i]!
      if (relativeToPrevious === 'during') expect(at).toBeLessThanOrEqual(before.at + before.lasts)
      if (relativeToPrevious === 'after') {
        expect(at).toBeGreaterThan(before.at + before.lasts)
        expect(at).toBeLessThanOrEqual(before.at + before.lasts + timing.every / 4)
      }
    }
  })

  it('cover both the start and the end of a run', () => {
    const runs = Array.from({ length: 200 }, (_, seed) =>
      drawWindows(new Random(`${seed}`), timing, seconds(5)),
    )
    expect(Math.min(...runs.map((run) => run[0]!.at))).toBeLessThan(ms(20))
    expect(Math.max(...runs.map((run) => run.at(-1)!.at))).toBeGreaterThan(seconds(4.9))
  })
})

describe('node fault windows', () => {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5']
  const windows = drawNodeWindows(new Random('nodes'), timing, nodes, seconds(4_000))

  it('target each node equally often', () => {
    for (const node of nodes) {
      const count = windows.filter((window) => window.node === node).length
      expect(count / windows.length).toBeCloseTo(1 / 5, 1)
    }
  })

  it('target a recovering node again, and another node during a fault', () => {
    for (const [i, window] of windows.slice(1).entries()) {
      const before = windows[i]!
      if (window.relativeToPrevious === 'after' && window.at > before.at + before.lasts)
        expect(window.node).toBe(before.node)
      if (window.relativeToPrevious === 'during') expect(window.node).not.toBe(before.node)
    }
    expect(
      windows.filter(({ relativeToPrevious }) => relativeToPrevious === 'after').length,
    ).toBeGreaterThan(300)
  })

  it('never overlap on one node', () => {
    const freeAfter = new Map<string, number>()
    for (const { at, lasts, node } of windows) {
      expect(at).toBeGreaterThan(freeAfter.get(node) ?? -1)
      freeAfter.set(node, at + lasts)
    }
  })
})
