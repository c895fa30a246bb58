import {
  addNode,
  at,
  casRegisterModel,
  chaos,
  cluster,
  crashes,
  delayMessages,
  eventuallyAlways,
  isolate,
  lateMessages,
  later,
  linearizable,
  ms,
  type NodeSpec,
  partitions,
  percent,
  racks,
  scenario,
  seconds,
  sometimes,
  uniform,
  type Workload,
} from 'lightcone'
import {
  type CassandraBug,
  type CassandraClientOptions,
  type CassandraInput,
  type CassandraNode,
  cassandra,
  cassandraClient,
  cassandraCluster,
  deletedDataStaysDeleted,
  everyCassandraOperationReturns,
  missedWritesNeverAppear,
  monotonicQuorumReads,
  nodetool,
  quorumReadsSeeQuorumWrites,
} from 'lightcone/cassandra'

const healAt = ms(2_500)

/** Levels at which every read overlaps every write. `LOCAL` and `EACH` need two sites. */
const levels: Record<string, CassandraClientOptions> = {
  serial: { serial: true },
  quorum: {},
  'write all, read one': { consistency: 'ALL', reads: 'ONE' },
  'write one, read all': { consistency: 'ONE', reads: 'ALL' },
  'local quorum': { consistency: 'LOCAL_QUORUM' },
  'each quorum': { consistency: 'EACH_QUORUM', reads: 'LOCAL_QUORUM' },
}

/** Messages that reach `n2` and `n3` late, so that reads meet writes that are partly done. */
const slowSteps: Record<string, readonly string[]> = {
  none: [],
  write: ['mutation', 'paxosPropose'],
  commit: ['mutation', 'readRepair', 'paxosCommit', 'stream'],
  reply: ['mutated', 'readResponse', 'paxosAccepted', 'paxosPromise'],
}

/** Reads, writes of unique values and deletions; with `serial`, also compare-and-sets. */
function createWorkload(keys: number, serial: boolean): Workload<CassandraInput> {
  return {
    name: 'rows',
    next(random, client, number) {
      const key = `k${random.int(1, keys)}`
      const value = `${client}.${number}`
      const draw = random.int(1, 10)
      if (draw <= 4) return { f: 'read', key }
      if (draw <= 6) return { f: 'write', key, value }
      if (draw <= 8) return { f: 'write', key, value: serial || draw === 7 ? null : value }
      return serial ? { f: 'cas', key, value: [null, value] } : { f: 'read', key }
    },
    isRead: ({ f }) => f === 'read',
  }
}

