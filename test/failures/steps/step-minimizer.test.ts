import {
  at,
  clockDrift,
  constant,
  defineVariant,
  degrade,
  heal,
  ms,
  partition,
  partitions,
  paxos,
  percent,
  planOf,
  raft,
  raftSwarmTest,
  shrink,
  simulate,
  uniform,
  withParameters,
} from 'lightcone'
import { consensusSuite } from 'lightcone/conformance'
import { describe, expect, it } from 'vitest'
import { recordSteps } from '../../../src/failures/steps/record-steps.ts'
import { listSmallerSizes } from '../../../src/failures/steps/smaller-inputs.ts'
import { listDisturbed } from '../../../src/failures/steps/steered-network.ts'
import { minimizeSteps } from '../../../src/failures/steps/step-minimizer.ts'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { createAlarm, createBank, createRounds, findFailures, fixedPlan } from './scenarios.ts'

const latency = uniform(ms(1), ms(5))
const calmPlan = { seed: '1', faults: [], conditions: [], operations: {} }
const options = { budget: 20_000, stop: () => false }

function minimize(world, inputs = {}) {
  return minimizeSteps(world, { ...calmPlan, ...inputs }, 'fits', options).shortest
}

const listSteps = (world, plan, kind) =>
  recordSteps(world, plan).steps.filter((step) => step.kind === kind)

describe('steering', { tags: 'slow' }, () => {
  const drift = at(0, clockDrift('n1', 100_000))

  it.each([
    ['a lossy network', {}, {}],
    ['FIFO links', { network: { latency, loss: percent(1), order: 'fifo' } }, {}],
    ['slow disks', { storage: { persist: ms(2) } }, {}],
    ['a drifting clock', { faults: [drift] }, { faults: [drift] }],
  ])('leaves only the needed deliveries with %s', (_, settings, inputs) => {
    const world = createRounds({}, settings)
    const { plan } = minimize(world, inputs)
    expect(simulate(world, { plan: JSON.parse(JSON.stringify(plan)) }).verdict).toBe('violated')
    expect(listSteps(world, plan, 'deliver').map(({ name }) => name)).toEqual(['ping', 'pong'])
    expect(simulate(createRounds({ fix: 'limit' }, settings), { plan }).violations).toEqual([])
  })

  it('reports that a bug needs none of the losses that shorten its run', () => {
    const { plan, steering } = minimize(createRounds())
    const lost = plan.network.pins.filter(({ arrivals }) => arrivals.length === 0)
    expect(lost).not.toEqual([])
    expect(steering).toMatchObject({ necessary: new Set(), shorteningLosses: lost.length })
  })

  it('leaves a steered plan as it is, and still knows what its bug needs', () => {
    const world = createRounds({}, { swarm: { size: [2, 3] } })
    const { plan, steering } = shrink(world, { ...calmPlan, parameters: { size: 3 } }, 'fits')
    expect(steering.isComplete).toBe(true)
    expect(shrink(world, JSON.parse(JSON.stringify(plan)), 'fits')).toMatchObject({
      plan,
      steering,
    })
  })

  it('keeps timers within their range, also after the range has changed', () => {
    const { plan } = minimize(createRounds())
    expect(plan.timers.length).toBeGreaterThan(0)
    for (const period of [ms(20), ms(50)])
      for (const { delay } of listSteps(createRounds({ period }), plan, 'timeout'))
        expect(delay).toSatisfy((time) => time >= period && time <= 2 * period)
  })

  it('loses nothing where nothing may be lost', () => {
    const world = createRounds({}, { network: { latency } })
    const { sent } = simulate(world, { plan: minimize(world)?.plan ?? calmPlan, recordSent: true })
    expect(sent.filter(({ arrivals }) => arrivals.length !== 1 || arrivals[0] > ms(5))).toEqual([])
  })

  it('adds no pins to a failure whose slice is short', () => {
    expect(minimize(createRounds(), { network: { latency: ms(1), pins: [] } })).toBeUndefined()
  })

  it.each([
    ['within the range of its workload', (random) => random.int(ms(150), ms(900)), ms(200)],
    ['unless its time is prescribed', () => ms(805), ms(805)],
  ])('starts an operation earlier, %s', (_, drawTime, start) => {
    const late = { ...calmPlan, operations: { alarm: [{ at: ms(805) }] } }
    const { plan } = shrink(createAlarm(drawTime), late, 'silent')
    expect(plan.operations.alarm).toEqual([{ at: start }])
  })

  it('tries the smaller sizes of a swarm', () => {
    const world = createRounds({}, { swarm: { size: [1, 2, 5] } })
    expect(minimize(world, { parameters: { size: 5 } }).plan.parameters).toEqual({ size: 2 })
  })

  it.each([[[100, 200, 300, 400, 500, 600, 700]], [[1, 2, 3, 4, 5, 6, 700]]])(
    'leaves one retried operation of %j',
    (amounts) => {
      const bank = createBank(amounts)
      const [run] = findFailures(bank, 1, ({ states }) => states.bank.applied.length > 7)
      const { plan } = shrink(bank, run.plan, 'once')
      expect(plan.operations.client).toHaveLength(1)
      expect(plan.network.pins).toEqual([{ from: 'bank', to: 'client', nth: 1, arrivals: [] }])
    },
  )
})

