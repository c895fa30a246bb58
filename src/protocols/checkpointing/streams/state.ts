import type { Micros } from '../../../kernel/time.ts'
import type { Disconnected } from '../../../node/connection.ts'
import type { Connection, Context, MessagesByType, NodeId } from '../../../node/context.ts'
import type { StreamBug } from './bugs.ts'

/** How a task of a stream is set up. One without inputs is a source, one without outputs a sink. */
export interface StreamTaskOptions {
  /** The `streamManager`. */
  readonly manager: NodeId
  readonly inputs?: readonly NodeId[]
  readonly outputs?: readonly NodeId[]
  /** The processing time of a record, in µs. @defaultValue 1 ms */
  readonly cost?: Micros
  /**
   * `aligned`: records after a barrier wait for the barriers of the other inputs. `unaligned`:
   * barriers overtake queued records, which become part of the checkpoint.
   * @defaultValue 'aligned'
   */
  readonly barriers?: 'aligned' | 'unaligned'
  /** A rule to break on purpose. */
  readonly bug?: StreamBug
}

/** Which records had their effect, of one sender: as many as the number of the last. */
export interface Tally {
  count: number
  last: number
}

export interface StreamRecord {
  readonly type: 'record'
  /** Counts the records from the sender to this task. */
  readonly place: number
  /** How many checkpoints its source had taken. */
  readonly checkpoint: number
}

/** What waits to be worked on. */
export type Waiting = (StreamRecord | { readonly type: 'barrier'; readonly checkpoint: number }) & {
  readonly from: NodeId
}

/** What a task has come to. */
export interface Work {
  readonly applied: Record<NodeId, Tally>
  /** How many records went to each output. */
  readonly emitted: Record<NodeId, number>
}

/** A task's part of a checkpoint: what it had come to, and what was on its way to it. */
export interface TaskCheckpoint {
  readonly checkpoint: number
  readonly work: Work
  readonly waiting: Waiting[]
}

/** The state of a task of a stream processor. */
export interface StreamTask {
  /** How often the stream was started; on stable storage, as what follows. */
  attempt: number
  checkpoints: TaskCheckpoint[]
  /** At a sink: what goes out once its checkpoint is complete, and what has. */
  transactions: { readonly checkpoint: number; readonly records: Waiting[] }[]
  published: Record<NodeId, Tally>
  isDeployed: boolean
  isRunning: boolean
  connections: Record<NodeId, Connection>
  /** The number of its latest checkpoint. */
  checkpoint: number
  work: Work
  waiting: Waiting[]
  /** From whom the barrier has come, and who has to wait because of it. */
  arrived: NodeId[]
  blocked: NodeId[]
  /** The part of an unaligned checkpoint that still grows. */
  recording: TaskCheckpoint | null
  /** At a sink: what has come since the latest checkpoint. */
  open: Waiting[]
}

interface OfAttempt {
  readonly attempt: number
}

export type StreamMessage =
  | Disconnected
  | (OfAttempt & StreamRecord)
  | (OfAttempt & { readonly type: 'barrier'; readonly checkpoint: number })
  /** A task has crashed, or lost a connection. */
  | (OfAttempt & { readonly type: 'failed' })
  /** Go back to a checkpoint. */
  | (OfAttempt & { readonly type: 'deploy'; readonly checkpoint: number })
  | (OfAttempt & { readonly type: 'deployed' })
  /** All are there: sources go on, and take a checkpoint. */
  | (OfAttempt & { readonly type: 'trigger'; readonly checkpoint: number })
  | (OfAttempt & { readonly type: 'checkpointDone'; readonly checkpoint: number })
  | (OfAttempt & { readonly type: 'complete'; readonly checkpoint: number })

export type Messages = MessagesByType<StreamMessage>

export type Ctx = Context<StreamMessage, StreamTaskOptions, 'next' | 'repeat'>

export function tally(tallies: Record<NodeId, Tally>, from: NodeId, place: number): void {
  tallies[from] ??= { count: 0, last: 0 }
  tallies[from].count++
  tallies[from].last = Math.max(tallies[from].last, place)
}
