import { at, explain, ms, partition, partitions, simulate, uniform } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { createRecordFromExplanation } from '../../../src/failures/recording/create-failure-record.ts'
import { RegressionSearch } from '../../../src/failures/regression/regression-search.ts'
import { recordSteps } from '../../../src/failures/steps/record-steps.ts'
import { ShortestRun } from '../../../src/failures/steps/shortest-run.ts'
import { SilenceTest } from '../../../src/failures/trials/silence.ts'
import { addScheduleAndSteps } from '../regression/complete-record.ts'
import { createFailover, fixedPlan, pinLosses } from '../steps/scenarios.ts'

const lossy = { network: { latency: uniform(ms(1), ms(5)), loss: 1_000 } }

it.each([false, true])('lost heartbeats do not replace paused ones (witness: %s)', (hasWitness) => {
  const buggy = createFailover({ hasWitness }, lossy)
  const fixed = createFailover({ hasWitness, isFixed: true }, lossy)
  const explanation = explain(buggy, fixedPlan, 'one primary')
  expect(explanation.overview.steps.map(({ text }) => text).join('\n')).toContain('writes: 4 → 5')

  const record = createRecordFromExplanation(explanation, { engine: '', scenario: 'failover' })
  const saved = addScheduleAndSteps(buggy, record)
  expect(simulate(fixed, { plan: saved.plan }).violations).toEqual([])
  expect(new RegressionSearch(fixed, { failureCount: 100 }).check(saved)).toMatchObject({
    status: 'stale',
    reason: expect.stringContaining('fail only with further losses'),
  })
})

describe('cutting off one server', () => {
  const cut = at(ms(600), partition([['a'], ['b', 'witness']], { lasts: ms(300) }))

  function createTest(longest, isFixed = true) {
    const faults = [partitions({ every: ms(300), lastFor: [ms(10), longest] })]
    const world = createFailover({ hasWitness: true, isFixed }, { faults })
    const { plan, violations } = simulate(world, { plan: { ...fixedPlan, faults: [cut] } })
    return new SilenceTest(world, plan, violations[0])
  }

  it('is the trigger of the bug if a partition that the scenario generates suffices', () => {
    const silence = createTest(ms(300))
    expect([silence.allowsLosses(), silence.allowsSlicing()]).toEqual([true, true])
    expect(silence.failsBySilence()).toBe(true)
  })

  it('is a silence if it must last longer, or if the bug needs no fault', () => {
    expect(createTest(ms(50)).allowsLosses()).toBe(false)
    expect(createTest(ms(300), false).allowsLosses()).toBe(false)
  })

  it('limits the losses on a lossy link to such a partition, if it is the trigger', () => {
    const faults = [partitions({ every: ms(300), lastFor: [ms(10), ms(300)] })]
    const world = createFailover({ hasWitness: true, isFixed: true }, { ...lossy, faults })
    const plan = { ...fixedPlan, faults: [cut] }
    const work = { cost: 0, trials: 0 }
    const shortest = new ShortestRun(world, recordSteps(world, plan), plan, work, true)
    const allows = (...positions) => {
      const lost = { ...fixedPlan, network: pinLosses('a', 'b', ...positions) }
      return shortest.allowsPins(
        simulate({ ...world, holds: [] }, { plan: lost, recordSent: true }),
      )
    }
    expect([allows(1, 2, 3, 4), allows(1, 2, 3, 4, 5, 6, 7, 8)]).toEqual([true, false])
  })

  it('does not keep a client from waiting, and is tried once', () => {
    const silence = createTest(ms(50))
    silence.failsBySilence()
    const { count } = silence.probes
    expect([silence.allowsWaiting(), silence.allowsSlicing()]).toEqual([true, false])
    expect(silence.probes.count).toBe(count)
  })
})
