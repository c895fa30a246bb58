import {
  coordinator,
  defineVariant,
  ms,
  multiPaxosSwarmTest,
  type Plan,
  paxos,
  paxosSwarmTest,
  planOf,
  raft,
  raftSwarmTest,
  type Scenario,
  shrink,
  simulate,
  storeSwarmTest,
  twoPhaseCommitSwarmTest,
  withParameters,
} from 'lightcone'
import { consensusSuite, replicatedLogSuite } from 'lightcone/conformance'
import { check } from 'lightcone/fast-check'
import { describe, expect, it } from 'vitest'
import { Campaign, listSeeds, runCampaign } from '../../../../src/search/campaign/campaign.ts'
import { countAffordableRoughRuns } from '../../../../src/search/campaign/rough-run-budget.ts'
import { selectSearches } from '../../../../src/search/campaign/search-selection.ts'
import { selectVariant } from '../../../../src/simulator/simulation/scenario/swarm.ts'
import { builtIns } from '../../../protocols/conformance/built-in-suites.ts'
import { failsOnlyWhenRough } from './fails-only-when-rough.ts'

const listPlans = (scenario: Scenario, count: number) =>
  Array.from(listSeeds(1, count), (number) => planOf(scenario, `rough run ${number}`))

const listOptions = (scenario: Scenario, plan: Plan, name: string) =>
  Object.values(selectVariant(scenario, plan).nodes).flatMap(({ options }) => options?.[name] ?? [])

const getsRoughRuns = (scenario: Scenario) =>
  selectSearches(scenario, { offered: ['rough'], seedCount: 100, firstNumber: 1 }).searches.length >
  0

describe('a campaign', () => {
  const policy = { seeds: [...listSeeds(1, 20)], firstGuidedRun: 7 }

  it('ends with rough runs, whose failure its seed reproduces', () => {
    const { batch, failures } = runCampaign(failsOnlyWhenRough, policy)
    const [{ plan }] = failures[0]!.runs
    expect(batch).toMatchObject({ seeds: 20, failed: 1, roughRuns: 1 })
    expect(plan).toEqual(planOf(failsOnlyWhenRough, 'rough run 7'))
  })

  it.each([
    ['a light campaign', { effort: 'light' }],
    ['seeds alone', { firstGuidedRun: null }],
  ])('has no rough runs for %s', (_name, changes) => {
    expect(runCampaign(failsOnlyWhenRough, { ...policy, ...changes }).batch.failed).toBe(0)
  })

  it('of check has rough runs', () => {
    expect(() =>
      check(failsOnlyWhenRough, { runs: 20, seed: 1, corpus: false, full: true }),
    ).toThrow('rough run 1, which followed them, fails')
  })

  it('spends a share of its cost on rough runs, and more of it on the command line', () => {
    const { batch } = new Campaign(failsOnlyWhenRough)
    const count = (seeds: number, roughRuns: number, effort) =>
      countAffordableRoughRuns(failsOnlyWhenRough, { ...batch, seeds, roughRuns }, effort)
    expect([count(100, 79, 'full'), count(100, 80, 'full')]).toEqual([1, 0])
    expect([count(100, 21, 'quick'), count(100, 25, 'quick')]).toEqual([1, 0])
    expect(count(40, 10, 'full')).toBe(0)
  })
})

describe('the caller', () => {
  const swarm = raftSwarmTest()
  const suite = builtIns.paxos!.createSuite()

  it.each([
    ['fixes the nemesis', withParameters(swarm, { nemesis: 'restarts' })],
    ['fixes the profile', withParameters(suite, { faults: 'crashes' })],
    ['narrows the profiles', { ...suite, swarm: { ...suite.swarm, faults: ['none'] } }],
    ['turns them off', withParameters(swarm, { rough: false })],
    ['replaces the faults', { ...swarm, faults: [] }],
    ['sets the end', { ...swarm, until: ms(3_000) }],
  ])('gets no rough runs if it %s', (_name, scenario) => {
    expect(getsRoughRuns(scenario)).toBe(false)
  })

  it('keeps its fixed parameters in rough runs, on every node', () => {
    const fixed = { ...withParameters(swarm, { size: 4, snapshotThreshold: 7 }), reaches: [] }
    expect(getsRoughRuns(fixed)).toBe(true)
    for (const plan of listPlans(fixed, 12))
      if (plan.parameters!.nemesis !== 'late entries')
        expect(listOptions(fixed, plan, 'snapshotThreshold')).toEqual([7, 7, 7, 7])
  })

  it('makes every seed rough by fixing the parameter', () => {
    expect(planOf(withParameters(swarm, { rough: true }), 1).parameters).toHaveProperty(
      'localOptions',
    )
    expect(planOf(swarm, 1).parameters).not.toHaveProperty('localOptions')
  })

  it.each(['batch', '{"batch":[]}', '{"bach":[1]}'])(
    'may not pass the local options %s',
    (text) => {
      expect(() => withParameters(swarm, { localOptions: text })).toThrow('localOptions')
    },
  )
})

