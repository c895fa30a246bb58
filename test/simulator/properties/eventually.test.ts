import { describe, expect, it } from 'vitest'
import { ms } from '../../../src/simulator/kernel/time.ts'
import { defineNode } from '../../../src/simulator/node/define-node.ts'
import { eventually } from '../../../src/simulator/properties/eventually.ts'
import { eventuallyAlways } from '../../../src/simulator/properties/eventually-always.ts'
import { type Property, undecided } from '../../../src/simulator/properties/property.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { counter, views } from './properties.ts'

const notes = new Map<string, number>()

function startMonitor(within?: number) {
  const nodes = views(0)
  const property = eventually(
    'counts to three',
    counter,
    ([first]) => first!.count >= 3 || `n1 waits for three, has ${first!.count}`,
    within === undefined ? {} : { within },
  )
  const monitor = property.monitor(nodes)
  return {
    count(to: number, now: number) {
      nodes[0]!.state.count = to
      return monitor.changed!(nodes[0]!, now)
    },
    heal: (now: number) => monitor.healed!(now),
    end: (at: number) => monitor.ended!({ at, history: [], notes }),
    exercised: () => monitor.exercised(),
  }
}

/** A run of one counter that takes the given values, one every 10 ms, and ends at 100 ms. */
function runThrough(counts: number[], property: Property, healAt?: number) {
  const node = defineNode<{ count: number }, never, object, 'next'>('counter', {
    initial: () => ({ count: counts[0]! }),
    boot(_state, ctx) {
      for (let index = 1; index < counts.length; index++)
        ctx.after(ms(10 * index), 'next', `${index}`)
    },
    timeout: {
      next(state, _ctx, key) {
        state.count = counts[Number(key)]!
      },
    },
  })
  const parts = {
    nodes: { n1: node() },
    holds: [property],
    until: ms(100),
    ...(healAt && { healAt }),
  }
  return simulate(scenario({ title: 'Counts', ...parts }), { seed: 1 })
}

const isOne = ([first]: readonly { count: number }[]) => first!.count === 1

describe('a goal of eventually that holds in the initial state', () => {
  const goal = eventually('is one', counter, isOne)

  it.each([
    ['at once', [1, 0], undefined],
    ['after events that change nothing', [1, 1, 1, 0], undefined],
    ['only after healAt', [1, 1, 1, 0], ms(15)],
  ])('is violated if it becomes permanently false %s', (_when, counts, healAt) => {
    expect(runThrough(counts, goal, healAt).violations).toMatchObject([{ property: 'is one' }])
  })

  it('is fulfilled by becoming true again, or by never becoming false', () => {
    for (const counts of [
      [1, 0, 1, 0],
      [1, 1],
    ])
      expect(runThrough(counts, goal).verdict).toBe('passed')
  })

  it('is not exercised by a run in which nothing happens', () => {
    expect(runThrough([1], goal).properties).toMatchObject([{ violated: false, exercised: 0 }])
  })

  it('is not exercised by a run in which it is only briefly true again', () => {
    expect(runThrough([1, 0, 1, 0], goal).properties[0]!.exercised).toBe(0)
    expect(runThrough([1, 0, 1], goal).properties[0]!.exercised).toBeGreaterThan(0)
  })

  it('has its deadline counted from when it became false', () => {
    const bounded = eventually('is one', counter, isOne, { within: ms(15) })
    expect(runThrough([1, 1, 1, 0, 1], bounded).verdict).toBe('passed')
    expect(runThrough([1, 1, 1, 0, 0, 1], bounded).verdict).toBe('violated')
  })

  it('may be undefined before healAt', () => {
    const partial = eventually(
      'is one',
      counter,
      (all) => all.find(({ count }) => count > 0)!.count === 1,
    )
    expect(runThrough([0, 1], partial, ms(50)).verdict).toBe('passed')
  })
})

