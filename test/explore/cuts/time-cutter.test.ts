import { explain, ms, shrink, simulate, uniform } from 'lightcone'
import { expect, it } from 'vitest'
import { ShrinkSession } from '../../../src/explore/shrink/shrink-session.ts'
import { createFailover, fixedPlan } from '../steps/scenarios.ts'
import { createTicks } from './scenarios.ts'

const ticks = createTicks()
const late = [1, 2, 3, 4].map((seed) => simulate(ticks, { seed })).find((run) => run.events > 1_000)

it('a late failure is reported as an early one, which is shrunk from the original', () => {
  const { violation, original, instead, before, plan } = explain(ticks, late.plan, 'no burst')
  expect(violation.event).toBeLessThan(20)
  expect([original, instead]).toEqual([late.plan, null])
  expect(before.pins).toBeGreaterThan(490)
  expect(simulate(createTicks({}, Infinity), { plan }).violations).toEqual([])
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
  const plan = new ShrinkSession(buggy, fixedPlan, 'one primary', {}).cutTime() ?? fixedPlan
  expect(simulate(buggy, { plan }).states.a.writes).toBeGreaterThanOrEqual(5)
})
