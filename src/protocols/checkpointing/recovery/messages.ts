import type { MessagesByType, NodeId } from '../../../simulator/node/context.ts'
import type { Determinants } from './determinants.ts'
import type { Reach } from './recovery-line.ts'

/** The consistent global state that all processes roll back to. */
export interface RecoveryLine {
  readonly epoch: number
  /**
   * The event count at which each process resumes. A process that is not listed does not roll back.
   */
  readonly events: Readonly<Record<NodeId, number>>
  /** For causal logging: the information needed to replay each nondeterministic event. */
  readonly determinants: Determinants
}

interface WithEpoch {
  /** The number of recoveries so far. */
  readonly epoch: number
}

/** The messages of rollback recovery. `message` wraps one of the application's. */
export type RecoveryMessage =
  | (WithEpoch & {
      readonly type: 'message'
      /** The sequence number on this channel, starting at 1. */
      readonly place: number
      readonly content: unknown
      /** The sender's checkpoint number. */
      readonly checkpoint: number
      readonly determinants: Determinants
    })
  /**
   * The sender has received `received` messages, and will never need the first `kept` of them
   * resent.
   */
  | (WithEpoch & { readonly type: 'ack'; readonly received: number; readonly kept: number })
  /** From a restarted process to the coordinator. */
  | (WithEpoch & { readonly type: 'restarted' })
  /**
   * Tells a process to stop and report its rollback points. `line` is the previous recovery's line.
   */
  | (WithEpoch & { readonly type: 'halt'; readonly line: RecoveryLine | null })
  | (WithEpoch & {
      readonly type: 'halted'
      /**
       * The points that the sender can roll back to; `null` if the logging mode never needs a
       * rollback.
       */
      readonly reaches: readonly Reach[] | null
      readonly determinants: Determinants
    })
  | { readonly type: 'rollback'; readonly line: RecoveryLine }
  /** Acknowledges `rollback`: the process has rolled back and resumed. */
  | (WithEpoch & { readonly type: 'goesOn' })
  | (WithEpoch & { readonly type: 'checkpointRequest'; readonly checkpoint: number })
  /** Reports the sender's durable rollback points (`reaches`). */
  | (WithEpoch & {
      readonly type: 'checkpointDone'
      readonly checkpoint: number
      readonly reaches: readonly Reach[] | null
    })
  /** Garbage collection: no process will ever roll back past these event counts. */
  | (WithEpoch & { readonly type: 'forget'; readonly events: Readonly<Record<NodeId, number>> })

export type Messages = MessagesByType<RecoveryMessage>