describe('eventuallyAlways', () => {
  it.each([
    [[0, 1], 'passed'],
    [[1, 0, 1, 0, 1], 'passed'],
    [[0, 1, 0], 'violated'],
    [[1, 0], 'violated'],
    [[0], 'violated'],
  ])('over the values %j is %s', (counts, verdict) => {
    expect(runThrough(counts, eventuallyAlways('is one', counter, isOne)).verdict).toBe(verdict)
  })

  it.each([
    [[0, 1, 0, 1], 'passed'],
    [[0, 0, 0, 0, 1], 'violated'],
    [[0, 1, 1, 1, 0, 1], 'violated'],
    [[0], 'violated'],
  ])('with a deadline at 35 ms, over the values %j, is %s', (counts, verdict) => {
    const property = eventuallyAlways('is one', counter, isOne, { within: ms(20) })
    expect(runThrough(counts, property, ms(15)).verdict).toBe(verdict)
  })

  it('is undecided if the run ends before the deadline', () => {
    const property = eventuallyAlways('is one', counter, isOne, { within: ms(200) })
    expect(runThrough([0, 1], property).verdict).toBe('undecided')
  })

  it.each([{}, { within: ms(20) }])(
    'is not exercised by a run in which nothing happens (%j)',
    (options) => {
      const exercised = (counts: number[]) =>
        runThrough(counts, eventuallyAlways('is one', counter, isOne, options)).properties[0]!
          .exercised
      expect([exercised([1]), exercised([0, 1])]).toEqual([0, 1])
    },
  )
})

describe('eventually', () => {
  it('holds if it is true at some moment after healing, regardless of what follows', () => {
    const run = startMonitor()
    run.heal(ms(10))
    expect([run.count(3, ms(20)), run.count(0, ms(30)), run.end(ms(40))]).toEqual([
      null,
      null,
      null,
    ])
  })

  it('holds if it is true at the moment of healing', () => {
    const run = startMonitor()
    run.count(3, ms(5))
    expect(run.exercised()).toBe(0)
    run.heal(ms(10))
    expect([run.count(0, ms(30)), run.end(ms(40)), run.exercised()]).toEqual([null, null, 1])
  })

  it('is violated if it was true only before healing', () => {
    const run = startMonitor()
    run.count(3, ms(5))
    run.count(1, ms(6))
    run.heal(ms(10))
    expect(run.end(ms(40))).toBe(
      'not true in the 30 ms after healAt (10 ms): n1 waits for three, has 1',
    )
  })

  it('with a deadline is violated if it becomes true too late', () => {
    const run = startMonitor(ms(20))
    run.heal(ms(10))
    expect(run.count(2, ms(25))).toBeNull()
    expect(run.count(3, ms(31))).toBe(
      'not true in the 20 ms after healAt (10 ms): n1 waits for three, has 2',
    )
    const atLast = startMonitor(ms(20))
    atLast.heal(ms(10))
    expect([atLast.count(3, ms(30)), atLast.end(ms(50))]).toEqual([null, null])
  })

  it('with a deadline that no change follows is checked at the end', () => {
    const run = startMonitor(ms(20))
    run.heal(ms(10))
    expect(run.end(ms(50))).toBe(
      'not true in the 20 ms after healAt (10 ms): n1 waits for three, has 0',
    )
  })

  it('with a deadline after the end of the run is undecided', () => {
    const run = startMonitor(ms(20))
    run.heal(ms(10))
    expect(run.end(ms(29))).toBe(undecided)
    const full = startMonitor(ms(20))
    full.heal(ms(10))
    expect(full.end(ms(30))).toBe(
      'not true in the 20 ms after healAt (10 ms): n1 waits for three, has 0',
    )
  })

  it('counts from the start without healAt, and is not checked in a run that is cut short', () => {
    const ticker = defineNode<{ count: number }, never, Record<never, never>, 'tick'>('counter', {
      initial: () => ({ count: 0 }),
      boot: (_state, ctx) => ctx.after(ms(10), 'tick'),
      timeout: {
        tick(state, ctx) {
          state.count++
          ctx.after(ms(10), 'tick')
        },
      },
    })
    const property = (count: number) =>
      eventually('counts', ticker, ([first]) => first!.count >= count || `has ${first!.count}`)
    const run = (count: number, options: { until?: number; healAt?: number } = {}) => {
      const { until, ...parts } = options
      const holds = [property(count)]
      const world = scenario({
        title: 'Counting',
        nodes: { n1: ticker() },
        holds,
        until: ms(100),
        ...parts,
      })
      return simulate(world, { seed: 1, ...(until !== undefined && { until }) })
    }
    expect(run(10).verdict).toBe('passed')
    expect(run(11).violations).toEqual([
      {
        property: 'counts',
        node: null,
        at: ms(100),
        event: 11,
        message: 'never true in 100 ms: has 10',
      },
    ])
    expect(run(11, { healAt: ms(60) }).violations[0]!.message).toBe(
      'not true in the 40 ms after healAt (60 ms): has 10',
    )
    expect(run(11, { until: ms(50) }).verdict).toBe('undecided')
  })
})
