import { explain, ms, shrink, simulate, uniform } from 'lightcone'
import { expect, it } from 'vitest'
import { addFallback, shrinkFirstWay } from '../../../src/failures/shrink/shrink.ts'
import { ShrinkSession } from '../../../src/failures/shrink/shrink-session.ts'
import { createFailover, fixedPlan } from '../steps/scenarios.ts'
import { createTicks } from './scenarios.ts'

const ticks = createTicks()
const late = [1, 2, 3, 4].map((seed) => simulate(ticks, { seed })).find((run) => run.events > 1_000)

it('a late failure is reported as an early one, which is shrunk from the original', {
  tags: 'slow',
}, () => {
  const { violation, original, instead, before, plan } = explain(ticks, late.plan, 'no burst')
  expect(violation.event).toBeLessThan(20)
  expect([original, instead]).toEqual([late.plan, null])
  expect(before.pins).toBeGreaterThan(490)
  expect(shrink(ticks, late.plan, 'no burst').plan).toEqual(plan)
})

it('cutting ends when it is stopped', () => {
  let polls = 0
  const session = new ShrinkSession(ticks, late.plan, 'no burst', { stop: () => ++polls > 30 })
  session.cutTime()
  expect(session.trialCount).toBeLessThan(30)
})

it('nothing is cut from a path of the model checker', () => {
  const session = new ShrinkSession(ticks, late.plan, 'no burst', { mustNotLengthen: true })
  expect(session.cutTime()).toBeNull()
})

it.each([false, true])('a cut does not replace the bug by losses (witness: %s)', (hasWitness) => {
  const lossy = { network: { latency: uniform(ms(1), ms(5)), loss: 500_000 } }
  const buggy = createFailover({ hasWitness }, lossy)
  const session = new ShrinkSession(buggy, fixedPlan, 'one primary', {})
  // The five writes take their time, so only lost heartbeats could give a much shorter run.
  const { events } = session.cutTime() ?? session
  expect(events.current).toBeGreaterThan(0.8 * session.events.original)
  expect(session.trialCount > 0).toBe(hasWitness)
})

it.each([
  ['a short run is not cut', [200, 200], 150, [10], 150],
  ['a run that removals make short is not cut', [900, 200], 70, [10], 70],
  ['it is cut if its slice stays long', [900, 200], 150, [10], 10],
  ['a large run is cut first', [900, 900], 10, [30], 30],
  ['a slice that fits into a report may still be beaten', [900, 900], 10, [70], 10],
  ['but not if the run is very long', [9_000, 9_000], 10, [70, 60], 70],
  ['it is shrunk uncut if no period can go', [900, 900], 500, [], 500],
  ['or if that gives a shorter slice than a long one', [900, 900], 50, [100], 50],
  ['a worse fallback is ignored', [900, 900], 200, [100], 100],
  ['a very large run is cut again instead', [9_000, 9_000], 10, [100, 60], 60],
  ['a cut that achieves little is given up', [900, 900, 800], 500, [400], 500],
  ['also if the uncut slice is printable', [900, 900, 800], 80, [10], 80],
  ['but not if that is nearly printable', [900, 900, 800], 130, [70], 70],
])('%s', (_, [original, current, afterCut = 0], uncut, cuts, expected) => {
  const results = cuts.map((events) => [{ run: { events } }])
  const shrinkUncut = () => [{ run: { events: uncut } }]
  const attempt = shrinkFirstWay(
    { original, current, afterCut },
    shrinkUncut,
    () => results.shift() ?? [],
  )
  const measure = ({ run }) => run.events
  expect(Math.min(...addFallback(attempt, measure).map(measure))).toBe(expected)
})