/** Repairs and streaming leave each live value on `count` nodes, and no other value anywhere. */
function checkReplicas(servers: readonly CassandraNode[], count: number): true | string {
  const values = new Map<string, unknown[]>()
  for (const { rows } of servers)
    for (const [key, { cells }] of Object.entries(rows)) {
      const value = cells.value?.value ?? null
      if (value !== null) values.set(key, [...(values.get(key) ?? []), value])
    }
  for (const [key, copies] of values)
    if (copies.length !== count || new Set(copies).size > 1)
      return `${key} has ${copies.join(', ')}`
  return true
}

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    level: 'serial',
    size: 4,
    replication: 3,
    ringChange: 'join and leave',
    changeAtMs: 300,
    hints: true,
    clients: 3,
    keys: 2,
    thinkMs: 250,
    attempts: 1,
    clientCrashes: false,
    diskMs: 0,
    lossPercent: 0,
    nemesis: 'chaos',
    slowStep: 'none',
  },
  (parameters) => {
    const { level, replication, ringChange, changeAtMs, keys, thinkMs, nemesis } = parameters
    const { serial = false, reads } = levels[level]!
    const hasSites = level === 'local quorum' || level === 'each quorum'
    const planted = parameters.bug === '' ? {} : { bug: parameters.bug as CassandraBug }
    const options = {
      ...planted,
      replication: hasSites ? { east: replication, west: 2 } : replication,
      virtualNodes: 4,
      timeout: ms(200),
      gossipEvery: ms(150),
      phiThreshold: 3,
      hintedHandoff: parameters.hints,
      // No write may arrive later than this, and late messages arrive by `healAt`.
      gcGrace: seconds(3),
      onlyPurgeRepairedTombstones: true,
    }
    const size = hasSites ? 6 : parameters.size
    const store = cassandraCluster({ ...options, servers: size })
    const joins = ringChange.includes('join')
    const leaves = ringChange.includes('leave') && size > 3
    const servers = joins ? [...store.servers, 'joiner'] : store.servers
    const west = hasSites ? ['n5', 'n6'] : []
    const east = servers.filter((node) => !west.includes(node))
    const clientOptions = {
      ...levels[level],
      ...planted,
      servers: level === 'local quorum' ? store.servers.slice(0, 4) : store.servers,
      timeout: ms(300),
    }
    const clients = cluster(
      parameters.clients,
      cassandraClient({
        ...clientOptions,
        workload: createWorkload(keys, serial),
        operations: thinkMs < 100 ? 24 : 14,
        thinkTime: [0, ms(thinkMs)],
        attempts: parameters.attempts,
      }),
      'c',
    )
    const repairs = servers
      .filter((node) => !(leaves && node === 'n4'))
      .map((node) => ({ after: ms(5_200), node, command: 'repair' as const }))
    // A single replica shows a write that is still in progress, or that timed out, to some readers.
    const isAtomic = reads !== 'ONE' && level !== 'each quorum'
    const lastFor = [ms(5), ms(1_500)] as const
    return {
      title: 'Cassandra keeps the guarantees of random levels while nodes fail, join and leave',
      swarm: {
        level: [...Object.keys(levels), 'serial', 'serial', 'serial', 'quorum', 'quorum', 'quorum'],
        size: [3, 3, 4, 4, 5],
        replication: [2, 3, 3, 3],
        ringChange: ['none', 'none', 'join', 'leave', 'join and leave'],
        changeAtMs: [100, 400, 1_200],
        hints: [true, false],
        clients: [2, 3],
        keys: [1, 2, 4],
        thinkMs: [30, 250, 250],
        attempts: [1, 3],
        clientCrashes: [false, false, true],
        diskMs: [0, 0, 0, 2],
        lossPercent: [0, 2, 10],
        nemesis: ['chaos', 'chaos', 'partitions', 'crashes', 'late messages', 'outage'],
        slowStep: ['none', 'none', 'write', 'commit', 'commit', 'reply'],
      },
      nodes: {
        ...store.nodes,
        ...(joins && { joiner: later(cassandra({ ...options, bootstrap: true })) }),
        ...clients,
        // It reads the keys only after the repairs, and after tombstones have been purged.
        auditor: cassandraClient({
          ...clientOptions,
          workload: {
            name: 'reads',
            next: (_random, _client, number) => ({
              f: 'read',
              key: number <= 9 ? 'unused' : `k${number - 9}`,
            }),
            isRead: () => true,
          },
          operations: 9 + keys,
          thinkTime: [ms(550), ms(560)],
        }),
        operator: nodetool({
          commands: [
            { after: seconds(1), node: 'n1', command: 'repair' },
            ...repairs,
            ...(leaves
              ? [{ after: ms(changeAtMs), node: 'n4', command: 'decommission' as const }]
              : []),
          ],
        }),
      } as Record<string, NodeSpec>,
      ...(hasSites && {
        machines: {
          ...racks({ r1: east.slice(0, 2), r2: east.slice(2) }, 'east'),
          ...racks({ r3: west }, 'west'),
        },
      }),
      network: {
        latency: uniform(ms(1), ms(10)),
        loss: percent(parameters.lossPercent / 5),
        duplication: percent(parameters.lossPercent),
      },
      storage: { persist: ms(parameters.diskMs) },
      faults: [
        ...(joins ? [at(ms(changeAtMs), addNode('joiner'))] : []),
        ...(nemesis === 'chaos'
          ? [chaos({ nodes: store.servers, atMost: size, every: ms(200), lastFor })]
          : []),
        ...(nemesis === 'partitions'
          ? [partitions({ nodes: store.servers, every: ms(200), lastFor: [ms(100), ms(1_500)] })]
          : []),
        ...(nemesis === 'crashes'
          ? [
              crashes({
                nodes: store.servers,
                atMost: size,
                every: ms(60),
                downFor: [ms(1), ms(60)],
              }),
            ]
          : []),
        ...(nemesis === 'outage' ? [at(ms(changeAtMs), isolate('n3'))] : []),
        ...slowSteps[parameters.slowStep]!.map((type) =>
          at(0, delayMessages({ type, to: ['n2', 'n3'], by: ms(120) })),
        ),
        lateMessages({ every: ms(nemesis === 'late messages' ? 20 : 100), by: [ms(20), ms(600)] }),
        ...(parameters.clientCrashes
          ? [crashes({ nodes: ['c1'], every: seconds(1), downFor: [ms(10), ms(200)] })]
          : []),
      ],
      healAt,
      until: seconds(9),
      holds: [
        ...store.safety,
        ...store.liveness,
        quorumReadsSeeQuorumWrites,
        deletedDataStaysDeleted,
        ...(isAtomic ? [monotonicQuorumReads, linearizable(casRegisterModel())] : []),
        ...(serial ? [missedWritesNeverAppear] : []),
        everyCassandraOperationReturns(),
        eventuallyAlways('replicas converge', cassandra, (states) =>
          checkReplicas(states, replication + west.length),
        ),
      ],
      reaches: [sometimes('a read repairs a replica')],
    }
  },
)
