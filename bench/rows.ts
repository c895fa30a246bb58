/** A row of the table in README.md: a ratio of two figures, or one figure in a unit. */
export type Row = {
  readonly title: string
  /** A case of `cases.ts` with its arguments. */
  readonly figure: string
} & (
  | { readonly against: string }
  /** The same work in another tool. */
  | { readonly peer: string }
  | { readonly unit: keyof typeof units }
)

/** Converts the nanoseconds that a case returns. */
export const units = {
  ms: (nanoseconds: number) => nanoseconds / 1e6,
  'µs per operation': (nanoseconds: number) => nanoseconds / 1e3,
  'events per second': (nanoseconds: number) => 1e9 / nanoseconds,
}

function compare(title: string, work: string, peer: string): Row {
  return {
    title: `${title}: lightcone / ${peer}`,
    figure: `contest ${work} lightcone`,
    peer: `contest ${work} ${peer}`,
  }
}

export const rows: readonly Row[] = [
  {
    title: 'Raft seed under faults: five servers, ten virtual seconds, 100 commands, no properties',
    figure: 'raft plain seed',
    unit: 'ms',
  },
  {
    title: "Seed of a user's Raft under `replicatedLogSuite`, among 300 of `run`",
    figure: 'user-raft 300',
    unit: 'ms',
  },
  {
    title: 'Raft event with all properties / without',
    figure: 'raft checked event',
    against: 'raft plain event',
  },
  {
    title: 'Kafka seed under faults: ten virtual seconds, 100 records, safety properties',
    figure: 'kafka',
    unit: 'ms',
  },
  { title: 'Node programs, TCP', figure: 'program tcp', unit: 'events per second' },
  { title: 'Node programs, JSON by `fetch`', figure: 'program fetch', unit: 'events per second' },
  {
    title: 'Non-linearizable history of 1,000 operations, 15 clients, one key',
    figure: 'histories 1000_operations+15_clients+1_keys,+50_values,+fails,',
    unit: 'µs per operation',
  },
  {
    title: 'Raft event with a log of 10⁵ entries / 10⁴',
    figure: 'raft-log 100000',
    against: 'raft-log 10000',
  },
  {
    title: 'Peak memory for 10⁶ events / 10⁵',
    figure: 'peak-bytes 1000000',
    against: 'peak-bytes 100000',
  },
  { title: 'Gossip event, 1,000 nodes / 30', figure: 'gossip 1000', against: 'gossip 30' },
  {
    title: 'Gossip event, 10,000 nodes, three properties over all nodes / none',
    figure: 'gossip 10000 checked',
    against: 'gossip 10000',
  },
  {
    title: '`run --jobs 2` / `--jobs 1`, 10,000 seeds',
    figure: 'campaign 10000 2',
    against: 'campaign 10000 1',
  },
  {
    title: '`run --queue` on Redis / `--jobs 2`, 20,000 seeds',
    figure: 'fleet queue 20000',
    against: 'fleet jobs 20000',
  },
  {
    title: '`verify --jobs 2` / `--jobs 1`, 10,340,352 states',
    figure: 'verify-threads commit-of-9 2',
    against: 'verify-threads commit-of-9 1',
  },
  {
    title: '`verify` / `--jobs 1`, 10,340,352 states',
    figure: 'verify-threads commit-of-9 default',
    against: 'verify-threads commit-of-9 1',
  },
  {
    title: '`verify` / `--jobs 1`, Raft with 36,976,707 states',
    figure: 'verify-threads raft-with-5-commands default',
    against: 'verify-threads raft-with-5-commands 1',
  },
  {
    title: '`verify --jobs 1`, generators with `loop`, 90,047 states',
    figure: 'verify-threads manifests-loop 1',
    unit: 'ms',
  },
  {
    title: '`verify --jobs 1`, generators with choices, 397,601 states',
    figure: 'verify-threads chosen-rows 1',
    unit: 'ms',
  },
  { title: 'Model checking of Raft with one crash', figure: 'contest raft lightcone', unit: 'ms' },
  {
    title: 'Model checking of Paxos with two crashes',
    figure: 'contest paxos lightcone',
    unit: 'ms',
  },
  {
    title: 'Model checking of a replicated set, mostly its audit',
    figure: 'contest crdt lightcone',
    unit: 'ms',
  },
  {
    title: 'Time to the first failure: bare `run` of a Raft that forgets its vote',
    figure: 'first-failure',
    unit: 'ms',
  },
  {
    title: 'Time to the first failure: bare `run` / `--seeds 16`',
    figure: 'first-failure',
    against: 'first-failure --seeds 16',
  },
  {
    title: 'Seeds that pass: `run --strategy random` without / with `--seeds 100`',
    figure: 'pass',
    against: 'pass --seeds 100',
  },
  { title: '`lightcone demo`', figure: 'demo', unit: 'ms' },
  {
    title: 'Shrinking a fixed list of 200 operations / 20',
    figure: 'shrinking 200',
    against: 'shrinking 20',
  },
  { title: 'Verdict of `lightcone run lock.ts`, just saved', figure: 'verdict saved', unit: 'ms' },
  { title: 'Verdict after a save under `ui`', figure: 'verdict ui', unit: 'ms' },
  { title: 'Verdict after a save under `vitest --watch`', figure: 'verdict vitest', unit: 'ms' },
  { title: 'Verdict after a save with `warmThreads`', figure: 'verdict warm', unit: 'ms' },
  compare('Ping-pong, 2,000,000 messages', 'ping-pong', 'madsim'),
  compare('Ping-pong, 2,000,000 messages', 'ping-pong', 'turmoil'),
  compare('Elections, 100 seeds of 2,000 events', 'few-elections', 'madsim'),
  compare('Elections, 3,000 seeds of 2,000 events', 'many-elections', 'madsim'),
  compare('Two-phase commit, 1,745,408 states', 'commit', 'Stateright'),
  compare('Two-phase commit, 1,745,408 states', 'commit', 'Spin'),
  compare('Two-phase commit, 10,340,352 states', 'large-commit', 'Stateright'),
  compare('Linearizability, 200 × 10,000 operations on 100 keys', 'registers', 'Porcupine'),
]
