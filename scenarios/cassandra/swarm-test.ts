import {
  addNode,
  at,
  casRegisterModel,
  chaos,
  cluster,
  crashes,
  defineNode,
  defineProgram,
  delayMessages,
  eventuallyAlways,
  isolate,
  lateMessages,
  later,
  linearizable,
  ms,
  type NodeSpec,
  type Property,
  part,
  partitions,
  percent,
  type Random,
  racks,
  type Send,
  scenario,
  seconds,
  sometimes,
  traceProperty,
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
import { permanentFaultsAmong } from '../replicas/group-faults.ts'

/** No write may arrive later than this. */
const gcGrace = seconds(3)
const lastRepairAt = ms(5_200)

/** Levels at which every read overlaps every write. `LOCAL` and `EACH` need two sites. */
const levels: Record<string, Partial<CassandraClientOptions>> = {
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
  prepare: ['paxosPrepare', 'ring'],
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

const allLevels = [
  'ANY',
  'ONE',
  'TWO',
  'THREE',
  'QUORUM',
  'ALL',
  'LOCAL_ONE',
  'LOCAL_QUORUM',
  'EACH_QUORUM',
] as const

interface Statement {
  readonly type: string
  readonly [field: string]: unknown
}

/** Any statement at any level, on keys of two columns that the other clients do not use. */
function drawStatement(
  random: Random,
  value: string,
  serial: 'SERIAL' | 'LOCAL_SERIAL',
): Statement {
  const key = `row ${random.int(1, 3)}`
  const consistency = random.pick(allLevels)
  const set = { [random.pick(['a', 'b'])]: random.chance(1, 4) ? null : value }
  const condition = random.pick<object>([{ a: null }, { a: null, b: null }, { b: null, a: null }])
  return random.pick<Statement>([
    { type: 'update', key, set, consistency },
    { type: 'update', key, set, consistency },
    { type: 'delete', key, consistency },
    { type: 'select', key, consistency },
    { type: 'update', key: 'serial row', set, if: condition, serial, consistency },
    { type: 'update', key: 'serial row', set, if: condition, serial, consistency },
    { type: 'select', key: 'serial row', consistency: serial },
  ])
}

interface App {
  /** Statements of this incarnation that await a response. */
  pendingCount: number
}

const driver = part('driver', cassandraClient, {
  options: () => ({ servers: ['n1', 'n2', 'n3'], attempts: 2, timeout: ms(300) }),
  answered(state: App) {
    state.pendingCount--
  },
})

/** The driver sends one statement at a time, so a longer queue could outlast the run. */
const pendingCountMax = 25

/** Queues statements at a nested driver for two seconds. */
const app = defineNode<App, never, { serial: 'SERIAL' | 'LOCAL_SERIAL' }, 'next'>('app', {
  client: true,
  initial: () => ({ pendingCount: 0 }),
  parts: [driver],
  boot: (_state, ctx) => ctx.after(ms(50), 'next'),
  timeout: {
    next(state, ctx) {
      if (state.pendingCount < pendingCountMax) {
        state.pendingCount++
        driver.ask(state, ctx, drawStatement(ctx.random, `app ${ctx.now}`, ctx.options.serial))
      }
      if (ctx.now < seconds(2)) ctx.after([1, ms(300)], 'next')
    },
  },
})

/** Writes with datagrams, which the network may duplicate. The coordinator assigns timestamps. */
const caller = defineProgram<object, Statement>('caller', {
  client: true,
  initial: () => ({}),
  *run(_state, ctx) {
    for (let number = 1; number <= 6; number++) {
      yield* ctx.sleep(ms(200))
      const write = { type: 'update', key: 'calls', set: { number }, consistency: 'ONE' } as const
      yield* ctx.call('n2', write, ms(100))
    }
  },
})

/** For the time that a coordinator waits for its disk. */
const slack = ms(50)

type Row = CassandraNode['rows'][string]

const writesAreSentInTime = traceProperty<
  Map<unknown, number>,
  never,
  { type: string; key: string; row: Row }
>('a repeated write keeps its timestamp, and no hint outlives the grace period', {
  memory: () => new Map(),
  onSend(timestamps, { at, from, message: { type, key, row } }) {
    if (type !== 'mutation' && type !== 'hint') return null
    if (key !== 'calls' && !key.startsWith('row')) return null
    for (const { value, timestamp } of Object.values(row.cells)) {
      if (value === null) continue
      // The app's writes may wait in the driver's queue after they get their timestamp.
      if ((key === 'calls' || type === 'hint') && at - timestamp > gcGrace + slack)
        return `${from} sends an expired hint`
      if ((timestamps.get(value) ?? timestamp) !== timestamp) return `write ${value} runs twice`
      timestamps.set(value, timestamp)
    }
    return true
  },
})

/** Repairs and streaming leave each live value on `count` nodes, and no other value anywhere. */
function checkReplicas(
  servers: readonly CassandraNode[],
  count: number,
  exemptKeys: ReadonlySet<string>,
): true | string {
  const values = new Map<string, unknown[]>()
  for (const { rows, requests } of servers) {
    if (Object.keys(requests).length > 0) return 'a request never ends'
    for (const [key, { cells }] of Object.entries(rows))
      for (const [column, { value }] of Object.entries(cells)) {
        const name = `${column} of ${key}`
        if (value !== null && !exemptKeys.has(key))
          values.set(name, [...(values.get(name) ?? []), value])
      }
  }
  for (const [name, copies] of values)
    if (copies.length !== count || new Set(copies).size > 1)
      return `${name} is ${copies.join(', ')}`
  return true
}

type Write = { type: string; key: string; proposal?: { row: Row | null } }

/**
 * A write that is sent after the last repair and lost stays missing on that replica until the next
 * repair. So a key is exempt once it has such a late write in a message of one of `losableTypes`.
 */
function replicasConverge(count: number, losableTypes: readonly string[]): Property {
  const convergeExcept = (keys: ReadonlySet<string>) =>
    eventuallyAlways('replicas converge', cassandra, (states) => checkReplicas(states, count, keys))
  return {
    ...convergeExcept(new Set(['system.ring'])),
    readsTrace: true,
    monitor(nodes) {
      const exemptKeys = new Set(['system.ring'])
      return {
        ...convergeExcept(exemptKeys).monitor(nodes),
        onSend({ at, message: { type, key, proposal } }: Send<Write>) {
          if (at > lastRepairAt - slack && losableTypes.includes(type) && proposal?.row !== null)
            exemptKeys.add(key)
          return null
        },
      }
    },
  }
}

/** A client leaves a coordinator that cannot reach a quorum, so only some of its reads fail. */
const lateReadsSucceed = traceProperty('a read succeeds after the faults have ended', {
  memory: () => ({}),
  atEnd: (_memory, { history }) =>
    history.some(({ invokedAt, output }) => invokedAt! > seconds(4) && output !== undefined),
})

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
    hintWindowMs: 10_000,
    clients: 3,
    keys: 2,
    thinkMs: 250,
    attempts: 1,
    clientCrashes: false,
    diskMs: 0,
    lossPercent: 0,
    nemesis: 'chaos',
    slowStep: 'none',
    /** Adds faults that never end, to one node, with three replicas and a fixed ring. */
    liveness: false,
  },
  (parameters) => {
    const { changeAtMs, keys, thinkMs, nemesis, liveness } = parameters
    const { level, replication, ringChange } = liveness
      ? {
          level: parameters.level === 'serial' ? 'serial' : 'quorum',
          replication: 3,
          ringChange: 'none',
        }
      : parameters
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
      hintWindow: ms(parameters.hintWindowMs),
      gcGrace,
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
      .map((node) => ({ after: lastRepairAt, node, command: 'repair' as const }))
    // A single replica shows a write that is still in progress, or that timed out, to some readers.
    const isAtomic = reads !== 'ONE' && level !== 'each quorum'
    // Message loss outlasts `healAt`. A hint replaces a lost mutation, but not a lost Paxos commit.
    const unhintedTypes = parameters.hints ? ['paxosCommit'] : ['paxosCommit', 'mutation']
    const losableTypes = parameters.lossPercent > 0 ? unhintedTypes : []
    const lastFor = [ms(5), ms(1_500)] as const
    return {
      title: 'Cassandra keeps the guarantees of random levels while nodes fail, join and leave',
      unboundedOutages: true,
      swarm: {
        level: [...Object.keys(levels), 'serial', 'serial', 'serial', 'quorum', 'quorum', 'quorum'],
        size: [3, 3, 4, 4, 5],
        replication: [2, 3, 3, 3],
        ringChange: ['none', 'none', 'join', 'leave', 'join and leave'],
        changeAtMs: [100, 400, 1_200],
        hints: [true, false],
        hintWindowMs: [200, 10_000, 10_000],
        clients: [2, 3],
        keys: [1, 2, 4],
        thinkMs: [30, 250, 250],
        attempts: [1, 3],
        clientCrashes: [false, false, true],
        diskMs: [0, 0, 0, 2],
        lossPercent: [0, 2, 10],
        nemesis: ['chaos', 'chaos', 'partitions', 'crashes', 'late messages', 'outage'],
        slowStep: ['none', 'none', 'write', 'commit', 'commit', 'prepare', 'reply'],
      },
      guidedSwarm: { liveness: [false, true] },
      nodes: {
        ...store.nodes,
        ...(joins && { joiner: later(cassandra({ ...options, bootstrap: true })) }),
        ...clients,
        app: app({ serial: hasSites ? 'LOCAL_SERIAL' : 'SERIAL' }),
        caller: caller(),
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
          ? [crashes({ nodes: ['c1', 'app'], every: seconds(1), downFor: [ms(10), ms(200)] })]
          : []),
        // Timestamps decide which write wins, so clocks must not jump.
        ...(liveness
          ? [permanentFaultsAmong(store.servers, { atMost: 1, kinds: ['crash', 'partition'] })]
          : []),
      ],
      // An outage lasts until its first hints have expired.
      healAt: nemesis === 'outage' ? ms(3_800) : ms(2_500),
      // The auditor needs over 7 s, and longer for each read that times out.
      until: seconds(10),
      holds: [
        ...store.safety,

        quorumReadsSeeQuorumWrites,
        deletedDataStaysDeleted,
        ...(isAtomic ? [monotonicQuorumReads, linearizable(casRegisterModel())] : []),
        ...(serial ? [missedWritesNeverAppear] : []),
        everyCassandraOperationReturns(),
        writesAreSentInTime,
        eventuallyAlways(
          'every statement gets one response',
          app,
          ([state]) => state!.pendingCount === 0,
        ),
        lateReadsSucceed,
        ...(liveness
          ? []
          : [...store.liveness, replicasConverge(replication + west.length, losableTypes)]),
      ],
      reaches: [
        sometimes('a read repairs a replica'),
        sometimes('a node is taken to be down'),
        sometimes('a tombstone goes'),
      ],
    }
  },
)
