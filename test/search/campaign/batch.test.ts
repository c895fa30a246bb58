import * as fc from 'fast-check'
import {
  always,
  at,
  chaos,
  cluster,
  crash,
  crashes,
  defineNode,
  ms,
  noCrash,
  oneIn,
  planOf,
  scenario,
  seconds,
  simulate,
  sometimes,
} from 'lightcone'
import { expect, it } from 'vitest'
import { findUnexpectedViolation } from '../../../src/front-ends/testing/property-under-test.ts'
import {
  type Batch,
  batchFromRun,
  emptyBatch,
  mergeBatches,
} from '../../../src/search/campaign/batch.ts'
import { evaluateBatch } from '../../../src/search/campaign/batch-verdict.ts'
import { Campaign } from '../../../src/search/campaign/campaign.ts'
import { listFaultKinds } from '../../../src/search/fault-model/possible-faults.ts'

const dice = defineNode<{ eyes: number }, { type: 'roll' }, Record<never, never>, 'roll'>('dice', {
  initial: () => ({ eyes: 1 }),
  boot: (_state, ctx) => ctx.after(ms(1), 'roll'),
  timeout: {
    roll(state, ctx) {
      state.eyes = ctx.random.int(1, 6)
      if (state.eyes === 6) ctx.note('a six')
      ctx.send('table', { type: 'roll' })
    },
  },
})

const table = defineNode<{ rolls: number }, { type: 'roll' }>('table', {
  initial: () => ({ rolls: 0 }),
})

const gambler = defineNode('gambler', { client: true, initial: () => ({}) })

const noSix = always('no six', dice, ([state]) => state?.eyes !== 6)
const noFive = always('no five', dice, ([state]) => state?.eyes !== 5)
const noSeven = always('no seven', dice, ([state]) => (state?.eyes ?? 0) < 7)

const rolled = scenario({
  title: 'A die is rolled',
  nodes: { n1: dice(), table: table() },
  network: { loss: oneIn(3), duplication: oneIn(1_000_000) },
  faults: [at(ms(500), crash('n1'))],
  until: seconds(1),
  holds: [noSix, noSeven],
  violates: [noFive],
  reaches: [sometimes('a six'), sometimes('a seven')],
})

const batches = Array.from({ length: 60 }, (_, seed) =>
  batchFromRun(rolled, simulate(rolled, { seed })),
)

function mergeAll(batchList: readonly Batch[]): Batch {
  return mergeBatches(emptyBatch(rolled), ...batchList)
}

const combined = mergeAll(batches)

it('merges to the same result however its seeds are divided and ordered', async () => {
  const shuffled = fc.shuffledSubarray(batches, { minLength: batches.length })
  const cut = fc.nat(batches.length)
  await fc.assert(
    fc.property(shuffled, cut, (order, at) => {
      const batchList = mergeBatches(mergeAll(order.slice(0, at)), mergeAll(order.slice(at)))
      expect(JSON.stringify(batchList)).toBe(JSON.stringify(combined))
    }),
    { numRuns: 50 },
  )
})

it('has a different hash if one seed is missing', () => {
  expect(mergeAll(batches.slice(1)).hash).not.toBe(combined.hash)
})

it('sorts failures by seed and counts the runs', () => {
  const seeds = combined.failures.map(({ seed }) => Number(seed))
  expect(seeds.length).toBeGreaterThan(1)
  expect(seeds).toEqual([...seeds].sort((a, b) => a - b))
  expect(combined.failed).toBe(new Set(seeds).size)
  expect(combined.passed + combined.failed + combined.undecided).toBe(60)
})

it('distinguishes allowed fault kinds that were never injected from injected ones', () => {
  expect(combined.faults.duplication).toBe(0)
  expect(combined.faults.loss).toBeGreaterThan(0)
  expect(combined.faults.crash).toBeGreaterThan(0)
})

