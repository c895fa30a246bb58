// Every front end refuses nodes that share memory, also on paths that few runs take.

import * as fc from 'fast-check'
import {
  always,
  cluster,
  crashes,
  defineNode,
  each,
  ms,
  scenario,
  seconds,
  simulate,
} from 'lightcone'
import { check } from 'lightcone/fast-check'
import { program } from 'lightcone/host'
import { CheckedRuns } from '../../../src/search/runs/checked-runs.ts'
import 'lightcone/vitest'
import { expect, it } from 'vitest'
import { Campaign, listSeeds, runCampaign } from '../../../src/search/campaign/campaign.ts'
import { GuidedSearch } from '../../../src/search/guided/guided-search.ts'
import { verify } from '../../../src/search/verify/verify.ts'
import { runOnce } from '../../real-code/inline/run-once.ts'

const refusal = /share no memory|that the node owns/

/** n2 acknowledges a request by writing into it, where only n1's state holds it. */
const createNode = (shouldSend = (_state, _ctx) => true) =>
  defineNode('node', {
    initial: () => ({ request: { isDone: false }, boots: 0 }),
    persistent: ['boots'],
    boot(state, ctx) {
      state.boots++
      if (ctx.self !== 'n1' || !shouldSend(state, ctx)) return
      ctx.send('n2', { type: 'request', request: state.request })
    },
    on: {
      request(_state, { request }) {
        request.isDone = true
      },
    },
  })

const createScenario = (node = createNode(), parts = {}) =>
  scenario({
    title: 'Shared request',
    nodes: cluster(2, node()),
    until: seconds(1),
    verify: {},
    holds: [
      always(
        'started',
        node,
        each(({ boots }) => boots >= 0),
      ),
    ],
    ...parts,
  })

it.for(
  Object.entries({
    simulate: () => simulate(createScenario(), { seed: 1 }),
    toUphold: () => expect(createScenario()).toUphold({ seeds: 1, corpus: false }),
    check: () => check(createScenario(), { runs: 1, corpus: false }),
    verify: () => verify(createScenario()),
  }),
)('%s refuses it', ([, execute]) => {
  expect(execute).toThrow(refusal)
})

it('simulated refuses it in handler nodes', async () => {
  const node = createNode()()
  const body = (sim) => {
    for (const name of ['n1', 'n2']) sim.node(name, node)
    return sim.sleep(seconds(1))
  }
  await expect(runOnce(body)).rejects.toThrow(refusal)
})

it('a campaign checks the first run that sends a rare message', () => {
  const model = createScenario(createNode((_state, ctx) => ctx.random.chance(1, 20)))
  const run = (last) => runCampaign(model, { seeds: listSeeds(1, last), firstGuidedRun: null })
  expect(run(1).batch.passed).toBe(1)
  expect(() => run(63)).toThrow(refusal)
})

it('a campaign in parts repeats the same runs as a whole one', async () => {
  const model = createScenario()
  const select = (runs) => {
    const whole = new CheckedRuns(model)
    return runs.filter((run) => whole.add(run))
  }
  const run = fc.record({
    isChecked: fc.boolean(),
    paths: fc.subarray([...'abcdef'], { maxLength: 2 }),
  })
  await fc.assert(
    fc.property(fc.array(fc.array(run)), (parts) => {
      const visits = parts.flatMap((runs) => {
        const part = new CheckedRuns(model, 1)
        expect(runs.some((run) => part.add(run))).toBe(false)
        return part.firstVisits
      })
      expect(select(visits)).toEqual(select(parts.flat()))
    }),
    { numRuns: 30 },
  )
})

it('a guided search checks the first run that takes a path after crashes', () => {
  const model = createScenario(
    createNode(({ boots }) => boots > 1),
    { faults: [crashes({ nodes: ['n1'], atMost: 1, every: ms(300), downFor: [1, 2] })] },
  )
  const campaign = new Campaign(model)
  const search = new GuidedSearch(model)
  expect(() =>
    [...listSeeds(1, 20)].map((number) => campaign.runGuidedRun(search, number)),
  ).toThrow(refusal)
})

it('options that no state holds may be mutated in a single run, but not in a campaign', () => {
  const node = defineNode('node', {
    initial: () => ({ rank: 0 }),
    boot: (state, ctx) => (state.rank = ctx.options.members.push(ctx.self)),
  })
  const model = scenario({ title: 'Options', nodes: cluster(2, node({ members: [] })), until: 1 })
  expect(simulate(model, { seed: 1 }).verdict).toBe('passed')
  expect(() => runCampaign(model, { seeds: [1], firstGuidedRun: null })).toThrow(
    'ctx.options.members of n1',
  )
})

it('a handler must be synchronous beside a real program too', { tags: 'slow' }, () => {
  const node = defineNode('node', {
    initial: () => ({}),
    boot: () => {
      Promise.resolve().then(() => {})
    },
  })
  const nodes = { n1: node(), n2: program('./mistaken-program.ts') }
  expect(() => simulate(scenario({ title: 'Mixed', nodes, until: 1 }), { seed: 1 })).toThrow(
    'to be synchronous',
  )
})
