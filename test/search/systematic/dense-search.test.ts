import * as fc from 'fast-check'
import { defineNode, defineProgram, ms, races, scenario, seconds, serviceFaults } from 'lightcone'
import { check, plans } from 'lightcone/fast-check'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { createCorpus } from '../../front-ends/testing/temporary-corpus.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'

const faults = [serviceFaults({ kinds: ['drop'] })]
const operations = fc.array(fc.integer({ min: 1, max: 9 }))

/** A systematic run has at most two faults, and so causes at most two timeouts. */
const tolerate = (timeoutsMax: number) => async (sim: Sim) => {
  sim.node('store', (node) => node.onMessage(() => 'ok'))
  let timeouts = 0
  for (const value of sim.operations)
    await sim.call('store', { type: 'put', value }).catch(() => timeouts++)
  if (timeouts > timeoutsMax) throw new Error('too many timeouts')
}

const run = (options: SimulatedOptions, timeoutsMax = 2) =>
  simulated({ operations, faults, seeds: 20, corpus: false, ...options }, tolerate(timeoutsMax))

test('a failure of a dense run is shrunk, saved and replayed', { tags: 'slow' }, async () => {
  const { corpus, readPlans } = createCorpus()
  const error = await catchFailure(run({ corpus, title: 'dense' }))
  expect(error.message).toContain('long workloads and many faults')
  expect(readPlans()).toMatchObject([{ operations: { test: [1, 1, 1] }, faults: [{}, {}, {}] }])
  await expect(run({ corpus, title: 'dense' })).rejects.toThrow('still fails')
  expect((await catchFailure(run({ seed: error.seed }))).hash).toBe(error.hash)
})

test.for([
  ['an arbitrary', operations],
  ['a function', (random) => Array(random.int(0, 10)).fill(1)],
] as [string, SimulatedOptions['operations']][])(
  'with %s, dense runs have long lists, and faults at their late calls',
  { tags: 'slow' },
  async ([, operations]) => {
    const { failingRuns } = await run({ operations, seeds: 24, fails: /too many/ }, 0)
    const dense = failingRuns.filter(({ plan }) => plan.seed.startsWith('dense'))
    expect(dense.length).toBeGreaterThan(2)
    for (const { plan } of dense) expect(plan.operations.test!.length).toBeGreaterThan(6)
    const faults = dense.flatMap(({ callFaults }) => callFaults!)
    expect(faults.filter(({ nth }) => nth > 4).length).toBeGreaterThan(faults.length / 3)
  },
)

test('a pass counts its dense runs, which need operations and faults at calls', {
  tags: 'slow',
}, async () => {
  const count = async (options: SimulatedOptions) =>
    (await run({ seeds: 4, ...options }, Infinity)).callCoverage?.denseRuns
  expect(await count({})).toBe(4)
  expect(await count({ faults: [races()] })).toBe(4)
  expect(await count({ faults: [] })).toBeUndefined()
})

test('shards have different dense runs', async () => {
  const listSeeds = async (shard: string) =>
    (await run({ shard, seeds: 4, fails: /too many/ }, 0)).failingRuns
      .map(({ plan }) => plan.seed)
      .filter((seed) => seed.startsWith('dense'))
  const [first, second] = [await listSeeds('1/2'), await listSeeds('2/2')]
  expect([first.length, second.length]).not.toContain(0)
  expect(first.filter((seed) => second.includes(seed))).toEqual([])
})

test('check() has dense runs', { tags: 'slow' }, () => {
  const store = defineNode<object, { type: 'put' }>('store', {
    initial: () => ({}),
    on: { put: (_, message, ctx) => ctx.reply(message) },
  })
  const client = defineProgram<{ timeouts: number }, { type: 'put' }>('client', {
    client: true,
    initial: () => ({ timeouts: 0 }),
    operations: () => [],
    *run(state, ctx) {
      for (const _ of ctx.operations)
        if ((yield* ctx.call('store', { type: 'put' }, ms(100))) === null && ++state.timeouts > 2)
          throw new Error('too many timeouts')
    },
  })
  const nodes = { store: store(), client: client() }
  const subject = scenario({ title: 'dense', nodes, faults, until: seconds(10) })
  const plan = plans(subject, { operations: { client: operations } })
  expect(() => check(subject, { plan, runs: 20, seed: 1, corpus: false })).toThrow(
    'long workloads and many faults',
  )
})
