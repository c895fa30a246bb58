import { describe, expect, it } from 'vitest'
import { Topology } from '../../../src/catalogue/systems/cassandra/ring.ts'
import {
  at,
  defineProgram,
  evenly,
  isolate,
  linearizable,
  ms,
  type NodeSpec,
  Simulation,
  scenario,
  seconds,
  simulate,
} from '../../../src/engine.ts'
import { newEndpoint, seal, unseal } from '../../../src/entries/authentication.ts'
import { cachingCluster, webServer } from '../../../src/entries/caching.ts'
import { chubbyClient, chubbyCluster, chubbyLock } from '../../../src/entries/chubby.ts'
import { crdtCluster, pnCounter } from '../../../src/entries/crdts.ts'
import { hdfsCluster, hdfsUser } from '../../../src/entries/hdfs.ts'
import {
  kafkaCluster,
  kafkaConsumer,
  kafkaProducer,
  readersEndWithLatestValues,
} from '../../../src/entries/kafka.ts'
import { attemptsDoNotMultiply, backend, traffic } from '../../../src/entries/load-balancing.ts'
import {
  bankModel,
  everyTransferReturns,
  rangeBank,
  rangeCluster,
} from '../../../src/entries/ranges.ts'
import { nodeManager, noJobStarves, resourceManager } from '../../../src/entries/scheduling.ts'
import { searchCluster } from '../../../src/entries/search.ts'
import { zookeeperClient, zookeeperCluster, zookeeperLock } from '../../../src/entries/zookeeper.ts'
import type { SystemCluster } from '../../../src/protocols/problems/system-cluster.ts'
import { runUsers } from './scripted-user.ts'

type Message = { readonly type: string; readonly [field: string]: unknown }

/** Sends the requests one by one, and returns the replies and the final states. */
function call(
  { nodes, safety }: SystemCluster<object>,
  to: string,
  requests: readonly Message[],
  others: Record<string, NodeSpec> = {},
) {
  const replies: (Message | null)[] = []
  const caller = defineProgram<object, Message>('caller', {
    initial: () => ({}),
    *run(_state, ctx) {
      for (const request of requests) {
        replies.push(yield* ctx.call(to, request, ms(200)))
        yield* ctx.sleep(ms(100))
      }
    },
  })
  const world = scenario({
    title: 'Calls',
    nodes: { ...nodes, ...others, caller: caller() },
    until: seconds(2),
    holds: safety,
  })
  const simulation = new Simulation(world, { seed: 1 })
  expect(simulation.run().violations).toEqual([])
  return { replies, states: simulation.states as Record<string, Record<string, object>> }
}

