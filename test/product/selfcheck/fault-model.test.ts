// No search and no shrinker produces a plan that the fault model of its scenario forbids.

import {
  at,
  chaos,
  clogs,
  cluster,
  constant,
  crashes,
  degradations,
  degrade,
  lateMessages,
  ms,
  type Plan,
  partitions,
  pauses,
  percent,
  Random,
  races,
  type Scenario,
  scenario,
  seconds,
  serviceFaults,
  shrink,
  simulate,
  together,
  uniform,
} from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, test } from 'vitest'
import ignoresValues from '../../../scenarios/paxos/bugs/ignores-accepted-values.ts'
import noSessions from '../../../scenarios/raft/bugs/no-sessions.ts'
import { TimeCutter } from '../../../src/failures/cuts/time-cutter.ts'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { findDisallowedFault } from '../../../src/failures/regression/disallowed-fault.ts'
import { addSchedule, addSteps } from '../../../src/failures/regression/record-schedule.ts'
import { skipLatePins } from '../../../src/failures/regression/skipped-faults.ts'
import { StepReplay } from '../../../src/failures/regression/step-replay.ts'
import { Variations } from '../../../src/failures/regression/variations.ts'
import { minimizeSteps } from '../../../src/failures/steps/step-minimizer.ts'
import { ControlCheck } from '../../../src/failures/trials/control-check.ts'
import { restrictToProperty } from '../../../src/failures/trials/trial-runner.ts'
import { restrictPins } from '../../../src/search/fault-model/allowed-pins.ts'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { keepLinkRules } from '../../../src/search/fault-model/pin-correction.ts'
import { GuidedSearch } from '../../../src/search/guided/guided-search.ts'
import { hasRaceRuns, RaceRuns } from '../../../src/search/races/race-runs.ts'
import {
  SystematicSearch,
  supportsSystematicSearch,
} from '../../../src/search/systematic/systematic-search.ts'
import { selectVariant } from '../../../src/simulator/simulation/scenario/swarm.ts'
import { oneLeaderATerm, voter } from '../../failures/shrink/forgetful-voters.ts'
import { withScenario } from '../../real-code/inline/with-scenario.ts'
import { buildScenario, type Specification } from './generator/specification.ts'

type Producer =
  | 'guided'
  | 'systematic'
  | 'races'
  | 'shrinking'
  | 'steering'
  | 'cutting'
  | 'variations'
  | 'saved steps'

type Produced = Generator<readonly [Producer, Plan]>

const guidedRunCount = 20
const callRunCount = 40
const variationCount = 10

function stopAfter(count: number): () => boolean {
  return () => --count < 0
}

function* listSearchedPlans(subject: Scenario): Produced {
  const guided = new GuidedSearch(subject)
  for (let number = 1; number <= guidedRunCount; number++) {
    const plan = guided.recordPlan(number)
    yield ['guided', restrictPins(new FaultModel(selectVariant(subject, plan)), plan)]
  }
  const execute = (plan: Plan) => simulate(subject, { plan, recordCalls: 'with-causes' })
  if (supportsSystematicSearch(subject, 1))
    for (const { plan } of new SystematicSearch(subject, 1).run(100, execute).take(callRunCount))
      yield ['systematic', plan]
  if (hasRaceRuns(subject))
    for (const { plan } of new RaceRuns(subject, 1, {}).run(1e6, execute).take(callRunCount))
      yield ['races', plan]
}

function* listDerivedPlans(subject: Scenario, original: Plan): Produced {
  const violation = simulate(subject, { plan: original }).violations[0]!
  const { property } = violation
  const restrict = (plan: Plan) => restrictToProperty(selectVariant(subject, plan), property)
  const improved: Plan[] = []
  const { plan } = shrink(subject, original, property, {
    stop: stopAfter(80),
    stopSteering: () => true,
    progress: (_size, _trials, better) => improved.push(better),
  })
  for (const each of improved) yield ['shrinking', each]
  yield ['shrinking', plan]
  const limits = { budget: 30_000, violation, stop: stopAfter(80) }
  const { shortest, retimed } = minimizeSteps(subject, plan, property, limits)
  for (const steered of [shortest, retimed]) if (steered) yield ['steering', steered.plan]

  const cuts: Plan[] = []
  const variant = restrict(original)
  const control = new ControlCheck(variant, original, violation, {})
  const options = { control, stop: stopAfter(30), onImproved: (cut) => cuts.push(cut) }
  new TimeCutter(variant, violation, options).shorten(original, new Random('cuts'))
  for (const cut of cuts) yield ['cutting', cut]

  const record = createFailureRecord(subject, plan, property, { engine: '', scenario: '' })
  const failure = addSteps(subject, addSchedule(subject, { ...record, original }))
  const variations = new Variations(new FaultModel(restrict(plan)), failure)
  const drawn = Array.from({ length: variationCount }, () => variations.drawNext())
  for (const variation of [...variations.listClosest(), ...variations.listNeighbours(), ...drawn])
    yield ['variations', keepLinkRules(restrict(plan), variation.plan)]
  const run =
    failure.steps && new StepReplay(restrict(plan), plan, property, failure.steps).findFailure()
  if (run) yield ['saved steps', run.plan]
}

/** Describes what the model forbids in a plan. */
function findForbidden(subject: Scenario, producer: Producer, plan: Plan): unknown {
  const fault = findDisallowedFault(subject, plan)
  // The regression search checks the budgets and the times of a variation only once that has failed.
  if (fault !== undefined || producer === 'variations') return fault
  const [outage] = new FaultModel(selectVariant(subject, plan)).listForbiddenOutages(plan.faults)
  const hasPins = (plan.network?.pins ?? plan.pins ?? []).length > 0
  return (
    outage ?? (hasPins ? skipLatePins(subject, simulate(subject, { plan }))?.reason : undefined)
  )
}