it.each([
  [1, undefined, []],
  [2, undefined, ['clog', 'partition', 'partition-isolate', 'partition-oneWay']],
  [
    3,
    undefined,
    ['clog', 'partition', 'partition-bridge', 'partition-isolate', 'partition-oneWay'],
  ],
  [5, ['n1', 'n2'], ['clog', 'partition', 'partition-isolate', 'partition-oneWay']],
])(
  'with %i servers and chaos targeting %j, allows only the feasible link faults',
  (servers, nodes, between) => {
    const testScenario = scenario({
      title: 'Servers and a client',
      nodes: { ...cluster(servers, dice()), gambler: gambler() },
      faults: [chaos(nodes === undefined ? {} : { nodes })],
      until: seconds(1),
    })
    expect(listFaultKinds(testScenario).sort()).toEqual(
      [...between, 'crash', 'degrade', 'pause', 'slow'].sort(),
    )
  },
)

it('reports crashes as unexercised if all nodes are clients', () => {
  const subject = scenario({
    title: 'Clients',
    nodes: { a: defineNode('user', { client: true, initial: () => ({}) })() },
    faults: [crashes({ every: ms(100), downFor: [ms(1), ms(5)] })],
    until: seconds(1),
  })
  expect(evaluateBatch(subject, emptyBatch(subject)).notExercised).toEqual(['fault crash'])
})

it('expects a violation only in the variants that list it', () => {
  const failing = defineNode('failing', { initial: () => ({}), boot: (state) => state.a.b })
  const subject = scenario({ isLegacy: true }, ({ isLegacy }) => ({
    title: 'Legacy',
    nodes: { a: failing() },
    swarm: { isLegacy: [true, false] },
    violates: isLegacy ? [noCrash] : [],
    until: 1,
  }))
  const plans = Array.from({ length: 12 }, (_, seed) => planOf(subject, seed))
  const campaign = new Campaign(subject)
  for (const plan of plans) campaign.run(plan)
  const modern = plans.filter(({ parameters }) => !parameters.isLegacy).length
  expect(modern).toBeGreaterThan(1)
  expect(campaign.batch).toMatchObject({ failed: modern, passed: 12 - modern })
  expect(campaign.failures).toMatchObject([{ count: modern }])
  const runs = plans.map((plan) => campaign.run(plan))
  expect(runs.filter((run) => findUnexpectedViolation(subject, run))).toHaveLength(modern)
})

it('reports violated, missing, unreached and unexercised properties', () => {
  expect(evaluateBatch(rolled, combined)).toEqual({
    statisticalVerdicts: {},
    open: [],
    violated: ['no six'],
    notShown: [],
    notReached: ['a seven'],
    notExercised: ['fault duplication'],
    coverageGaps: [],
  })
  expect(evaluateBatch(rolled, emptyBatch(rolled))).toMatchObject({ notShown: ['no five'] })
})

it('does not repeat a failing run until its message is read', () => {
  let bootCount = 0
  const node = defineNode('counted', {
    initial: () => ({}),
    boot() {
      bootCount++
    },
  })
  const holds = [always('never holds', node, () => 'broken')]
  const failing = scenario({ title: 'Failing', nodes: { n1: node() }, until: ms(1), holds })
  const { failures } = mergeBatches(batchFromRun(failing, simulate(failing, { seed: 1 })))
  expect(bootCount).toBe(1)
  expect(structuredClone(failures)).toMatchObject([{ message: 'broken' }])
  expect(bootCount).toBe(2)
})

it('an expected violation does not make a run that was cut short pass', () => {
  const noRoll = always('no roll', dice, () => false)
  const count = (changes: object) => {
    const subject = { ...rolled, holds: [noSeven], violates: [noRoll], ...changes }
    return batchFromRun(subject, simulate(subject, { seed: 1 }))
  }
  expect(count({})).toMatchObject({ passed: 1, undecided: 0 })
  expect(count({ events: 3 })).toMatchObject({ passed: 0, undecided: 1 })
  expect(count({ events: 3, holds: [] })).toMatchObject({ passed: 1, undecided: 0 })
})

it('counts a violation of the first of two properties with one name', () => {
  const copy = { ...rolled, holds: [noSix, { ...noSeven, name: 'no six' }], violates: [] }
  const campaign = new Campaign(copy)
  campaign.runSeeds(Array.from({ length: 30 }, (_, seed) => seed))
  expect(campaign.batch.properties['no six'].violated).toBeGreaterThan(0)
  expect(evaluateBatch(copy, campaign.batch).violated).toEqual(['no six'])
})
