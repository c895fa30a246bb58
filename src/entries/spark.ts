/**
 * `lightcone/spark`: Spark's RDDs and their scheduler on HDFS, with PageRank and k-means, its
 * properties and planted bugs. `Widened` is a helper that widens literal types, such as `1` to
 * `number`.
 *
 * `eachPartitionCanBeComputed` checks that the driver relies on no cached partition of a lost
 * executor. `resultAtEnd` builds a property of a program's final result. `updatesApplyOnce` checks
 * that accumulators count each partition once, however often it was computed.
 */
export type {
  BatchCluster,
  BatchClusterOptions,
  BatchSystem,
} from '../catalogue/systems/batch/cluster.ts'
export type { JobOutcome } from '../catalogue/systems/batch/master-state.ts'
export { type SparkBug, sparkBugs } from '../catalogue/systems/spark/bugs.ts'
export { type SparkOptions, sparkCluster } from '../catalogue/systems/spark/cluster.ts'
export { sparkDriver } from '../catalogue/systems/spark/driver.ts'
export { kMeans, type Point, pageRank } from '../catalogue/systems/spark/examples.ts'
export {
  type SparkCluster,
  type SparkExecutor,
  sparkExecutor,
} from '../catalogue/systems/spark/executor.ts'
export type { Action } from '../catalogue/systems/spark/graph.ts'
export {
  eachPartitionCanBeComputed,
  everyApplicationSucceeds,
  outputCommitsOnce,
  resultAtEnd,
  resultsEqualLocalRun,
  sparkSafety,
  updatesApplyOnce,
} from '../catalogue/systems/spark/properties.ts'
export type { Pair, Rdd, Widened } from '../catalogue/systems/spark/rdd.ts'
export type {
  Accumulator,
  SparkApplication,
  SparkContext,
} from '../catalogue/systems/spark/session.ts'
export type { EndedAction, SparkDriver } from '../catalogue/systems/spark/state.ts'
