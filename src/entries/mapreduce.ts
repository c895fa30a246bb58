/**
 * `lightcone/mapreduce`: MapReduce on HDFS, with example jobs, properties and planted bugs.
 *
 * `haltonPi` is a job that estimates π from Halton points, and `haltonFiles` its input.
 * `outputAtEnd` builds a property of a job's final output.
 */
export type { BatchCluster, BatchClusterOptions } from '../systems/batch/cluster.ts'
export type { JobOutcome } from '../systems/batch/master-state.ts'
export { rangePartition, type SortKey } from '../systems/batch/records.ts'
export type { BatchWorker } from '../systems/batch/worker-state.ts'
export { type MapReduceBug, mapReduceBugs } from '../systems/mapreduce/bugs.ts'
export {
  type MapReduceOptions,
  mapReduceCluster,
} from '../systems/mapreduce/cluster.ts'
export {
  type ExampleOptions,
  haltonFiles,
  haltonPi,
  invertedIndex,
  pageRankJobs,
  wordCount,
} from '../systems/mapreduce/examples.ts'
export { type Collector, type MapReduceJob, mapReduceJob } from '../systems/mapreduce/job.ts'
export { mapReduceMaster } from '../systems/mapreduce/master.ts'
export { type Counters, type KeyValue, runSequentially } from '../systems/mapreduce/operators.ts'
export {
  eachTaskCountsOnce,
  everyJobSucceeds,
  mapReduceSafety,
  oneAttemptCommits,
  outputAtEnd,
  outputEqualsSequential,
} from '../systems/mapreduce/properties.ts'
export type { MapReduceCluster, MapReduceMaster } from '../systems/mapreduce/state.ts'
export { type TeraRow, teraGen, teraSort, teraValidate } from '../systems/mapreduce/tera-sort.ts'
export { mapReduceWorker } from '../systems/mapreduce/worker.ts'
