/**
 * `lightcone/crdts`: conflict-free replicated data types, with their properties and planted bugs.
 *
 * - `dataMeansItsUpdates` checks that each replica's value equals the type's specification applied
 *   to the updates that the replica knows. An `Author` is the replica that makes an update, a
 *   `Stamped` value has a timestamp and a writer, and a `Tally` evaluates a specification
 *   incrementally.
 * - `additions`, `growth`, `elements` and `writes` generate client updates for counters, grow-only
 *   counters, sets and registers. `everyAdditionCounts` checks that a counter includes every
 *   acknowledged addition.
 */
export { type CrdtBug, crdtBugs } from '../catalogue/systems/crdts/bugs.ts'
export {
  additions,
  type CrdtClient,
  type CrdtClientOptions,
  crdtClient,
  elements,
  everyAdditionCounts,
  growth,
  type PlannedUpdate,
  writes,
} from '../catalogue/systems/crdts/client.ts'
export { type CrdtClusterOptions, crdtCluster } from '../catalogue/systems/crdts/cluster.ts'
export {
  type Addition,
  type Counts,
  gCounter,
  pnCounter,
} from '../catalogue/systems/crdts/counters.ts'
export {
  lwwRegister,
  mvRegister,
  type Stamped,
  type Write,
} from '../catalogue/systems/crdts/registers.ts'
export {
  type CrdtOptions,
  type CrdtReplica,
  crdtReplica,
  dataMeansItsUpdates,
  replicasConverge,
} from '../catalogue/systems/crdts/replica.ts'
export type {
  Author,
  KnownUpdate,
  ReplicatedType,
  Tally,
} from '../catalogue/systems/crdts/replicated-type.ts'
export { type CrdtSessionOptions, crdtSession } from '../catalogue/systems/crdts/session.ts'
export { gSet, orSet, type SetUpdate } from '../catalogue/systems/crdts/sets.ts'
