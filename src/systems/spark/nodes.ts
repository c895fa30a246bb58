import type { NodeSpec } from '../../simulator/node/definition.ts'
import type { BatchCluster } from '../batch/cluster.ts'
import type { SparkExecutor } from './executor.ts'
import type { SparkDriver } from './state.ts'

/** The nodes and machines of Spark on HDFS, for a scenario; its `workers` are the executors. */
export type SparkCluster = BatchCluster<{ readonly driver: NodeSpec<SparkDriver> }, SparkExecutor>
