/** A benchmark target: a ratio of two figures, or an absolute figure. Smaller is better. */
export interface Row {
  readonly title: string
  /** A case of `cases.ts` with its arguments. */
  readonly figure: string
  /** The baseline case, or for an absolute figure its unit in nanoseconds or bytes. */
  readonly against: string | number
  /** The target that the result must not exceed. */
  readonly atMost: number
}

const sizes = [10, 100, 1_000, 10_000, 100_000, 1_000_000]
const microsecond = 1_000
const millisecond = 1_000_000

export const rows: readonly Row[] = [
  {
    title: 'deliver a message / pop and push of the queue, 100 in flight',
    figure: 'deliver 100',
    against: 'hold lightcone 100',
    atMost: 2,
  },
  {
    title: "deliver a message / flatqueue's pop and push, 100 in flight",
    figure: 'deliver 100',
    against: 'hold flatqueue 100',
    atMost: 2,
  },
  {
    title: 'deliver with 10,000 in flight / with 100',
    figure: 'deliver 10000',
    against: 'deliver 100',
    atMost: 1.5,
  },
  {
    title: 'ping-pong among 100 nodes / in simjs',
    figure: 'ping-pong',
    against: 'ping-pong-simjs',
    atMost: 0.4,
  },
  {
    title: 'ping-pong among 100 nodes / in SimPy',
    figure: 'ping-pong',
    against: 'ping-pong-simpy',
    atMost: 1 / 80,
  },
  ...sizes.flatMap((size) =>
    ['flatqueue', 'tinyqueue', 'heap-js'].map((other) => ({
      title: `queue with ${size} entries / ${other}`,
      figure: `hold lightcone ${size}`,
      against: `hold ${other} ${size}`,
      atMost: 1,
    })),
  ),
  {
    title: 'Raft event without properties / deliver',
    figure: 'raft plain event',
    against: 'deliver 100',
    atMost: 2.5,
  },
  {
    title: 'Raft event with all properties / without',
    figure: 'raft checked event',
    against: 'raft plain event',
    atMost: 1.3,
  },
  {
    title: 'Scheduler batch seed, µs',
    figure: 'batch scheduling',
    against: microsecond,
    atMost: 6_000,
  },
  {
    title: 'MapReduce batch seed, µs',
    figure: 'batch mapreduce',
    against: microsecond,
    atMost: 24_000,
  },
  { title: 'Spark batch seed, µs', figure: 'batch spark', against: microsecond, atMost: 24_000 },
  { title: 'Raft seed, µs', figure: 'raft plain seed', against: microsecond, atMost: 400 },
  {
    title: 'Raft, µs for a virtual second',
    figure: 'raft plain second',
    against: microsecond,
    atMost: 40,
  },
  { title: 'HDFS seed, µs', figure: 'serving hdfs', against: microsecond, atMost: 24_000 },
  {
    title: 'Checkpoint lease seed, µs',
    figure: 'serving lease',
    against: microsecond,
    atMost: 3_000,
  },
  ...Object.entries({
    raft: 256,
    paxos: 128,
    viewstamped: 256,
    chain: 256,
    backup: 512,
    twoPhase: 128,
    threePhase: 128,
    hashing: 256,
    swim: 2048,
    recovery: 256,
    streams: 128,
    kafka: 256,
    transactions: 128,
    hdfs: 256,
    cassandra: 256,
    caching: 256,
    balancing: 256,
    capacity: 1024,
    search: 128,
    authentication: 32,
    orders: 128,
  }).map(([system, length]) => ({
    title: `slow disks: an event of ${system} in a run twice as long`,
    figure: `length ${system} ${2 * length}`,
    against: `length ${system} ${length}`,
    atMost: 1.5,
  })),
  {
    title: 'Distributed search seed, µs',
    figure: 'serving search',
    against: microsecond,
    atMost: 12_000,
  },
  {
    title: 'Authentication seed, µs',
    figure: 'serving authentication',
    against: microsecond,
    atMost: 12_000,
  },
  { title: 'Kafka seed, µs', figure: 'kafka', against: microsecond, atMost: 12_000 },
  ...[
    ['50,000 records / 1,000', '50000 3 3'],
    ['300 partitions / 3', '1000 300 3'],
    ['100 members / 3', '1000 3 100'],
  ].map(([description, sizes]) => ({
    title: `Kafka event, ${description}`,
    figure: `kafka-event ${sizes}`,
    against: 'kafka-event 1000 3 3',
    atMost: 2,
  })),
  { title: 'Cassandra seed, µs', figure: 'cassandra', against: microsecond, atMost: 3_000 },
  {
    title: 'header hash / none',
    figure: 'deliver 100',
    against: 'deliver-unhashed 100',
    atMost: 1.08,
  },
  {
    title: 'deep hash / header hash',
    figure: 'deliver-deep-hash 100',
    against: 'deliver 100',
    atMost: 1.5,
  },
  { title: 'Caching seed, µs', figure: 'serving caching', against: microsecond, atMost: 12_000 },
  {
    title: 'Load balancing seed, µs',
    figure: 'serving balancing',
    against: microsecond,
    atMost: 12_000,
  },
  {
    title: 'Autoscaling seed, µs',
    figure: 'serving capacity',
    against: microsecond,
    atMost: 12_000,
  },
  {
    title: 'Raft seed, recorded and rewindable anywhere / unrecorded',
    figure: 'raft recorded seed',
    against: 'raft plain seed',
    atMost: 1.35,
  },
  {
    title: 'Raft seed, re-run on first access to its trace / unrecorded',
    figure: 'raft kept seed',
    against: 'raft plain seed',
    atMost: 1.35,
  },
  {
    title: 'no-op deliveries, recorded / unrecorded',
    figure: 'deliver-recorded 100',
    against: 'deliver 100',
    atMost: 1.35,
  },
  {
    title: 'no-op deliveries, re-run on first access to the trace / unrecorded',
    figure: 'deliver-kept 100',
    against: 'deliver 100',
    atMost: 1.35,
  },
  {
    title: 'seek to the end of a recorded Raft run, ms',
    figure: 'seek',
    against: millisecond,
    atMost: 2,
  },
  {
    title: 'immutable / plain',
    figure: 'deliver-immutable 100',
    against: 'deliver 100',
    atMost: 40,
  },
  { title: 'a queued event, bytes', figure: 'queued-bytes', against: 1, atMost: 40 },
  { title: 'a recorded event, bytes', figure: 'recorded-bytes', against: 1, atMost: 24 },
  {
    title: 'memory: a run of 10⁶ events / of 10⁵',
    figure: 'peak-bytes 1000000',
    against: 'peak-bytes 100000',
    atMost: 1.2,
  },
  ...Object.entries({
    unchanged: 'run, 100 seeds of the lock',
    saved: 'run, just saved',
    npx: 'run, through npx',
    ui: 'ui, from a save',
    learn: 'learn, from a save',
    vitest: 'vitest, from a save',
    warm: 'vitest with warm threads, from a save',
  }).map(([mode, description]) => ({
    title: `ms to the verdict of ${description}`,
    figure: `verdict ${mode}`,
    against: millisecond,
    atMost: 300,
  })),
  // Each thread JIT-compiles the protocol separately, which takes as long as a few thousand seeds.
  {
    title: 'campaign of 10,000 seeds on two threads / on one',
    figure: 'campaign 10000 2',
    against: 'campaign 10000 1',
    atMost: 1 / 1.8,
  },
  {
    title: 'campaign of 30,000 seeds on two threads / on one',
    figure: 'campaign 30000 2',
    against: 'campaign 30000 1',
    atMost: 1 / 1.8,
  },
  ...['clock', 'processor'].map((by) => ({
    title: `a minute of seeds through Redis / with --jobs, by the ${by}`,
    figure: `fleet queue 100000 ${by}`,
    against: `fleet jobs 100000 ${by}`,
    atMost: 1.05,
  })),
  // Short runs show the setup cost, and long runs show any cost that grows with the run.
  {
    title: 'runs of 10³ events / of 10⁵',
    figure: 'deliver 100 1000',
    against: 'deliver 100 100000',
    atMost: 4,
  },
  {
    title: 'runs of 10⁷ events / of 10⁵',
    figure: 'deliver 100 10000000',
    against: 'deliver 100 100000',
    atMost: 1.1,
  },
  {
    title: 'gossip among 30 nodes / among 3',
    figure: 'gossip 30',
    against: 'gossip 3',
    atMost: 1.5,
  },
  {
    title: 'gossip among 1,000 nodes / among 30',
    figure: 'gossip 1000',
    against: 'gossip 30',
    atMost: 2,
  },
  {
    title: 'gossip among 10,000 nodes with properties / without',
    figure: 'gossip 10000 judged',
    against: 'gossip 10000',
    atMost: 2,
  },
  {
    title: 'Raft event, logs of 10⁴ entries / of 10²',
    figure: 'raft-log 10000',
    against: 'raft-log 100',
    atMost: 1.5,
  },
  {
    title: 'Raft event, logs of 10⁵ entries / of 10⁴',
    figure: 'raft-log 100000',
    against: 'raft-log 10000',
    atMost: 1.5,
  },
  ...(
    [
      ['viewstamped replication', 'viewstamped-replication', 5],
      ['chain replication', 'chain-replication', 8],
      ['primary–backup', 'primary-backup', 6],
      ['SWIM', 'swim', 7],
      ['snapshots', 'snapshots', 7],
      ['rollback recovery', 'recovery', 7],
      ['streams', 'streams', 4],
    ] as const
  ).map(([title, name, atMost]) => ({
    title: `event of ${title} / deliver`,
    figure: `protocol ${name}`,
    against: 'deliver 100',
    atMost,
  })),
  ...[
    'Chubby',
    'ZooKeeper',
    'lease-lock',
    'Redlock',
    'CRDTs',
    'quorums',
    'ranges',
    'Cassandra',
    'CRAQ',
  ].flatMap((name) => {
    const small = `service ${name} 100 3`
    return [
      {
        title: `service ${name}, an event / deliver`,
        figure: small,
        against: 'deliver 100',
        atMost: 15,
      },
      {
        title: `service ${name}, an event in a run 50 times as long`,
        figure: `service ${name} 5000 3`,
        against: small,
        atMost: 2,
      },
      {
        title: `service ${name}, an event with 300 clients / 3`,
        figure: `service ${name} 100 300`,
        against: small,
        atMost: 3,
      },
    ]
  }),
  {
    title: 'event of SWIM among 1,000 members / among 30',
    figure: 'protocol swim 1000',
    against: 'protocol swim 30',
    // Most messages are the first between their pair of nodes, and each pair needs its own link
    // state.
    atMost: 4,
  },
  {
    title: "verify two-phase commit of 8 managers, a state / Spin's",
    figure: 'verify two-phase-commit',
    against: 'verify-spin two-phase-commit',
    atMost: 1 / 1.5,
  },
  {
    title: "verify Paxos of two proposers, a state / Spin's",
    figure: 'verify paxos',
    against: 'verify-spin paxos',
    atMost: 1 / 1.5,
  },
  ...[8, 9].map((managers) => ({
    title: `verify two-phase commit of ${managers} managers on two threads / on one`,
    figure: `verify-threads commit-of-${managers} 2`,
    against: `verify-threads commit-of-${managers} 1`,
    atMost: 0.6,
  })),
  ...[5, 10, 20].flatMap((clients) =>
    [1, 10, 100].map((keys) => ({
      title: `linearizability of 10,000 operations, ${clients} clients, ${keys} keys, µs an operation`,
      figure: `histories register+10000_operations+${clients}_clients+${keys}_keys,+unique_values,`,
      against: microsecond,
      atMost: 1,
    })),
  ),
  {
    title: 'failing histories of 1,000 operations, 15 clients, one key, µs an operation',
    figure: 'histories 1000_operations+15_clients+1_keys,+50_values,+fails,',
    against: microsecond,
    atMost: 1_000,
  },
]
