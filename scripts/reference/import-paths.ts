// The one table that ranks the import paths. The reference follows its order.

/** An import path. */
export interface ImportPath {
  /** What follows `lightcone/`; empty for the root. */
  readonly name: string
  readonly purpose: string
  /** Its page in `docs`, without the extension. */
  readonly manual: string
}

/** Import paths of one rank. */
export interface Tier {
  readonly title: string
  readonly description: string
  readonly paths: readonly ImportPath[]
}

type Row = readonly [name: string, purpose: string, manual: string]

const CORE: readonly Row[] = [
  [
    '',
    'the simulator and the model checker; also Raft, Paxos, commit and consistent hashing',
    'modelling',
  ],
  ['core', 'the most common of those names, with a shorter start-up', 'test-runners'],
  ['inline', 'your async code and npm packages as the nodes of a test', 'inline'],
  ['vitest', 'matchers and test suites for scenarios', 'ci'],
  ['fast-check', 'plans and workloads from fast-check', 'property-based-tests'],
  ['conformance', 'ready-made suites for your protocol', 'conformance'],
  ['course', 'exercises and figures for your own course', 'teaching'],
  ['raft', 'Raft', 'protocols/raft'],
  ['paxos', 'single-decree Paxos and Multi-Paxos', 'protocols/paxos'],
  ['two-phase-commit', 'two-phase commit', 'protocols/two-phase-commit'],
  ['three-phase-commit', 'three-phase commit', 'protocols/three-phase-commit'],
  [
    'transaction-commit',
    "Gray and Lamport's specification of commit",
    'protocols/two-phase-commit',
  ],
  ['consistent-hashing', 'placement, and a store on a hash ring', 'protocols/consistent-hashing'],
  ['quorums', 'quorum systems', 'protocols/quorums'],
]

const PLATFORM: readonly Row[] = [
  ['host', 'a whole Node program as a node', 'programs'],
  ['probe', 'reports from inside such a program', 'programs'],
  ['databases', 'real PostgreSQL and Redis as nodes', 'programs'],
  ['external', 'a program in any language as a node', 'external'],
  ['maelstrom', "programs that speak Maelstrom's protocol", 'external'],
  ['hermetic', 'a setup file that blocks real servers even before the first test', 'inline-limits'],
  ['jest-preset', 'a preset for Jest', 'test-runners'],
  ['jest-environment', 'the environment of that preset', 'test-runners'],
  ['vitest-pool', "warm threads in vitest's watch mode", 'test-runners'],
]

const CATALOGUE: readonly Row[] = [
  ['viewstamped-replication', 'Viewstamped Replication', 'protocols/viewstamped-replication'],
  ['chain-replication', 'chain replication', 'protocols/chain-replication'],
  ['primary-backup', 'primary–backup replication', 'protocols/primary-backup'],
  ['failure-detection', 'failure detectors', 'protocols/failure-detection'],
  ['checkpointing', 'snapshots and rollback recovery', 'protocols/checkpointing'],
  ['scheduling', 'cluster schedulers', 'protocols/scheduling'],
  ['chubby', 'the Chubby lock service', 'systems/chubby'],
  ['zookeeper', 'ZooKeeper and Zab', 'systems/zookeeper'],
  ['lease-lock', 'a lock with leases', 'systems/locks'],
  ['checkpoint-lease', 'replicas that take checkpoints in turn', 'protocols/checkpointing'],
  ['redlock', 'Redlock', 'systems/locks'],
  ['kafka', 'Kafka', 'systems/kafka'],
  ['cassandra', 'Cassandra', 'systems/cassandra'],
  ['ranges', 'a store of replicated key ranges', 'systems/ranges'],
  ['crdts', 'conflict-free replicated data types', 'systems/crdts'],
  ['hdfs', 'HDFS', 'systems/hdfs'],
  ['mapreduce', 'MapReduce', 'systems/mapreduce'],
  ['spark', 'Spark', 'systems/spark'],
  ['load-balancing', 'load balancers', 'systems/load-balancing'],
  ['capacity', 'queueing formulas and an autoscaler', 'systems/capacity'],
  ['caching', 'caches in front of a database', 'systems/caching'],
  ['search', 'scatter-gather search', 'systems/search'],
  ['authentication', 'authentication protocols', 'systems/authentication'],
]

const toPaths = (rows: readonly Row[]): ImportPath[] =>
  rows.map(([name, purpose, manual]) => ({ name, purpose, manual }))

export const TIERS: readonly Tier[] = [
  {
    title: 'Core',
    description: 'the simulator, its front ends and its protocols',
    paths: toPaths(CORE),
  },
  {
    title: 'Platform',
    description:
      'depends on the version of Node.js, a test runner or the operating system, and works on [those that are tested](../development.md#platforms)',
    paths: toPaths(PLATFORM),
  },
  {
    title: 'Catalogue',
    description: 'further protocols and systems, as models to study',
    paths: toPaths(CATALOGUE),
  },
]

/**
 * Finds an import path by what follows `lightcone/`.
 * @throws Error if no tier has it.
 */
export function findImportPath(name: string): ImportPath {
  const found = TIERS.flatMap(({ paths }) => paths).find((path) => path.name === name)
  if (found !== undefined) return found
  throw new Error(`'lightcone/${name}' has no tier. Add it to scripts/reference/import-paths.ts.`)
}
