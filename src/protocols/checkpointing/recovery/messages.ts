import type { MessagesByType, NodeId } from '../../../node/context.ts'
import type { Determinants } from './determinants.ts'
import type { Reach } from './recovery-line.ts'

/** Where all go back to in a recovery. */
export interface Line {
  readonly epoch: number
  /** After how many events each goes on; who is missing goes on from where it is. */
  readonly events: Readonly<Record<NodeId, number>>
  readonly determinants: Determinants
}

interface OfEpoch {
  /** How many recoveries there have been. */
  readonly epoch: number
}

export type RecoveryMessage =
  | (OfEpoch & {
      readonly type: 'message'
      /** Counts the messages from the sender to this process. */
      readonly place: number
      readonly content: unknown
      /** How many checkpoints the sender counts. */
      readonly checkpoint: number
      readonly determinants: Determinants
    })
  /** The sender has had `received` messages, and will never want the first `kept` of them again. */
  | (OfEpoch & { readonly type: 'ack'; readonly received: number; readonly kept: number })
  /** From a process that has crashed to the coordinator. */
  | (OfEpoch & { readonly type: 'restarted' })
  /** All stop, and say where they can go back to; `line` is that of the recovery before. */
  | (OfEpoch & { readonly type: 'halt'; readonly line: Line | null })
  | (OfEpoch & {
      readonly type: 'halted'
      /** `null` where nobody ever has to go back. */
      readonly reaches: readonly Reach[] | null
      readonly determinants: Determinants
    })
  | { readonly type: 'rollback'; readonly line: Line }
  | (OfEpoch & { readonly type: 'goesOn' })
  | (OfEpoch & { readonly type: 'checkpointRequest'; readonly checkpoint: number })
  /** What the sender could go back to even if it crashed. */
  | (OfEpoch & {
      readonly type: 'checkpointDone'
      readonly checkpoint: number
      readonly reaches: readonly Reach[] | null
    })
  /** Nobody will ever go back beyond these points. */
  | (OfEpoch & { readonly type: 'forget'; readonly events: Readonly<Record<NodeId, number>> })

export type Messages = MessagesByType<RecoveryMessage>
