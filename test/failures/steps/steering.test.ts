import { at, crash, crashes, ms, partitions, percent, simulate, uniform } from 'lightcone'
import { expect, it } from 'vitest'
import { describeFaultRate } from '../../../src/failures/explain/fault-rate.ts'
import { recordSteps } from '../../../src/failures/steps/record-steps.ts'
import { removeReplaceableEntries } from '../../../src/failures/steps/replaceable-entries.ts'
import { ShortestRun } from '../../../src/failures/steps/shortest-run.ts'
import { addSteeringNote, readSteeringNote } from '../../../src/failures/steps/steering.ts'
import { createRequests, createRounds, fixedPlan, pinLosses } from './scenarios.ts'

const addNote = (world, plan, necessary) =>
  addSteeringNote(simulate(world, { plan }), {
    necessary: new Set(necessary),
    shorteningLosses: 0,
    isComplete: true,
  })

it('the note on what a plan needs is ignored once the plan or the code has changed', () => {
  const plan = addNote(createRounds(), { ...fixedPlan, network: pinLosses('n1', 'n2', 1) }, [
    'pin#1',
  ])
  const read = (edit, change) =>
    readSteeringNote(simulate(createRounds(edit), { plan: { ...plan, ...change } }))
  expect(read({}, {}).necessary).toEqual(new Set(['pin#1']))
  expect(read({ hasGossip: true }, {})).toBeUndefined()
  // The run is the same, but `pin#1` is another pin.
  expect(read({}, { network: pinLosses('n1', 'n2', 999, 1) })).toBeUndefined()
})

it('losses that only shorten a guided run raise no warning about the rate of faults', () => {
  const faults = [partitions({ every: ms(300), lastFor: [ms(5), ms(10)] })]
  const world = createRounds({}, { faults })
  const plan = { ...fixedPlan, seed: 'game 1', network: pinLosses('n1', 'n2', 1, 5) }
  expect(describeFaultRate(world, addNote(world, plan, ['pin#1', 'pin#2']))).toHaveLength(1)
  expect(describeFaultRate(world, addNote(world, plan, ['pin#1']))).toEqual([])
})

it('only what was tested is called needed, and the other faults leave the plan', () => {
  const world = createRequests(
    {
      persistent: ['boots'],
      initial: () => ({ error: '', boots: 0 }),
      boot(state) {
        state.boots++
      },
      on: {
        get(state) {
          if (state.boots > 1) state.error = 'restarted'
        },
      },
    },
    {
      network: { latency: uniform(ms(1), ms(2)), loss: percent(1) },
      faults: [
        { when: ({ s }) => s.boots > 9, fault: crash('s') },
        crashes({ every: ms(100), downFor: [ms(1), ms(2)] }),
      ],
    },
  )
  const plan = {
    ...fixedPlan,
    faults: [1, 300].map((time) => at(ms(time), crash('s', { lasts: ms(1) }))),
    conditions: [0],
    operations: { c: [5, 50].map((after) => ({ after: ms(after), input: {} })) },
  }
  const best = new ShortestRun(world, recordSteps(world, plan), plan, { cost: 0, trials: 0 }, true)
  const { necessary, isComplete } = removeReplaceableEntries(best, { stop: () => false })
  expect([[...necessary], isComplete]).toEqual([['fault#1'], true])
  expect(best.current.plan).toMatchObject({ faults: [plan.faults[0]], conditions: [] })
})
