import {
  always,
  at,
  cluster,
  constant,
  defineNode,
  defineProgram,
  explain,
  explanationText,
  kilobytes,
  megabytes,
  ms,
  percent,
  scenario,
  slow,
  uniform,
} from 'lightcone'
import { expect, it } from 'vitest'
import { createSavedSteps } from '../../../src/failures/regression/step-replay.ts'
import { recordSteps } from '../../../src/failures/steps/record-steps.ts'
import { checkSavedSteps } from '../../../src/failures/steps/saved-steps.ts'
import { sliceSteps } from '../../../src/failures/steps/slice.ts'
import { SliceRun } from '../../../src/failures/steps/slice-run.ts'
import { SteeredRun } from '../../../src/failures/steps/steered-run.ts'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { fixedPlan } from './scenarios.ts'

const client = defineNode('client', {
  initial: () => ({}),
  boot(_state, ctx) {
    for (const id of [1, 2, 3]) ctx.after(ms(id * ctx.options.every), 'put', `${id}`)
  },
  timeout: { put: (_state, ctx, id) => ctx.broadcast({ type: 'put', id }, ['n1', 'n2']) },
})

const store = defineNode('store', {
  initial: () => ({ written: {} }),
  on: {
    put(_state, { id }, ctx) {
      ctx.work(ctx.options.cost, { type: 'written', id })
    },
    written(state, { id }) {
      state.written[id] = true
    },
  },
})

const generator = defineProgram('store', {
  initial: () => ({ written: {} }),
  *run(state, ctx) {
    for (;;) {
      const { id } = (yield* ctx.receive()).message
      yield* ctx.work(ctx.options.cost)
      state.written[id] = true
    }
  },
})

function createStores({ kind = store, cost = ms(5), every = 50, ...settings } = {}) {
  return scenario({
    title: 'Slow writes',
    nodes: { ...cluster(2, kind({ cost })), c: client({ every }) },
    network: { latency: constant(fixedPlan.network.latency), loss: percent(1) },
    until: ms(500),
    holds: [always('no third', kind, ([first]) => !first.written[3])],
    ...settings,
  })
}

const listSlice = (world) =>
  sliceSteps(world, recordSteps(world, fixedPlan), { budget: 100_000, isPrinted: true })
    .filter(({ node }) => node !== 'c')
    .map(({ node, kind }) => `${node} ${kind}`)

it.each([
  ['a fixed cost', {}],
  ['no cost', { cost: 0 }],
  ['a random cost', { cost: uniform(ms(1), ms(9)) }],
  ['a disk', { cost: { disk: kilobytes(5) }, hardware: { disk: megabytes(1) } }],
  ['a busy node', { handling: ms(8) }],
  ['a generator', { kind: generator }],
])('work with %s is sliced, and saved as steps', (_, options) => {
  const world = createStores(options)
  expect(listSlice(world)).toEqual(['n1 deliver', 'n1 work'])
  const saved = createSavedSteps(world, recordSteps(world, fixedPlan).run)
  checkSavedSteps(saved, 'steps')
  expect(saved.taken.at(-1)[0]).toBe('work')
})

it('a slice keeps the jobs that delay a needed one', () => {
  const slice = listSlice(createStores({ every: 1 }))
  expect(slice.filter((step) => step === 'n1 work')).toHaveLength(3)
})

it('in a slice, a job cannot overtake those that it waits for', () => {
  const world = createStores({ every: 1 })
  const { steps, run } = recordSteps(world, fixedPlan)
  const execute = (some) => new SliceRun(world, fixedPlan, some).execute(run.endedAt)
  expect(execute(steps)).toBeDefined()
  expect(
    execute(steps.filter((step) => step.kind !== 'work' || step === steps.at(-1))),
  ).toBeUndefined()
})

it('steering waits for a queued job of a slow node', () => {
  const faults = [at(0, slow('n1', 3))]
  const world = createStores({ every: 1, faults })
  const { steps, ...list } = recordSteps(world, { ...fixedPlan, faults })
  const fewer = steps.filter((step) => step.kind !== 'work' || step === steps.at(-1))
  const steered = new SteeredRun(
    new FaultModel(world),
    { ...list, steps: fewer },
    { timing: 'earliest', eventsMax: 100 },
  )
  expect(steered.execute().violations[0].at).toBe(list.run.endedAt)
})

it('a report connects a job with the step that started it', () => {
  expect(explanationText(explain(createStores(), fixedPlan, 'no third'))).toMatch(
    /steps suffice.* 2\. .*starts work written\n.*has done written \{id: "1"\} \(started in step 2\)/s,
  )
})
