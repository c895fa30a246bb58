/**
 * `lightcone/cassandra`: a leaderless store with per-operation consistency levels, its clients and
 * planted bugs.
 *
 * `missedWritesNeverAppear` checks that an abandoned write that a later read missed never takes
 * effect (strict linearizability). `newerWritesStay` checks that no replica overwrites a newer
 * write with an older one.
 */
export { type CassandraBug, cassandraBugs } from '../systems/cassandra/bugs.ts'
export { cassandra } from '../systems/cassandra/cassandra.ts'
export {
  type CassandraClient,
  type CassandraClientOptions,
  type CassandraInput,
  cassandraClient,
  everyCassandraOperationReturns,
} from '../systems/cassandra/client.ts'
export { cassandraCluster } from '../systems/cassandra/cluster.ts'
export type { Consistency } from '../systems/cassandra/consistency.ts'
export { type Nodetool, type NodetoolOptions, nodetool } from '../systems/cassandra/nodetool.ts'
export type { CassandraOptions } from '../systems/cassandra/options.ts'
export {
  deletedDataStaysDeleted,
  missedWritesNeverAppear,
  monotonicQuorumReads,
  newerWritesStay,
  quorumReadsSeeQuorumWrites,
} from '../systems/cassandra/properties.ts'
export type { CassandraNode } from '../systems/cassandra/state.ts'
