import type { Micros } from '../../kernel/time.ts'
import type { Connection, Context, NodeId } from '../../node/context.ts'
import type { AttemptId } from '../../protocols/scheduling/messages.ts'
import type { Resources } from '../../protocols/scheduling/resources.ts'
import type { TaskRunner } from '../../protocols/scheduling/worker.ts'
import type { Cache } from './cache.ts'
import type { BatchSettings } from './cluster.ts'
import type { BatchMessage, BatchTask, Report, StoredInput } from './messages.ts'
import type { Chunk, Records } from './records.ts'

export interface RunningAttempt {
  readonly demand: Resources
  readonly task: BatchTask
  phase: 'reading' | 'computing' | 'writing' | 'asking to commit' | 'committing' | 'hindered'
  /** Its input by slots, and once it computes its output by regions. */
  chunks: (Chunk | null)[]
  missing: number
  report: Report<unknown> | null
}

/** A worker from which this one fetches, or this one itself. */
export interface Source {
  readonly connection: Connection | null
  readonly fetches: Record<string, { readonly attempt: AttemptId; readonly inputs: readonly StoredInput[] }>
  unansweredPings: number
}

/** The state of a worker of MapReduce, and what an executor of Spark has in common with it. */
export interface BatchWorker extends TaskRunner {
  readonly attempts: Record<AttemptId, RunningAttempt>
  /** On its disk: the regions of each map output. */
  readonly mapOutputs: Record<string, readonly Chunk[]>
  cache: Cache
  readonly sources: Record<NodeId, Source>
  fetchCount: number
  isProbing: boolean
}

/** What the functions of a task have made of its input; `cost` is what they take besides moving bytes. */
export type Computation<Facts> =
  | {
      readonly type: 'succeeded'
      readonly regions: readonly Records[]
      readonly facts: Facts
      readonly cost: Micros
    }
  | Extract<Report<Facts>, { readonly type: 'failed' }>

export const workerTimeouts = ['register', 'probe', 'askToCommit', 'giveUp'] as const
export type WorkerTimeout = (typeof workerTimeouts)[number]
export type WorkerContext<Settings = BatchSettings> = Context<BatchMessage, Settings, WorkerTimeout>

export function newBatchWorker({ capacity }: BatchSettings): BatchWorker {
  return {
    capacity,
    master: null,
    attempts: {},
    mapOutputs: {},
    cache: {},
    sources: {},
    fetchCount: 0,
    isProbing: false,
  }
}
