import { describe, expect, it } from 'vitest'
import {
  allReachTheLastView,
  at,
  chaos,
  cluster,
  crashes,
  degrade,
  everyKeyValueOperationReturns,
  keyValueClient,
  membershipService,
  ms,
  type NodeId,
  noAcknowledgedStoreWriteLost,
  percent,
  registerWorkload,
  type Scenario,
  type StoreOptions,
  scenario,
  seconds,
  simulate,
  storeAdministrator,
  storeLiveness,
  storeNode,
  storeSafety,
} from '../../../src/lightcone.ts'
import type { FaultGenerator } from '../../../src/simulator/faults/generator.ts'
import { cases } from '../../cases.ts'
import { disksLostOneByOne } from './store-simulation.ts'

const members: readonly NodeId[] = ['n1', 'n2', 'n3', 'n4']
const others: readonly NodeId[] = ['n5', 'n6']
const servers = [...members, ...others]

interface Options {
  readonly store?: Partial<StoreOptions>
  readonly faults: FaultGenerator
  readonly changes?: number
  readonly loss?: number
  readonly holds?: Scenario['holds']
}

/** Clients read and write during membership changes and faults. */
function createStressScenario({
  store = {},
  faults,
  changes = 5,
  loss = 0,
  holds,
}: Options): Scenario {
  return scenario({
    title: 'a storm',
    nodes: {
      membership: membershipService({ members, replicas: store.replicas ?? 3 }),
      ...cluster(6, storeNode({ membership: 'membership', ...store })),
      administrator: storeAdministrator({
        membership: 'membership',
        changes: { members, others, least: 3, count: changes, every: [ms(100), ms(1_500)] },
      }),
      ...cluster(
        3,
        keyValueClient({ servers, operations: 15, workload: registerWorkload({ keys: 3 }) }),
        'c',
      ),
    },
    network: { loss: percent(loss) },
    faults: [faults],
    healAt: seconds(7),
    until: seconds(12),
    holds: holds ?? [
      ...storeSafety,
      ...storeLiveness({ within: seconds(4) }),
      everyKeyValueOperationReturns({ within: seconds(4) }),
    ],
  })
}

function findFailures(subject: Scenario, seeds: number, from = 0): string[] {
  const found: string[] = []
  for (let seed = from; seed < from + cases(seeds); seed++) {
    const { verdict, violations } = simulate(subject, { seed })
    if (verdict !== 'passed')
      found.push(`seed ${seed}: ${violations[0]?.property} ${violations[0]?.message}`)
  }
  return found
}

describe('the store without planted bugs', () => {
  it('keeps its properties while nodes join, leave, crash and are partitioned', {
    tags: 'slow',
  }, () => {
    expect(findFailures(createStressScenario({ faults: chaos() }), 60)).toEqual([])
  })

  it('keeps them with message loss and disks lost one at a time', { tags: 'slow' }, () => {
    expect(
      findFailures(createStressScenario({ faults: disksLostOneByOne(servers), loss: 5 }), 30),
    ).toEqual([])
  })

  // This exercises each step of the argument in handoff.ts: a handoff that waits for one response
  // fewer, receivers that serve before the view is complete, and unnoticed disk loss are each
  // caught by several of 300 seeds.
  it('keeps them with one third message loss, lost disks and hot keys', { tags: 'slow' }, () => {
    const subject = scenario({
      title: 'a stress',
      nodes: {
        membership: membershipService({ members }),
        ...cluster(6, storeNode({ membership: 'membership', repairEvery: seconds(5) })),
        administrator: storeAdministrator({
          membership: 'membership',
          changes: { members, others, least: 3, count: 8, every: [ms(50), ms(900)] },
        }),
        ...cluster(
          4,
          keyValueClient({
            servers,
            operations: 40,
            timeout: ms(100),
            thinkTime: [0, ms(60)],
            workload: registerWorkload({ keys: 4 }),
          }),
          'c',
        ),
      },
      faults: [
        at(0, degrade({ loss: percent(35) }, { from: ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'] })),
        // Far enough apart for repair under message loss: two disks lost at once would be
        // unrecoverable.
        disksLostOneByOne(servers, [seconds(2), seconds(3)]),
      ],
      healAt: seconds(7),
      until: seconds(12),
      holds: [
        ...storeSafety,
        allReachTheLastView({ within: seconds(4) }),
        everyKeyValueOperationReturns({ within: seconds(4) }),
      ],
    })
    expect(findFailures(subject, 40)).toEqual([])
  })

  it('stays safe by stopping if more disks are lost at once than it tolerates', {
    tags: 'slow',
  }, () => {
    const faults = crashes({
      every: ms(500),
      downFor: [ms(1), ms(300)],
      wipe: 1_000_000,
      atMost: 3,
    })
    const holds = storeSafety.filter((property) => property !== noAcknowledgedStoreWriteLost)
    const wiped = {
      ...faults,
      generate: (...of: Parameters<typeof faults.generate>) =>
        faults.generate(of[0], { ...of[1], nodes: [...servers] }),
    }
    expect(findFailures(createStressScenario({ faults: wiped, holds }), 60)).toEqual([])
  })

  it.each<[string, Partial<StoreOptions>]>([
    ['R = 1 and W = 3', { readQuorum: 1, writeQuorum: 3 }],
    ['R = 3 and W = 1', { readQuorum: 3, writeQuorum: 1 }],
    ['a single replica', { replicas: 1 }],
    ['two replicas, both written', { replicas: 2 }],
    ['rendezvous hashing', { placement: 'rendezvous' }],
  ])('keeps them with %s', { tags: 'slow' }, (_what, store) => {
    expect(findFailures(createStressScenario({ store, faults: chaos({ atMost: 1 }) }), 25)).toEqual(
      [],
    )
  })

  it('is linearizable with any placement, even one that moves more keys than necessary', {
    tags: 'slow',
  }, () => {
    for (const placement of ['jump', 'maglev', 'modulo'] as const) {
      const holds = storeSafety.filter(
        ({ name }) => name !== 'bounded movement' && name !== 'load spread',
      )
      expect(
        findFailures(createStressScenario({ store: { placement }, faults: chaos(), holds }), 20),
      ).toEqual([])
    }
  })

  it('gives the same hash with plain, immutable and recorded states', { tags: 'slow' }, () => {
    for (const faults of [chaos(), disksLostOneByOne(servers)]) {
      const subject = createStressScenario({ faults })
      for (let seed = 0; seed < 3; seed++) {
        const { hash } = simulate(subject, { seed })
        expect(simulate(subject, { seed, states: 'immutable' }).hash).toBe(hash)
        expect(simulate(subject, { seed, record: true }).hash).toBe(hash)
      }
    }
  })
})
