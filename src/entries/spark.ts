/**
 * `lightcone/spark`: Spark's RDDs and their scheduler on HDFS, with PageRank and k-means, its
 * properties and planted bugs. `Widened` is a helper that widens literal types, such as `1` to
 * `number`.
 *
 * `eachPartitionCanBeComputed` checks that the driver relies on no cached partition of a lost
 * executor. `resultAtEnd` builds a property of a program's final result. `updatesApplyOnce` checks
 * that accumulators count each partition once, however often it was computed.
 */
export type { BatchCluster, BatchClusterOptions } from '../systems/batch/cluster.ts'
export type { JobOutcome } from '../systems/batch/master-state.ts'
export { type SparkBug, sparkBugs } from '../systems/spark/bugs.ts'
export { type SparkOptions, sparkCluster } from '../systems/spark/cluster.ts'
export { sparkDriver } from '../systems/spark/driver.ts'
export { kMeans, type Point, pageRank } from '../systems/spark/examples.ts'
export { type SparkCluster, type SparkExecutor, sparkExecutor } from '../systems/spark/executor.ts'
export type { Action } from '../systems/spark/graph.ts'
export {
  eachPartitionCanBeComputed,
  everyApplicationSucceeds,
  outputCommitsOnce,
  resultAtEnd,
  resultsEqualLocalRun,
  sparkSafety,
  updatesApplyOnce,
} from '../systems/spark/properties.ts'
export type { Pair, Rdd, Widened } from '../systems/spark/rdd.ts'
export type { Accumulator, SparkApplication, SparkContext } from '../systems/spark/session.ts'
export type { EndedAction, SparkDriver } from '../systems/spark/state.ts'
