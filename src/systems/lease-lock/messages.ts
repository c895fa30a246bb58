import type { Micros } from '../../simulator/kernel/time.ts'
import type { MessagesByType, NodeId } from '../../simulator/node/context.ts'

/** Messages between lease lock clients and servers. */
export type LeaseMessage =
  /**
   * Joins a lock's queue, or renews the owner's lease there. `sent` is the client's time, echoed in
   * the reply.
   */
  | { readonly type: 'renew'; readonly name: string; readonly owner: string; readonly sent: Micros }
  | { readonly type: 'release'; readonly name: string; readonly owner: string }
  /**
   * The lease was renewed. `token` is the fencing token, or `null` while the owner is still
   * waiting.
   */
  | {
      readonly type: 'renewed'
      readonly owner: string
      readonly sent: Micros
      readonly token: number | null
    }
  | { readonly type: 'notLeading'; readonly leader: NodeId | null }

export type Messages = MessagesByType<LeaseMessage>