/** Searches a scenario with a bug, and derives plans from its last failure. */
function check(subject: Scenario, producers: readonly Producer[]): void {
  const searched = [...listSearchedPlans(subject)]
  const plans = searched.map(([, plan]) => plan)
  const fails = (plan: Plan) => simulate(subject, { plan }).violations.length > 0
  const all = [...searched, ...listDerivedPlans(subject, plans.findLast(fails)!)]
  const forbidden = all.flatMap(([producer, plan]) => {
    const entry = findForbidden(subject, producer, plan)
    return entry === undefined ? [] : { producer, seed: plan.seed, entry }
  })
  expect(forbidden).toEqual([])
  expect(all.map(([producer]) => producer)).toEqual(expect.arrayContaining([...producers]))
}

const slow = { tags: 'slow', timeout: 120_000 } as const

test.for<Omit<Specification, 'depth'>>([
  { protocol: 'counter', faults: ['partitions'], features: ['swarm', 'linkLatency'] },
  { protocol: 'counter', faults: ['degradations'], features: ['bandwidth'] },
  { protocol: 'counter', faults: ['lateMessages', 'degrade'], features: ['fifoLinks'] },
  { protocol: 'counter', faults: ['duplication'], features: ['idleNodes'] },
  { protocol: 'transfer', faults: ['clogs'], features: [], usesConnections: true },
  { protocol: 'transfer', faults: ['pauses'], features: ['constantLatency'] },
  { protocol: 'transfer', faults: ['serviceFaults'], features: [] },
  { protocol: 'upload', faults: ['loss'], features: ['rackOutage'] },
  { protocol: 'lock', faults: ['chaos'], features: ['withoutHealAt'] },
  { protocol: 'register', faults: ['crashes', 'pauses'], features: ['drawnOperations'] },
])('the plans for $protocol with $faults and $features are not forbidden', slow, (input) => {
  check(buildScenario({ ...input, depth: 5 }, 'bug'), ['shrinking', 'variations'])
})

const every = ms(80)
const lastFor = [ms(20), ms(200)] as const
const restarts = (nodes?: string[]) =>
  crashes({ every: ms(30), downFor: [ms(1), ms(10)], ...(nodes && { nodes }) })

test.for<[string, Partial<Parameters<typeof scenario>[0]>]>([
  ['crashes of one node', { faults: [restarts(['n2'])] }],
  [
    'a shared budget',
    { faults: [together([restarts(), pauses({ every, lastFor })], { atMost: 1 })] },
  ],
  [
    'generators for overlapping groups',
    { faults: [restarts(['n1', 'n2']), restarts(['n2', 'n3']), clogs({ every, lastFor })] },
  ],
  ['late messages', { faults: [restarts(), lateMessages(), partitions({ every, lastFor })] }],
  [
    'a prescribed latency',
    {
      faults: [
        restarts(),
        degradations({ every, lastFor }),
        at(ms(100), degrade({ latency: constant(ms(70)) }, { from: ['n1'] })),
      ],
    },
  ],
  [
    'outages of racks',
    {
      faults: [restarts(), chaos({ every })],
      machines: {
        m1: { nodes: ['n1'], rack: 'r1' },
        m2: { nodes: ['n2'], rack: 'r2' },
        m3: { nodes: ['n3'], rack: 'r3' },
      },
    },
  ],
  [
    'a lossy link',
    {
      faults: [restarts()],
      network: { latency: uniform(ms(1), ms(60)), links: { 'n1>n2': { loss: percent(30) } } },
    },
  ],
])('the plans for a cluster with %s are not forbidden', slow, ([, options]) => {
  const subject = scenario({
    title: 'Voters that forget elect two leaders',
    nodes: cluster(3, voter()),
    network: { latency: uniform(ms(1), ms(60)) },
    healAt: ms(1_500),
    until: seconds(2),
    violates: [oneLeaderATerm],
    ...options,
  })
  check(subject, ['guided', 'shrinking', 'saved steps'])
})

test.for([ignoresValues, noSessions])(
  'the plans for "$title" are not forbidden',
  slow,
  (subject) => {
    check(subject, ['cutting', 'steering'])
  },
)

/** Three workers add to a counter without a lock, one after another unless a call is late. */
async function addInTurn(sim: Sim) {
  let count = 0
  const store = sim.fake('store', {
    get: async () => count,
    async set(value: number) {
      count = value
    },
  })
  const add = async () => store.set((await store.get()) + 1)
  const workers = ['a', 'b', 'c'].map((id) => sim.node(id, (node) => node))
  await Promise.allSettled(
    workers.map(async (worker, index) => {
      await sim.sleep(ms(100 * index))
      await worker.run(add)
    }),
  )
  expect(count).toBe(3)
}

test.for<[string, Scenario['faults'], Producer]>([
  ['serviceFaults()', [serviceFaults({ nodes: ['store', 'a'], lastFor })], 'systematic'],
  ['races()', [races({ lastFor })], 'races'],
  ['chaos()', [chaos({ lastFor })], 'systematic'],
])('the plans for async code with %s are not forbidden', slow, ([, faults, producer]) =>
  withScenario({ faults }, addInTurn, (inline) => check(inline.scenario, [producer, 'shrinking'])),
)
