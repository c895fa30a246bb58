import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import {
  defineNode,
  evenly,
  type NodeSpec,
  part,
  scenario,
  seconds,
  simulate,
  traceProperty,
} from '../../../src/engine.ts'
import { authenticationCluster } from '../../../src/entries/authentication.ts'
import { cachingCluster, webServer } from '../../../src/entries/caching.ts'
import { cassandraClient, cassandraCluster } from '../../../src/entries/cassandra.ts'
import { checkpointLeaseCluster } from '../../../src/entries/checkpoint-lease.ts'
import { chubbyClient, chubbyCluster } from '../../../src/entries/chubby.ts'
import { crdtCluster, crdtSession, orSet } from '../../../src/entries/crdts.ts'
import { hdfsClient, hdfsCluster } from '../../../src/entries/hdfs.ts'
import { kafkaCluster, kafkaProducer } from '../../../src/entries/kafka.ts'
import { leaseLock, leaseLockCluster } from '../../../src/entries/lease-lock.ts'
import { balancerClient, loadBalancingCluster } from '../../../src/entries/load-balancing.ts'
import { mapReduceCluster, wordCount } from '../../../src/entries/mapreduce.ts'
import { rangeCluster, rangeSession } from '../../../src/entries/ranges.ts'
import { redlock, redlockCluster } from '../../../src/entries/redlock.ts'
import { sampleDocuments, searchClient, searchCluster } from '../../../src/entries/search.ts'
import { sparkCluster } from '../../../src/entries/spark.ts'
import { zookeeperClient, zookeeperCluster } from '../../../src/entries/zookeeper.ts'
import type { SystemCluster } from '../../../src/protocols/problems/system-cluster.ts'
import type { AnyMessage } from '../../../src/simulator/node/context.ts'
import type { NodeFactory } from '../../../src/simulator/node/definition.ts'

interface System {
  readonly cluster: SystemCluster<object>
  readonly client: NodeFactory<unknown, never>
  /** The client's required options besides `cluster.client`. */
  readonly options?: object
  readonly request: { readonly type: string; readonly [field: string]: unknown }
  /** The type of the reply. */
  readonly reply: string
}

/** The systems that follow docs/catalogue.md, by the name of their cluster function. */
const systems: Record<string, System> = {
  cassandraCluster: {
    cluster: cassandraCluster(),
    client: cassandraClient,
    request: { type: 'update', key: 'k', set: { value: 1 }, consistency: 'QUORUM' },
    reply: 'written',
  },
  hdfsCluster: {
    cluster: hdfsCluster({ racks: { r1: ['d1', 'd2'], r2: ['d3'] } }),
    client: hdfsClient,
    request: { type: 'put', path: '/a', records: [1] },
    reply: 'done',
  },
  kafkaCluster: {
    cluster: kafkaCluster({ topics: { orders: {} } }),
    client: kafkaProducer,
    options: { topic: 'orders' },
    request: { type: 'send', value: 1 },
    reply: 'sent',
  },
  chubbyCluster: {
    cluster: chubbyCluster({ servers: 1 }),
    client: chubbyClient,
    request: { type: 'open', path: '/ls/local/a', create: {} },
    reply: 'done',
  },
  leaseLockCluster: {
    cluster: leaseLockCluster({ servers: 1 }),
    client: leaseLock,
    request: { type: 'lock', name: 'a' },
    reply: 'locked',
  },
  rangeCluster: {
    cluster: rangeCluster({ servers: 1 }),
    client: rangeSession,
    request: { type: 'append', key: 'a', value: 1 },
    reply: 'done',
  },
  redlockCluster: {
    cluster: redlockCluster({ longestTtl: seconds(30) }),
    client: redlock,
    request: { type: 'lock', name: 'a' },
    reply: 'locked',
  },
  cachingCluster: {
    cluster: cachingCluster(),
    client: webServer,
    request: { type: 'store', key: '__proto__' },
    reply: 'stored',
  },
  crdtCluster: {
    cluster: crdtCluster({ data: orSet, servers: 1 }),
    client: crdtSession,
    request: { type: 'update', update: { f: 'add', value: 'a' } },
    reply: 'updated',
  },
  loadBalancingCluster: {
    cluster: loadBalancingCluster({ balancer: { healthChecks: {} } }),
    client: balancerClient,
    request: { type: 'request', key: 'a' },
    reply: 'response',
  },
  mapReduceCluster: {
    cluster: mapReduceCluster({
      files: { '/in': ['a b'] },
      jobs: [wordCount({ input: '/in', output: '/out' })],
    }),
    client: hdfsClient,
    request: { type: 'read', path: '/in' },
    reply: 'records',
  },
  searchCluster: {
    cluster: searchCluster({ documents: sampleDocuments(5) }),
    client: searchClient,
    request: { type: 'search', text: 'fox' },
    reply: 'result',
  },
  sparkCluster: {
    cluster: sparkCluster({
      files: { '/in': ['a b'] },
      applications: [{ name: 'count', program: (sc) => sc.textFile('/in').count() }],
    }),
    client: hdfsClient,
    request: { type: 'read', path: '/in' },
    reply: 'records',
  },
  zookeeperCluster: {
    cluster: zookeeperCluster(),
    client: zookeeperClient,
    request: { type: 'create', path: '/a', data: '' },
    reply: 'done',
  },
}