it('a smaller size removes the nodes of every kind that it counts', () => {
  const suite = consensusSuite(() => paxos({ values: [] }), { servers: [3, 5] })
  const parameters = { servers: 5, faults: 'none' }
  const plan = {
    ...planOf(withParameters(suite, parameters), 1),
    parameters,
    nodes: [1, 2, 3, 4, 5].flatMap((index) => [`n${index}`, `c${index}`]),
  }
  const lists = [...listSmallerSizes(suite, 'agreement', { plan, steps: [], losses: [] })]
  expect(lists.map((list) => list.plan.nodes)).toEqual([['n1', 'c1', 'n2', 'c2', 'n3', 'c3']])
})

describe('the limits of steering', () => {
  const faults = [partitions({ every: ms(100), lastFor: [ms(5), ms(30)] })]
  const world = createRounds({ fix: 'limit' }, { network: { latency }, faults, healAt: ms(200) })
  const allows = (positions, arrivals) => {
    const pins = positions.map((nth) => ({ from: 'n1', to: 'n2', nth, arrivals }))
    const plan = { ...calmPlan, network: { latency: ms(1), pins } }
    return (
      new FaultModel(world).listDisallowedPins(simulate(world, { plan, recordSent: true }))
        .length === 0
    )
  }

  it('ignore the steps of nodes that a smaller variant lacks', () => {
    const steps = listSteps(createRounds(), minimize(createRounds()).plan, 'deliver').map(
      (step) => ({ ...step, from: 'n9' }),
    )
    expect(steps).not.toEqual([])
    expect(listDisturbed(new FaultModel(world), { steps, losses: [] }).size).toBe(0)
  })

  it('allow a loss that a partition could cause', () => {
    expect(allows([1], [])).toBe(true)
  })

  it.each([
    ['an outage longer than any partition', [1, 2, 3, 4, 5, 6, 7], []],
    ['a loss after the faults have ended', [22], []],
    ['a late message', [1], [ms(6)]],
    ['an early message', [1], [1]],
    ['a duplicate', [1], [ms(1), ms(2)]],
  ])('refuse %s', (_, positions, arrivals) => {
    expect(allows(positions, arrivals)).toBe(false)
  })
})

it.each([
  ['while it lasts', [], [true, true]],
  ['until it is healed', [at(ms(1), heal())], [false, false]],
])('steering may do what a prescribed degradation does, %s', (_, more, expected) => {
  const change = { latency: constant(ms(90)), loss: percent(50) }
  const faults = [at(0, degrade(change, { from: ['n1'], lasts: ms(45) })), ...more]
  const world = createRounds({}, { network: { latency }, faults })
  const allows = (from, nth) =>
    [[], [ms(90)]].map((arrivals) => {
      const network = { latency: ms(1), pins: [{ from, to: 'n3', nth, arrivals }] }
      const run = simulate(world, { plan: { ...calmPlan, network }, recordSent: true })
      return new FaultModel(world).listDisallowedPins(run).length === 0
    })
  expect(allows('n1', 1)).toEqual(expected)
  expect([...allows('n1', 5), ...allows('n2', 1)]).not.toContain(true)
})

it.each([
  [
    [
      ['n1', 'n4'],
      ['n2', 'n3'],
    ],
    [[['n1'], ['n2']]],
  ],
  [
    [
      ['n1', 'n2'],
      ['n3', 'n4'],
    ],
    [],
  ],
])('a smaller size drops the idle nodes that the partition %j names', (groups, expected) => {
  const world = createRounds({}, { swarm: { size: [2, 4] } })
  const plan = { ...fixedPlan, parameters: { size: 4 }, faults: [at(0, partition(groups))] }
  const [smaller] = listSmallerSizes(world, 'fits', { plan, steps: [], losses: [] })
  expect(smaller.plan.faults.map(({ fault }) => fault.cut.groups)).toEqual(expected)
})

it('losses do not replace a partition if the run gets no shorter', { tags: 'slow' }, () => {
  // It keeps pointing at a configuration entry that was overwritten.
  const server = defineVariant(raft, {
    on: {
      appendEntries(state, _message, _ctx, next) {
        const before = state.configurationIndex
        next()
        state.configurationIndex = Math.max(before, state.configurationIndex)
      },
    },
  })
  const world = raftSwarmTest(server)
  const plan = {
    seed: '214~12',
    parameters: {
      size: 3,
      mode: 'lease',
      preVote: false,
      snapshotThreshold: 4,
      batch: 1,
      singleServer: false,
      adminRequests: 3,
      clients: 2,
      thinkMs: 20,
      diskMs: 2,
      lossPercent: 0,
      nemesis: 'chaos',
    },
    faults: [
      {
        at: 120000,
        fault: {
          type: 'partition',
          cut: { shape: 'groups', groups: [['n2'], ['n1', 'n3']] },
          lasts: 300000,
        },
      },
    ],
    conditions: [],
    operations: {
      c1: [],
      c2: [],
      administrator: [{ at: 312505, request: { type: 'changeMembership', members: ['n2'] } }],
    },
    network: { latency: 5000, pins: [] },
    nodes: ['n1', 'n2', 'n3', 'administrator'],
  }
  const [{ property }] = simulate(world, { plan }).violations
  const { faults, network } = shrink(world, plan, property).plan
  expect([faults.map(({ fault }) => fault.type), network.pins]).toEqual([['partition'], []])
})
