import { at, explain, ms, partition, partitions, simulate, uniform } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { addSchedule } from '../../../src/explore/regression/record-schedule.ts'
import { StepReplay } from '../../../src/explore/regression/step-replay.ts'
import { createRecordFromExplanation } from '../../../src/explore/replay/create-failure-record.ts'
import { SilenceTest } from '../../../src/explore/shrink/silence.ts'
import { createFailover, fixedPlan } from '../steps/scenarios.ts'

const lossy = { network: { latency: uniform(ms(1), ms(5)), loss: 1_000 } }

it.each([false, true])('lost heartbeats do not replace paused ones (witness: %s)', (hasWitness) => {
  const buggy = createFailover({ hasWitness }, lossy)
  const fixed = createFailover({ hasWitness, isFixed: true }, lossy)
  const explanation = explain(buggy, fixedPlan, 'one primary')
  expect(explanation.overview.steps.map(({ text }) => text).join('\n')).toContain('writes: 4 → 5')

  const record = createRecordFromExplanation(explanation, { engine: '', scenario: 'failover' })
  const { plan, steps } = addSchedule(buggy, record)
  expect(simulate(fixed, { plan }).violations).toEqual([])
  expect(new StepReplay(fixed, plan, 'one primary', steps).findFailure()).toBeNull()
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
    expect(createTest(ms(300)).failsBySilence()).toBe(false)
  })

  it('is a silence if it must last longer, or if the bug needs no fault', () => {
    expect(createTest(ms(50)).failsBySilence()).toBe(true)
    expect(createTest(ms(300), false).failsBySilence()).toBe(true)
  })

  it('does not keep a client from waiting, and is tried once', () => {
    const silence = createTest(ms(50))
    silence.failsBySilence()
    const { count } = silence.probes
    expect([silence.allowsWaiting(), silence.allowsSlicing()]).toEqual([true, false])
    expect(silence.probes.count).toBe(count)
  })
})