describe('a rough run of a suite', () => {
  it('lets each server draw the local options, and no others', () => {
    const suite = replicatedLogSuite(raft, {
      swarm: { batch: [1, 64], snapshotChunk: [100, 200] },
      local: ['batch'],
    })
    const countValues = (name: string) =>
      Math.max(...listPlans(suite, 6).map((plan) => new Set(listOptions(suite, plan, name)).size))
    expect([countValues('batch'), countValues('snapshotChunk')]).toEqual([2, 1])
  })

  it.each(['rough', 'localOptions'])(
    "is left out if the server's own option is named %s",
    (name) => {
      const received = new Set<unknown>()
      const suite = replicatedLogSuite(
        (options) => {
          received.add(options[name])
          return raft({ machine: options.machine })
        },
        { swarm: { [name]: ['a', 'b'] } },
      )
      for (const seed of [1, 2, 3, 4, 5, 6]) selectVariant(suite, planOf(suite, seed))
      expect([getsRoughRuns(suite), [...received]]).toEqual([false, ['a', 'b']])
    },
  )

  it('refuses a local option without values', () => {
    expect(() => replicatedLogSuite(raft, { local: ['batch'] as never })).toThrow('in swarm')
  })

  const traits = {
    loss: ({ change }) => change?.loss > 0,
    duplicates: ({ change, duplicate }) => change?.duplication > 0 || duplicate === true,
    delays: ({ type, change }) => type === 'delay' || change?.latency !== undefined,
    crashes: ({ type }) => type === 'crash',
    partitions: ({ type }) => type === 'partition',
    pauses: ({ type }) => type === 'pause',
  }
  it.each(Object.keys(traits))(
    'has every kind of fault but %s, if that is not tolerated',
    { tags: 'slow' },
    (kind) => {
      const suite = consensusSuite(() => paxos({ values: [] }), { tolerates: { [kind]: false } })
      const faults = listPlans(suite, 15).flatMap((plan) => [
        ...plan.faults,
        ...(simulate(suite, { plan }).triggered ?? []),
      ])
      const kinds = Object.keys(traits)
      expect(kinds.filter((name) => faults.some(({ fault }) => traits[name](fault)))).toEqual(
        kinds.filter((name) => name !== kind),
      )
    },
  )

  it('neither delays nor duplicates on ordered links', () => {
    const suite = replicatedLogSuite(raft, { ordered: true })
    const faults = listPlans(suite, 10).flatMap((plan) => plan.faults)
    expect(faults.filter(({ fault }) => traits.delays(fault) || traits.duplicates(fault))).toEqual(
      [],
    )
  })
})

it.each([
  ...[
    raftSwarmTest,
    paxosSwarmTest,
    multiPaxosSwarmTest,
    twoPhaseCommitSwarmTest,
    storeSwarmTest,
  ].map((create) => [create.name, create] as const),
  ...Object.entries(builtIns).map(([name, { createSuite }]) => [name, createSuite] as const),
])('%s passes its first rough runs', { tags: 'slow' }, (_name, create) => {
  const scenario = create()
  for (const plan of listPlans(scenario, 3))
    expect(simulate(scenario, { plan }).verdict, plan.seed).toBe('passed')
})

it('a coordinator that refuses a repeated request is found and shrunk', { tags: 'slow' }, () => {
  const swarm = twoPhaseCommitSwarmTest(
    defineVariant(coordinator, {
      on: {
        begin(state, { request }, ctx, next) {
          const isOpen = Object.values(state.voting).some(({ client }) => client?.node === ctx.from)
          if (request !== state.requests[ctx.from] || isOpen) return next()
          ctx.reply({ type: 'outcome', transaction: '', decision: 'abort', results: {} })
        },
      },
    }),
  )
  const failing = listPlans(swarm, 10).find(
    (plan) => simulate(swarm, { plan }).verdict === 'violated',
  )!
  let trials = 0
  const { plan } = shrink(swarm, failing, 'strict-serializable', { stop: () => ++trials > 40 })
  const saved = JSON.parse(JSON.stringify(plan))
  expect(simulate(swarm, { plan: saved }).violations[0]?.property).toBe('strict-serializable')
  expect(simulate(twoPhaseCommitSwarmTest(), { plan: saved }).violations).toEqual([])
  const countOperations = ({ operations }: Plan) => Object.values(operations).flat().length
  expect(countOperations(plan)).toBeLessThan(countOperations(failing))
})
