import { describe, expect, it } from 'vitest'
import { always, defineNode, Simulation, scenario } from '../../../../src/engine.ts'
import { findSlowProperty } from '../../../../src/platform/runner/campaign/slow-property.ts'

const writer = defineNode<{ log: number[] }, never, object, 'write'>('writer', {
  initial: () => ({ log: [] }),
  boot: (_state, ctx) => ctx.after(1, 'write'),
  timeout: {
    write({ log }, ctx) {
      log.push(ctx.now)
      ctx.after(1, 'write')
    },
  },
})

/** Runs for `events` events of 1 ms each, plus `msPerEntry` for each entry that a predicate reads. */
function examine(events: number, msPerEntry: number): string | null {
  let clock = 0
  const read = (entries: number) => {
    clock += entries * msPerEntry
    return true
  }
  const holds = [
    always('last entry', writer, () => read(1)),
    always('whole log', writer, ([{ log }]) => read(log.length)),
  ]
  const world = scenario({ title: 'A log grows', nodes: { n1: writer() }, until: events, holds })
  const simulation = new Simulation(world, { seed: 1 })
  const run = simulation.run()
  return findSlowProperty(simulation, run, clock + events, () => clock)
}

describe('the search for a slow property', () => {
  it('names the predicate that takes most of a large run', () => {
    expect(examine(2_000, 0.01)).toBe('whole log')
  })

  it('names none if the handlers take longer, or the run is short', () => {
    expect(examine(2_000, 0.000_1)).toBeNull()
    expect(examine(500, 1)).toBeNull()
  })
})