/** A user's node that makes the system's request and appends each reply's type to `replies`. */
function createApplication(system: System, replies: string[] = [], kind = 'application') {
  const client = part('client', system.client, {
    options: () => ({ ...system.cluster.client, ...system.options }) as never,
    answered(_state, { type }: { type: string }) {
      replies.push(type)
    },
  })
  const application = defineNode<object, never>(kind, {
    initial: () => ({}),
    parts: [client],
    boot: (state, ctx) => client.ask(state, ctx, system.request),
  })
  return application()
}

describe.each(Object.entries(systems))('%s', (name, system) => {
  const { nodes, servers, safety, liveness } = system.cluster

  it('names its servers', () => {
    expect(servers).toEqual(Object.keys(nodes))
  })

  it('has safety and liveness properties', () => {
    expect(safety.length).toBeGreaterThan(0)
    expect(safety.filter(({ type }) => type === 'eventually')).toEqual([])
    expect(new Set(liveness.map(({ type }) => type))).toEqual(new Set(['eventually']))
  })

  it("answers a request from a user's node once, and keeps its properties", () => {
    const replies: string[] = []
    const embedded = scenario({
      title: name,
      nodes: { ...nodes, application: createApplication(system, replies) },
      until: seconds(20),
      holds: [...safety, ...liveness],
    })
    expect(simulate(embedded, { seed: 1 }).violations).toEqual([])
    expect(replies).toEqual([system.reply])
  })

  it('is in the manual', () => {
    expect(readFileSync('docs/catalogue.md', 'utf8')).toContain(`| \`${name}(`)
  })
})

it('authenticationCluster has the same shape, with the options of an endpoint as its client', () => {
  const { nodes, servers, client } = authenticationCluster({ secrets: ['a'], servers: 2 })
  expect([Object.keys(nodes), client]).toEqual([servers, { secrets: ['a'] }])
  expect(() => authenticationCluster({ secrets: ['a'], servers: 1 })).toThrow('servers')
})

/** A message, and messages of its type with no fields, and with fields of other types. */
const listLookalikes = (message: AnyMessage): AnyMessage[] => [
  message,
  { type: message.type },
  ...[null, 'text', 1n].map((value) => ({
    ...Object.fromEntries(Object.keys(message).map((field) => [field, value])),
    type: message.type,
  })),
]

it.each<[string, SystemCluster<object>, Record<string, NodeSpec>]>([
  ['authenticationCluster', authenticationCluster({ secrets: ['a'], arrivals: evenly(2) }), {}],
  ...Object.entries(systems).map(
    ([name, system]): [string, SystemCluster<object>, Record<string, NodeSpec>] => [
      name,
      system.cluster,
      { application: createApplication(system) },
    ],
  ),
])("%s ignores unrelated nodes' messages of its own types", (title, { nodes, safety }, clients) => {
  const listViolations = (others: Record<string, NodeSpec>, holds = safety) =>
    simulate(
      scenario({ title, nodes: { ...nodes, ...clients, ...others }, until: seconds(2), holds }),
      { seed: 1 },
    ).violations
  const samples = new Map<string, AnyMessage>()
  const sampler = traceProperty('samples each message type', {
    memory: () => samples,
    onSend(byType, { message }) {
      byType.set(message.type, message)
      return true
    },
  })
  listViolations({}, [sampler])
  expect(samples.size).toBeGreaterThan(0)

  const messages = [...samples.values()].flatMap(listLookalikes)
  const unrelated = defineNode<object, AnyMessage>('unrelated', {
    initial: () => ({}),
    boot(_state, ctx) {
      for (const message of messages) ctx.broadcast(message)
    },
    on: Object.fromEntries([...samples.keys()].map((type) => [type, () => {}])),
  })
  expect(listViolations({ alice: unrelated(), bob: unrelated() })).toEqual([])
})

it('the systems keep their properties in one scenario', { tags: 'slow' }, () => {
  const renamed: Record<string, SystemCluster<object>> = {
    cassandraCluster: cassandraCluster({ prefix: 'cassandra' }),
    chubbyCluster: chubbyCluster({ prefix: 'chubby', servers: 3 }),
    crdtCluster: crdtCluster({ prefix: 'crdt', data: orSet }),
    leaseLockCluster: leaseLockCluster({ prefix: 'lease' }),
    loadBalancingCluster: loadBalancingCluster({ prefix: 'backend' }),
    zookeeperCluster: zookeeperCluster({ prefix: 'zookeeper' }),
  }
  // Of the three systems that contain an HDFS, a scenario can have one.
  const { hdfsCluster: _hdfs, sparkCluster: _spark, ...chosen } = systems
  const members = Object.entries(chosen).map(([name, system]) => ({
    name,
    system: { ...system, cluster: renamed[name] ?? system.cluster },
    replies: [] as string[],
  }))
  const clusters = [
    ...members.map(({ system }) => system.cluster),
    authenticationCluster({ prefix: 'peer', secrets: ['a'], arrivals: evenly(2) }),
    checkpointLeaseCluster({ prefix: 'replica' }),
  ]
  const nodes = [
    ...clusters.flatMap((cluster) => Object.entries(cluster.nodes)),
    ...members.map(({ name, system, replies }) => [name, createApplication(system, replies, name)]),
  ]
  const combined = scenario({
    title: 'all systems',
    nodes: Object.fromEntries(nodes),
    until: seconds(20),
    holds: clusters.flatMap(({ safety, liveness }) => [...safety, ...liveness]),
  })
  expect(Object.keys(combined.nodes)).toHaveLength(nodes.length)
  expect(simulate(combined, { seed: 1 }).violations).toEqual([])
  for (const { system, replies } of members) expect(replies).toEqual([system.reply])
})
