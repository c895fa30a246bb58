import type { SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { clone } from '../../../simulator/data/clone.ts'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { type Bytes, megabytes } from '../../../simulator/kernel/bytes.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import type { MachineOptions } from '../../../simulator/node/machine.ts'
import * as is from '../../../simulator/options/checks.ts'
import {
  checkFactor,
  resolveSchedulerSettings,
  type SchedulerOptions,
  type SchedulerSettings,
  type Submission,
  schedulerOptionChecks,
  validateSubmissions,
} from '../../protocols/scheduling/options.ts'
import { fits } from '../../protocols/scheduling/resources.ts'
import type { WorkerSettings } from '../../protocols/scheduling/worker.ts'
import { hdfsCluster } from '../hdfs/cluster.ts'
import type { HdfsOptions } from '../hdfs/options.ts'
import type { HdfsClientOptions } from '../hdfs/requests.ts'
import { createChunk, type Records } from './records.ts'

/** Options for machines, data and scheduling, shared by MapReduce and Spark. */
export interface BatchClusterOptions extends SchedulerOptions {
  /** @defaultValue 2 */
  readonly racks?: number
  /** @defaultValue 2 */
  readonly machinesPerRack?: number
  /**
   * CPUs per worker.
   * @defaultValue 2
   */
  readonly cpus?: number
  /**
   * Memory per worker, in the same units as a job's `demand`.
   * @defaultValue one unit per CPU
   */
  readonly memory?: number
  /** The initial contents of HDFS: records by path. */
  readonly files?: Readonly<Record<string, readonly unknown[]>>
  /**
   * Simulated bytes per actual record byte. A number has 8 bytes and a string its length.
   * @defaultValue 1
   */
  readonly scale?: number
  /**
   * A task's throughput over its input and output, in bytes per second.
   * @defaultValue 50 MB
   */
  readonly speed?: Bytes
  /**
   * Fixed cost per task, in µs.
   * @defaultValue 100 ms
   */
  readonly taskOverhead?: Micros
  /**
   * A job fails once one of its tasks has thrown this many times.
   * @defaultValue 4
   */
  readonly maxAttempts?: number
  /** Further options of `hdfsCluster`, such as `blockSize` and `replication`. */
  readonly hdfs?: Omit<HdfsOptions<NodeId, boolean>, 'racks' | 'files'>
}

/**
 * The nodes and machines of a cluster, for a scenario. Machine `m1` hosts worker `w1` and DataNode
 * `d1`, and so on.
 */
export interface BatchCluster<Masters, WorkerState> {
  readonly nodes: Masters &
    Readonly<Record<`w${number}`, NodeSpec<WorkerState>>> &
    Readonly<Record<`${'d' | 'nn'}${number}`, NodeSpec>>
  readonly machines: Readonly<Record<string, MachineOptions<`${'w' | 'd'}${number}`>>>
  readonly workers: readonly `w${number}`[]
  readonly files: Readonly<Record<string, readonly unknown[]>>
}

/** The fields that every system's cluster has. `client` reaches the cluster's HDFS. */
export type BatchSystem = Omit<SystemCluster<HdfsClientOptions>, 'nodes'>

export type BatchSettings = SchedulerSettings &
  WorkerSettings &
  Required<Pick<BatchClusterOptions, 'scale' | 'speed' | 'taskOverhead' | 'maxAttempts'>> & {
    readonly hdfs: HdfsClientOptions
    readonly jobs: readonly Submission[]
    readonly workers: number
  }

/** Validators for the options that both frameworks share. */
export const clusterValidators = {
  ...schedulerOptionChecks,
  racks: is.nodeCount(),
  machinesPerRack: is.nodeCount(),
  cpus: is.integer(),
  memory: is.integer(),
  files: is.record(is.anything),
  scale: checkFactor,
  speed: checkFactor,
  taskOverhead: is.time({ min: 0 }),
  maxAttempts: is.integer(),
  hdfs: is.record(is.anything),
}

export const isPath = (value: unknown): boolean =>
  typeof value === 'string' && /^(\/[^/\s]+)+$/.test(value)

export const validatePath = is.satisfying("a path such as '/in/words'", isPath)

const isInDirectory = (path: string, directory: string): boolean =>
  `${path}/`.startsWith(`${directory}/`)

/** The records of a file, or of all files in a directory. */
export function readRecords(files: Readonly<Record<string, Records>>, path: string): Records {
  return (
    files[path] ??
    Object.keys(files)
      .filter((file) => isInDirectory(file, path))
      .sort()
      .flatMap((file) => files[file]!)
  )
}

/**
 * Builds HDFS with a worker beside each DataNode, and a master on its own machine.
 * @throws UsageError if a task's demand exceeds a worker's capacity.
 */
export function createBatchCluster<Name extends NodeId, Master, WorkerState>(
  options: BatchClusterOptions,
  jobs: readonly Submission[],
  master: Name,
  createNodes: (settings: BatchSettings) => readonly [NodeSpec<Master>, NodeSpec<WorkerState>],
): BatchCluster<Record<Name, NodeSpec<Master>>, WorkerState> &
  Pick<BatchSystem, 'servers' | 'client'> {
  const { racks = 2, machinesPerRack = 2, cpus = 2, memory = cpus, scale = 1 } = options
  const { speed = megabytes(50), taskOverhead = ms(100), maxAttempts = 4 } = options
  is.nodeCount()(racks * machinesPerRack, 'racks × machinesPerRack')
  const capacity = { cpus, memory }
  validateSubmissions(jobs, options)
  for (const { name, demand } of jobs)
    if (demand !== undefined && !fits(demand, capacity))
      throw new UsageError(
        `Expected the demand of '${name}' to fit a worker, which has ${formatValue(capacity)}, got ${formatValue(demand)}; give the cluster more cpus or memory.`,
      )
  const files = clone(options.files ?? {})
  const chunks = Object.entries(files).map(([path, records]) => {
    validatePath(path, 'the name of a file')
    is.list(is.anything)(records, `the file ${path}`)
    return [path, createChunk(records, scale)] as const
  })
  const machines: Record<string, MachineOptions<`${'w' | 'd'}${number}`>> = {}
  const dataNodes: Record<string, NodeId[]> = {}
  const workers: `w${number}`[] = []
  for (let number = 1; number <= racks * machinesPerRack; number++) {
    const rack = `r${Math.ceil(number / machinesPerRack)}`
    machines[`m${number}`] = { nodes: [`w${number}`, `d${number}`], rack }
    dataNodes[rack] ??= []
    dataNodes[rack].push(`d${number}`)
    workers.push(`w${number}`)
  }
  const hdfs = hdfsCluster({
    replication: Math.min(3, workers.length),
    ...options.hdfs,
    racks: dataNodes,
    files: Object.fromEntries(chunks),
  })
  const [masterSpec, workerSpec] = createNodes({
    ...resolveSchedulerSettings(options),
    master,
    capacity,
    scale,
    speed,
    taskOverhead,
    maxAttempts,
    hdfs: hdfs.client,
    jobs,
    workers: workers.length,
  })
  const nodes = {
    [master]: masterSpec,
    ...fromKeys(workers, () => workerSpec),
    ...hdfs.nodes,
  }
  const cluster = { nodes, machines, workers, files } as BatchCluster<
    Record<Name, NodeSpec<Master>>,
    WorkerState
  >
  return { ...cluster, servers: Object.keys(nodes), client: hdfs.client }
}
