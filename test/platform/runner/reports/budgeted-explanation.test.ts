import { expect, it } from 'vitest'
import {
  createDefaultLimit,
  explainWithinBudget,
} from '../../../../src/platform/runner/reports/budgeted-explanation.ts'
import { eventCounters } from '../../../../src/simulator/kernel/activity.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import lock from '../../../front-ends/testing/lock-server.ts'

function countAllowedRuns(eventsPerRun: number): number {
  const isOver = createDefaultLimit(lock)
  let runs = 1
  while (!isOver(eventsPerRun)) runs++
  return runs
}

it('the default budget allows many short runs, 300 long ones, and few huge ones', () => {
  expect([1_000, 100_000, 999_000].map(countAllowedRuns)).toEqual([2_000, 300, 40])
})

it('the default budget counts the events that runs report, and an explicit one the time', {
  tags: 'slow',
}, () => {
  const explain = (options: Parameters<typeof explainWithinBudget>[3]) =>
    explainWithinBudget(lock, planOf(lock, 1), 'mutual exclusion', options)
  // Pretends that the run of each accepted plan was huge.
  const progress = () => eventCounters!.fill(20_000_000, 0, 1)
  expect(explain({ progress })).toMatchObject({ minimal: false })
  expect(explain({ budget: 0 })).toMatchObject({ minimal: false, after: { faults: 9 } })
})
