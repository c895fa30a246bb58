/**
 * `lightcone/mapreduce`: MapReduce on HDFS, with example jobs, properties and planted bugs.
 *
 * `haltonPi` is a job that estimates π from Halton points, and `haltonFiles` its input.
 * `outputAtEnd` builds a property of a job's final output.
 */
export type {
  BatchCluster,
  BatchClusterOptions,
  BatchSystem,
} from '../catalogue/systems/batch/cluster.ts'
export type { JobOutcome } from '../catalogue/systems/batch/master-state.ts'
export { rangePartition, type SortKey } from '../catalogue/systems/batch/records.ts'
export type { BatchWorker } from '../catalogue/systems/batch/worker-state.ts'
export { type MapReduceBug, mapReduceBugs } from '../catalogue/systems/mapreduce/bugs.ts'
export {
  type MapReduceOptions,
  mapReduceCluster,
} from '../catalogue/systems/mapreduce/cluster.ts'
export {
  type ExampleOptions,
  haltonFiles,
  haltonPi,
  invertedIndex,
  pageRankJobs,
  wordCount,
} from '../catalogue/systems/mapreduce/examples.ts'
export {
  type Collector,
  type MapReduceJob,
  mapReduceJob,
} from '../catalogue/systems/mapreduce/job.ts'
export { mapReduceMaster } from '../catalogue/systems/mapreduce/master.ts'
export {
  type Counters,
  type KeyValue,
  runSequentially,
} from '../catalogue/systems/mapreduce/operators.ts'
export {
  eachTaskCountsOnce,
  everyJobSucceeds,
  mapReduceSafety,
  oneAttemptCommits,
  outputAtEnd,
  outputEqualsSequential,
} from '../catalogue/systems/mapreduce/properties.ts'
export type { MapReduceCluster, MapReduceMaster } from '../catalogue/systems/mapreduce/state.ts'
export {
  type TeraRow,
  teraGen,
  teraSort,
  teraValidate,
} from '../catalogue/systems/mapreduce/tera-sort.ts'
export { mapReduceWorker } from '../catalogue/systems/mapreduce/worker.ts'
