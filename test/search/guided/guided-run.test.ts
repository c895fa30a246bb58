import {
  at,
  chaos,
  cluster,
  crash,
  crashes,
  defineNode,
  delayMessages,
  type FaultGenerator,
  faultTrigger,
  lateMessages,
  ms,
  partition,
  pause,
  type Scenario,
  seconds,
  simulate,
} from 'lightcone'
import { expect, it } from 'vitest'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { GuidedRun } from '../../../src/search/guided/guided-run.ts'
import { listTurns } from '../../../src/search/guided/strategy/strategy.ts'
import { filterByBudget } from '../../../src/simulator/faults/budget.ts'
import { atCall } from '../../../src/simulator/faults/call-fault.ts'
import { cases } from '../../cases.ts'
import { plainRaft } from './scenarios.ts'

const healAt = seconds(1.5)
const servers = ['n1', 'n2', 'n3']

/** Executes guided runs of a short Raft scenario, and returns each with its plan. */
function record(faults: Scenario['faults'], count: number, options = {}, otherNodes = {}) {
  const base = plainRaft(undefined, faults)
  const nodes = { ...base.nodes, ...otherNodes }
  const scenario = { ...base, nodes, healAt, until: seconds(2), holds: [] }
  const faultModel = new FaultModel(scenario)
  const turns = listTurns(faultModel, {
    hasDatagrams: true,
    settlesEarly: false,
    broadcasts: ['requestVote'],
    announcements: [],
    glueSteps: [],
  })
  return Array.from({ length: count }, (_, number) => {
    const identity = { seed: `game ${number}`, kind: turns[number % turns.length] }
    const guided = new GuidedRun(scenario, faultModel, identity, options, true)
    const run = guided.execute()
    return { scenario, run, plan: guided.toPlan(run) }
  })
}

const listSteps = ({ trace }) =>
  [...trace.events]
    .filter(({ kind }) => ['deliver', 'timeout', 'boot', 'crash'].includes(kind))
    .map(({ at, kind, node, peer }) => `${at} ${kind} ${node} ${peer}`)
    .join('\n')

function expectSameReplays(runs: ReturnType<typeof record>) {
  for (const { scenario, run, plan } of runs) {
    const replayed = simulate(scenario, { plan, record: true })
    expect(listSteps(replayed)).toBe(listSteps(run))
    expect(replayed.history).toEqual(run.history)
  }
}

it('ends all faults and delivers all late messages by healAt', { tags: 'slow' }, () => {
  const runs = record([chaos()], 20)
  expect(runs.flatMap(({ plan }) => plan.pins ?? []).length).toBeGreaterThan(100)
  for (const { scenario, plan } of runs) {
    for (const { at, fault } of plan.faults) expect(at + fault.lasts).toBeLessThan(healAt)
    const { sent } = simulate(scenario, { plan, recordSent: true })
    const pinned = new Set(plan.pins?.map(({ from, to, nth }) => `${from} ${to} ${nth}`))
    const lateArrivals = sent
      .filter(({ from, to, nth }) => pinned.has(`${from} ${to} ${nth}`))
      .flatMap(({ at, arrivals }) => arrivals.map((delay) => at + delay))
    // The margin is the network's own latency.
    expect(Math.max(...lateArrivals)).toBeLessThanOrEqual(healAt + ms(10))
  }
})

it('lists its decisions in a plan that gives the same steps, also within a microsecond', {
  tags: 'slow',
}, () => {
  const delays = [200, 800].map((start) =>
    at(ms(start), delayMessages({ to: ['n1', 'n2'], by: ms(100), lasts: ms(300) })),
  )
  const cut = at(ms(200), partition([['n1'], ['n2']], { lasts: ms(800) }))
  const runs = [
    ...record([chaos(), lateMessages(), cut], cases(300, 20), { record: true }),
    ...record([chaos()], cases(600, 60), { record: true }),
    ...record([chaos(), lateMessages(), ...delays], cases(300, 20), { record: true }),
  ]
  expectSameReplays(runs)
})

const cutOffFirst = faultTrigger('cut off n1', {
  every: ms(250),
  onTimer: () => partition([['n1'], ['n2', 'n3']], { lasts: ms(50) }),
})

/** Once a connection is used, a guided run injects partitions instead of emulating them. */
const greeter = defineNode('greeter', {
  client: true,
  initial: () => ({}),
  boot: (_state, ctx) => ctx.send(ctx.connect(ctx.peers[0]), { type: 'hello' }),
  on: { hello() {} },
})

const atFirstAppends = (action) =>
  servers.flatMap((from, index) =>
    [1, 2, 3, 4, 5, 6, 7, 8, 9, 10].map((nth) =>
      atCall({ from, to: servers.at(index - 1), name: 'appendEntries', nth }, 'request', action),
    ),
  )

it.each([
  ['a fault trigger injects partitions', [cutOffFirst], {}],
  ['it injects partitions itself', [], cluster(2, greeter(), 'g')],
  ['faults drop calls', atFirstAppends({ type: 'drop' }), {}],
  ['faults hold calls back', atFirstAppends({ type: 'hold', by: ms(30) }), {}],
])('delivers the same late messages as its replay if %s', { tags: 'slow' }, (_, faults, nodes) => {
  const all = [chaos(), lateMessages(), ...faults]
  expectSameReplays(record(all, cases(300, 20), { record: true }, nodes))
})

it("keeps to each generator's nodes, durations and budget, and keeps explicit faults", {
  tags: 'slow',
}, () => {
  const explicit = at(ms(300), pause('n3', { lasts: ms(50) }))
  const generator = crashes({ every: ms(500), downFor: [ms(20), ms(100)], nodes: ['n1', 'n2'] })
  const plans = record([explicit, generator], 20).map(({ plan }) => plan)
  expect(Math.max(...plans.map(({ faults }) => faults.length))).toBeGreaterThan(8)
  for (const { faults, pins } of plans) {
    expect(faults).toContain(explicit)
    expect(pins).toBeUndefined()
    const injected = faults.filter((fault) => fault !== explicit)
    expect(filterByBudget(injected, servers, { atMost: 1 })).toEqual(injected)
    for (const { fault } of injected) {
      expect(fault).toMatchObject({ type: 'crash', node: expect.stringMatching(/n[12]/) })
      expect(fault.lasts).toBeGreaterThanOrEqual(ms(20))
      expect(fault.lasts).toBeLessThanOrEqual(ms(100))
    }
  }
})

it('injects no more crashes than a generator without a budget draws', () => {
  const oneCrash: FaultGenerator = {
    name: 'one crash',
    kinds: ['crash'],
    generate: (random) => [at(random.int(0, ms(900)), crash('n1', { lasts: ms(30) }))],
  }
  const counts = record([oneCrash], 10).map(({ plan }) => plan.faults.length)
  expect(Math.max(...counts)).toBe(1)
})

it('loses no chosen messages if the budget counts partitions', () => {
  for (const { plan } of record([chaos({ countPartitions: true })], 15)) {
    expect(plan.pins?.filter(({ arrivals }) => arrivals.length === 0) ?? []).toEqual([])
    expect(filterByBudget(plan.faults, servers, { atMost: 1, countPartitions: true })).toEqual(
      plan.faults,
    )
  }
})