describe.each(['__proto__', 'constructor'])('%s, which every object inherits,', (name) => {
  it('is cached and invalidated like any key', () => {
    const caching = cachingCluster({ servers: 1 })
    const requests = ['load', 'load', 'store', 'load', 'load'].map((type) => ({ type, key: name }))
    const { replies, states } = call(caching, 'web', requests, { web: webServer(caching.client) })
    expect(replies.map((reply) => reply?.version)).toEqual([0, 0, 1, 1, 1])
    expect(states.cache1).toMatchObject({ hits: 2, misses: 2 })
  })

  it('is the id of an update that applies once', () => {
    const update = { type: 'update', id: name, update: { f: 'add', value: 3 } }
    const { replies } = call(crdtCluster({ data: pnCounter }), 'n1', [
      update,
      update,
      { type: 'read', id: 'r' },
    ])
    expect(replies[2]).toMatchObject({ value: 3 })
  })

  it('is the id of a click that is counted', () => {
    const search = searchCluster({ documents: [], shards: 1, replicas: 1 })
    const { states } = call(search, 'root', [{ type: 'click', id: name, document: 'd1' }])
    expect(Object.entries(states.s1r1!.clicks!)).toEqual([[name, 'd1']])
  })

  it('is refused as the name of a node', () => {
    const nodes = { [name]: backend({}) }
    expect(() => scenario({ title: name, nodes, until: 1 })).toThrow(`got '${name}'`)
  })

  it('is a lock that a holder loses with its session', () => {
    const scripts = { ann: { 1000: { type: 'lock', name } } }
    const faults = [at(seconds(2), isolate('ann'))]
    const ensemble = zookeeperCluster({ servers: 1, tick: ms(100) })
    const cell = chubbyCluster({ servers: 1, lease: seconds(1), masterLease: ms(400) })
    for (const { received } of [
      runUsers(zookeeperLock, ensemble, scripts, faults, seconds(5)),
      runUsers(chubbyLock, cell, scripts, faults, seconds(5)),
    ])
      expect(received.ann).toMatchObject([{ type: 'locked' }, { type: 'lost' }])
  })

  it('is refused as a path', () => {
    const ask = (type: string) => ({ ann: { 1000: { type, path: name, watch: true } } })
    const cell = chubbyCluster({ servers: 1, masterLease: ms(400) })
    for (const { received } of [
      runUsers(zookeeperClient, zookeeperCluster({ servers: 1 }), ask('exists'), [], seconds(2)),
      runUsers(chubbyClient, cell, ask('open'), [], seconds(2)),
    ])
      expect(received.ann).toMatchObject([{ type: 'refused' }])
  })

  const expectPass = (parts: Omit<Parameters<typeof scenario>[0], 'title'>) =>
    expect(simulate(scenario({ title: name, ...parts } as never), { seed: 1 }).violations).toEqual(
      [],
    )

  it('is a bank account', () => {
    const { nodes, client } = rangeCluster({ servers: 1 })
    const accounts = { [name]: 10, other: 10 }
    expectPass({
      nodes: { ...nodes, ann: rangeBank({ ...client, accounts, operations: 4 }) },
      until: seconds(2),
      holds: [linearizable(bankModel(accounts)), everyTransferReturns()],
    })
  })

  it('is a service whose attempts are counted', () =>
    expectPass({
      nodes: {
        n1: backend({ service: name }),
        users: traffic({ to: ['n1'], arrivals: evenly(10) }),
      },
      until: ms(300),
      holds: [attemptsDoNotMultiply(1)],
    }))

  it('is the key of a compacted record', () => {
    const { nodes, safety } = kafkaCluster({ topics: { table: { cleanupPolicy: 'compact' } } })
    const records = [1, null, 2].map((value) => ({ at: 0, key: name, value }))
    expectPass({
      nodes: {
        ...nodes,
        editor: kafkaProducer({ topic: 'table', records }),
        cache: kafkaConsumer({ topics: ['table'] }),
      },
      until: seconds(3),
      holds: [...safety, readersEndWithLatestValues],
    })
  })

  it('is a machine of a DataNode and of a worker', () => {
    const { nodes, client, liveness } = hdfsCluster({ racks: { r1: ['d1'] } })
    const jobs = [{ name: 'job', tasks: 1, duration: 1, near: () => ['w1'] }]
    expectPass({
      nodes: {
        ...nodes,
        ann: hdfsUser({
          hdfs: client,
          script: [ms(50), { type: 'put', path: '/a', records: [1] }],
        }),
        master: resourceManager({ jobs }),
        w1: nodeManager(),
      },
      machines: { [name]: { nodes: ['d1', 'ann', 'w1'] } },
      until: seconds(2),
      holds: [...liveness, noJobStarves],
    })
  })

  it('is a site without replicas', () => {
    const locate = (node: string) => ({ site: node === 'n1' ? 'east' : name, rack: 'r1' })
    const settings = { replication: { east: 1 }, virtualNodes: 1 }
    expect(new Topology(['n1', 'n2'], locate, settings).factors.get(name)).toBe(0)
  })

  it('is an endpoint whose messages are accepted once', () => {
    const endpoint = newEndpoint(name, { secrets: ['a'] })
    const sealed = seal(endpoint, name, { type: 'note' })
    expect([unseal(endpoint, sealed), unseal(endpoint, sealed)]).toEqual(['accepted', 'replayed'])
  })
})
