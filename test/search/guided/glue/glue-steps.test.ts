import { crashes, logClient, ms, partitions, type Scenario, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import isr from '../../../../bench/search-targets/tuned/isr.js'
import kafka from '../../../../scenarios/kafka/a-consumer-delivers-at-least-once.ts'
import leases from '../../../../scenarios/lease-lock/workers-take-turns-under-chaos.ts'
import { FaultModel } from '../../../../src/search/fault-model/fault-model.ts'
import {
  findGlue,
  mayHaveGlue,
  nameMessage,
} from '../../../../src/search/guided/glue/glue-steps.ts'
import { GuidedSearch } from '../../../../src/search/guided/guided-search.ts'
import { listTurns } from '../../../../src/search/guided/strategy/strategy.ts'
import {
  profileSeed,
  profileTraffic,
} from '../../../../src/search/guided/strategy/traffic-profile.ts'
import { createMovedCounter } from './moved-counter.ts'
import { createJobQueue } from './polling-workers.ts'

const timing = { every: ms(200), downFor: [ms(1), ms(50)] }

const profile = (subject: Scenario) =>
  profileTraffic(new FaultModel(subject), { until: subject.until })

it.each([
  [{ type: 'ack', transaction: 'first' }, 'ack'],
  [
    { type: 'route', request: { session: 'abc', type: 'command', command: { type: 'put' } } },
    'route command put',
  ],
  [{ type: 'command', command: { id: 'tx7', op: 'install', key: 'ann' } }, 'command install'],
  [{ type: 'vote', keys: ['ann'], work: { ann: 3 } }, 'vote'],
])('names %j as %s', (message, name) => {
  expect(nameMessage(message)).toBe(name)
})

it('takes the kinds of server that talk mostly to other kinds for glue, if there is a group', () => {
  const subject = createMovedCounter({ faults: [] })
  const allowed = new FaultModel(subject)
  const { sent } = simulate(subject, { seed: 1, recordSent: true })
  expect(findGlue(allowed, sent)).toMatchObject([{ nodeKind: 'mover', needsAim: true }])
  const withHeartbeats = (count: number) =>
    sent.filter(({ message, nth }) => message.type !== 'heartbeat' || nth <= count)
  expect(findGlue(allowed, withHeartbeats(8))).toMatchObject([
    { nodeKind: 'mover', needsAim: false },
  ])
  expect(findGlue(allowed, withHeartbeats(0))).toEqual([])
})

it('looks for glue only if the user has written a kind of server', () => {
  expect(mayHaveGlue(new FaultModel(kafka))).toBe(true)
  expect(mayHaveGlue(new FaultModel(leases))).toBe(false)
})

it('profiles the steps of the glue that may crash', () => {
  expect(profile(createMovedCounter()).glueSteps).toEqual([
    { nodeKind: 'mover', messageName: 'submit install', count: 1 },
    { nodeKind: 'mover', messageName: 'submit log', count: 15 },
    { nodeKind: 'mover', messageName: 'report', count: 15 },
  ])
  for (const generator of [
    crashes({ ...timing, nodes: ['r1'] }),
    partitions({ every: ms(200), lastFor: timing.downFor }),
  ])
    expect(profile(createMovedCounter({ faults: [generator] })).glueSteps).toEqual([])
})

it('leaves glue that sends a quarter of all messages to the other strategies', () => {
  expect(mayHaveGlue(new FaultModel(isr))).toBe(true)
  expect(profile({ ...isr, until: isr.healAt ?? isr.until }).glueSteps).toEqual([])
})

it.each([
  ['polls a log, and reports each poll elsewhere', {}],
  ['polls a log of one replica', { replicas: 1 }],
  ['is a client that may crash', { client: true, crashing: ['worker'] }],
])('aims at a worker that %s', { tags: 'slow' }, (_name, options) => {
  expect(profile(createJobQueue(options)).glueSteps).toContainEqual(
    expect.objectContaining({ nodeKind: 'worker', messageName: 'command finish' }),
  )
})

it('takes no client for glue that cannot crash, or that is shipped', () => {
  const spared = createJobQueue({ client: true, crashing: ['n1'] })
  const nodes = { ...spared.nodes, worker: logClient({ servers: ['n1'] }) }
  const shipped = { ...createJobQueue({ crashing: ['worker'] }), nodes }
  for (const subject of [spared, shipped]) {
    const { sent } = simulate({ ...subject, faults: [] }, { seed: 1, recordSent: true })
    expect(sent.map(({ from }) => from)).toContain('worker')
    expect(findGlue(new FaultModel(subject), sent)).toEqual([])
  }
})

it('profiles several workloads', () => {
  const seeds = new Set<string>()
  const drawOperations = (seed: string) => {
    seeds.add(seed)
    return []
  }
  profile({ ...createMovedCounter(), drawOperations })
  seeds.delete(profileSeed)
  expect(seeds.size).toBeGreaterThan(1)
})

it('gives aimed runs a share that grows with the glue, and keeps the order of the other turns', () => {
  const subject = createMovedCounter()
  const traffic = profile(subject)
  const listNames = (count: number) => {
    const glueSteps = Array(count).fill(traffic.glueSteps[0])
    const turns = listTurns(new FaultModel(subject), { ...traffic, glueSteps })
    return turns.map((kind) => (kind === 'mixed' ? kind : kind.name))
  }
  const getShare = (names: string[]) => names.filter((name) => name === 'aim').length / names.length
  expect(listNames(2).filter((name) => name !== 'aim')).toEqual(listNames(0))
  expect(getShare(listNames(2))).toBeLessThan(0.2)
  expect(getShare(listNames(100))).toBeGreaterThan(0.6)
  expect(getShare(listNames(100))).toBeLessThanOrEqual(2 / 3)
})

it.each([1, 1_001, 123_456_789])(
  'crashes the mover alone soon after guided run %i',
  { tags: 'slow' },
  (first) => {
    const search = new GuidedSearch(createMovedCounter())
    const plans = Array.from(
      { length: 65 },
      (_, index) => search.run(first + index).failingRun?.plan,
    )
    expect(plans.map((plan) => plan?.faults.map(({ fault }) => fault.node))).toContainEqual([
      'mover',
    ])
  },
)
