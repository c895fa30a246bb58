import {
  always,
  cluster,
  defineNode,
  defineVariant,
  ms,
  type NodeSpec,
  raft,
  scenario,
  simulate,
} from 'lightcone'
import { expect, it } from 'vitest'
import { listBatchDiagnostics } from '../../../src/search/campaign/batch-diagnostics.ts'
import { listSeeds, runCampaign } from '../../../src/search/campaign/campaign.ts'
import { countDepartures } from '../../../src/search/departures/departure-count.ts'
import { applyLevels } from '../../../src/simulator/kernel/diagnostics.ts'

const die = defineNode<{ roll: number }, never, object, 'roll'>('die', {
  initial: () => ({ roll: 0 }),
  boot: (_state, ctx) => ctx.after(ms(1), 'roll'),
  timeout: {
    roll(state, ctx) {
      state.roll = ctx.random.int(1, 6)
    },
  },
})

const createWorld = (spec: NodeSpec, count = 1) =>
  scenario({
    title: 'A variant',
    nodes: cluster(count, spec),
    holds: count === 1 ? [always('at most 7', die, ([state]) => state!.roll <= 7)] : [],
    until: ms(500),
  })

function runSeeds(world: ReturnType<typeof createWorld>, last: number, countsDepartures = true) {
  const seeds = listSeeds(1, last)
  const { batch } = runCampaign(world, { seeds, firstGuidedRun: null, countsDepartures })
  const notes = applyLevels(listBatchDiagnostics(world, batch), 'error')
  return { batch, note: notes.find(({ code }) => code === 'departures') }
}

it('a pass says in how many of its first 100 runs the variant departed, and stays the same', () => {
  const loaded = defineVariant(die, {
    timeout: {
      roll(state, _ctx, _key, next) {
        next()
        if (state.roll === 6) state.roll++
      },
    },
  })
  const world = createWorld(loaded())
  const sevens = [...listSeeds(1, 100)].filter(
    (seed) => Object(simulate(world, { seed }).states.n1).roll === 7,
  )
  const { batch, note } = runSeeds(world, 120)
  expect(note).toMatchObject({
    level: 'note',
    message: `the variant differed from the unchanged code in ${sevens.length} of 100 compared runs.`,
  })
  expect(sevens.length).toBeGreaterThan(0)
  expect(batch.hash).toBe(runSeeds(world, 120, false).batch.hash)
})

it('counts the runs that could not be compared separately', () => {
  const invoking = defineVariant(die, { timeout: { roll: (_state, ctx) => ctx.invoke('x') } })
  expect(runSeeds(createWorld(invoking()), 2).note!.message).toContain(
    'in 0 of 2 compared runs; in 2 others, some steps could not be compared',
  )
})

it('does not count a repetition that took another course as compared', () => {
  const world = createWorld(
    defineVariant(die, { timeout: { roll: (_state, _ctx, _key, next) => next() } })(),
  )
  const run = simulate(world, { seed: 1 })
  const otherCourse = { ...run, hash: simulate(createWorld(die(), 2), { seed: 1 }).hash }
  expect(countDepartures(world, run).unknown).toBe(0)
  expect(countDepartures(world, otherCourse).unknown).toBe(1)
})

it('finds the departure of a replaced rule', () => {
  const refusing = defineVariant(raft, { rules: { isUpToDate: () => false } })
  expect(runSeeds(createWorld(refusing(), 3), 2).note!.message).toContain('in 2 of 2')
})

it('says nothing without a variant', () => {
  expect(runSeeds(createWorld(die()), 2).note).toBeUndefined()
})
