import type { MessagesByType, NodeId } from '../../../simulator/node/context.ts'
import type { AttemptId, SchedulingMessage } from '../../protocols/scheduling/state.ts'
import type { Chunk } from './records.ts'

/** A task input that a worker stores: a region of a map output, or a cached partition. */
export interface StoredInput {
  /** The index of the task input that this data fills. */
  readonly slot: number
  readonly worker: NodeId
  readonly id: string
  /** The reducer's partition of the map output `id`; `null` for a cached partition. */
  readonly region: number | null
}

/** The source of one input slot of a task: a worker, or an HDFS file or block. */
export type Input =
  StoredInput | { readonly slot: number; readonly path: string; readonly block?: number }

/** The framework-independent description of a task. */
export interface BatchTask {
  /** Display name, such as `map 3`. */
  readonly name: string
  readonly job: number
  /** Number of input chunks that the task needs. */
  readonly slots: number
  /** Inputs not yet available arrive later, in `moreInputs` messages. */
  readonly inputs: readonly Input[]
  readonly output:
    | { readonly to: 'disk'; readonly id: string }
    | { readonly to: 'file'; readonly temporary: string; readonly path: string }
    | { readonly to: 'master' }
}

/**
 * An attempt's outcome: `failed` if user code threw, `hindered` if HDFS failed. `facts` holds
 * framework-specific details, such as counters.
 */
export type Report<Facts> = Readonly<
  | { type: 'succeeded'; facts: Facts; result: Chunk | null }
  | { type: 'failed'; error: string; record?: number }
  | { type: 'hindered'; error: string }
>

/** The input of one map task: a block, or the last two of a file. */
export interface Split {
  readonly path: string
  readonly blocks: readonly number[]
  /** Number of records. */
  readonly length: number
  /** The DataNodes that store the split, for locality-aware scheduling. */
  readonly near: readonly NodeId[]
}

export type BatchMessage =
  | SchedulingMessage
  // Between a master and its workers.
  | { readonly type: 'moreInputs'; readonly attempt: AttemptId; readonly inputs: readonly Input[] }
  | {
      readonly type: 'fetchFailed'
      readonly attempt: AttemptId
      readonly inputs: readonly StoredInput[]
    }
  // A reduce attempt has fetched all its inputs.
  | { readonly type: 'shuffled'; readonly attempt: AttemptId }
  // An attempt asks to commit its output file; `canCommit` grants that to one attempt per task.
  | { readonly type: 'commitPending'; readonly attempt: AttemptId }
  | { readonly type: 'canCommit'; readonly attempt: AttemptId }
  // The job has ended, so workers can delete its data.
  | { readonly type: 'discard'; readonly job: number }
  | { readonly type: 'uncache'; readonly dataset: string }
  // A worker has dropped these partitions from its cache.
  | { readonly type: 'evicted'; readonly ids: readonly string[] }
  // Between workers.
  | { readonly type: 'fetch'; readonly request: string; readonly inputs: readonly StoredInput[] }
  | {
      readonly type: 'fetched'
      readonly request: string
      readonly chunks: readonly (Chunk | null)[]
    }
  // From a node to itself, when simulated work completes. Stored inputs have been read for another
  // worker (`served`) or for this one (`readLocally`).
  | {
      readonly type: 'served'
      readonly request: string
      readonly chunks: readonly (Chunk | null)[]
    }
  | {
      readonly type: 'readLocally'
      readonly request: string
      readonly chunks: readonly (Chunk | null)[]
    }
  // The attempt's simulated CPU time has elapsed.
  | { readonly type: 'computed'; readonly attempt: AttemptId }
  // A map output has been written to the local disk.
  | { readonly type: 'spilled'; readonly attempt: AttemptId }
  | {
      readonly type: 'splitsFound'
      readonly job: number
      readonly splits: readonly (readonly Split[])[]
    }
  | { readonly type: 'outputCommitted'; readonly job: number; readonly files: readonly string[] }
  // The job's input is missing, or HDFS has refused its output.
  | { readonly type: 'filesRefused'; readonly job: number; readonly error: string }

export type Messages = MessagesByType<BatchMessage>
