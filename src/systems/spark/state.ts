import type { Bytes } from '../../kernel/bytes.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Connection, Context, NodeId } from '../../node/context.ts'
import type { AttemptId } from '../../protocols/scheduling/messages.ts'
import type { BatchSettings } from '../batch/cluster.ts'
import type { BatchMaster, MasterTimeout } from '../batch/master-state.ts'
import type { BatchMessage, BatchTask, Split } from '../batch/messages.ts'
import type { Records } from '../batch/records.ts'
import type { Sums } from './lineage.ts'
import { type Resumption, type Session, type SparkApplication, sessionAfter } from './session.ts'

/** One partition that a task gets hold of: it reads slots of its input, or computes it from those of earlier steps. */
export type Step = { readonly rdd: number; readonly partition: number; readonly caches: boolean } & (
  | { readonly slots: readonly [from: number, to: number] }
  | { readonly parents: readonly number[] }
)

export interface SparkTask extends BatchTask {
  readonly attempt: AttemptId
  readonly steps: readonly Step[]
  /** The RDD into whose partitions it deals its output; `null` in a result stage. */
  readonly shuffle: number | null
  /** How often the program has been resumed, and with what since the executor was last told. */
  readonly resumed: number
  readonly resumptions: readonly Resumption[]
}

/** What an executor tells of a task that has succeeded, by the names of partitions. */
export interface TaskFacts {
  readonly cached: readonly string[]
  readonly updates: Readonly<Record<string, Sums>>
}

/** The name of a partition; a cached copy has a slash and its attempt behind that. */
export const partitionName = (job: number, { rdd, partition }: Pick<Step, 'rdd' | 'partition'>): string =>
  `${job}/rdd${rdd}/${partition}`

/** The partition of a cached copy. */
export const partitionOf = (name: string): string => name.slice(0, name.lastIndexOf('/'))

export interface Location {
  readonly worker: NodeId
  readonly id: string
}

export interface Stage {
  /** Also that of its task set, which it has from when it can first run. */
  readonly name: string
  /** The RDD whose partitions its tasks compute. */
  readonly rdd: number
  readonly shuffle: number | null
  status: 'waiting' | 'running' | 'failed'
  /** The stages that wait for it. */
  readonly children: string[]
  failedAttempts: number
  /** How often each task has thrown. */
  readonly failures: Record<number, number>
}

export interface Application {
  readonly job: number
  readonly resumptions: Resumption[]
  /** How many of them each executor has. */
  readonly told: Record<Connection, number>
  // By the numbers of RDDs:
  readonly partitions: Record<number, number>
  readonly splits: Record<number, readonly Split[]>
  readonly checkpoints: Record<number, readonly { readonly path: string; readonly writer: NodeId }[]>
  readonly mapOutputs: Record<number, (Location | null)[]>
  // By the names of partitions:
  readonly cached: Record<string, Location>
  readonly updates: Record<string, Sums>
  sums: Sums
  // Of the action that runs:
  readonly stages: Record<string, Stage>
  results: ({ readonly worker: NodeId; readonly records: Records } | null)[]
  since: Micros
  stagesRun: number
  tasksRun: number
}

/** An action that has ended. */
export interface EndedAction extends Resumption {
  /** Its application, by its place among those of the cluster. */
  readonly job: number
  /** Such as `collect`. */
  readonly name: string
  /** The directory that it has written. */
  readonly output: string | null
  /** µs. */
  readonly took: Micros
  /** How many stages and tasks were completed for it, each as often as it was. */
  readonly stages: number
  readonly tasks: number
}

/** The state of the driver. */
export interface SparkDriver extends BatchMaster {
  readonly applications: Record<number, Application>
  /** Those of all applications, in the order of their ends. */
  readonly actions: EndedAction[]
}

export interface SparkSettings extends BatchSettings {
  readonly jobs: readonly SparkApplication[]
  readonly parallelism: number
  readonly cacheSize: Bytes
  readonly maxStageAttempts: number
  readonly shuffleService: boolean
  readonly bug: string | undefined
}

export type Timeout = MasterTimeout | 'resubmitFailedStages'
export type Ctx = Context<BatchMessage, SparkSettings, Timeout>

export function sessionOf({ job, resumptions }: Application, { options }: Ctx): Session {
  return sessionAfter(options.jobs[job]!, options.parallelism, resumptions)
}
