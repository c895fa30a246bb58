import type { Micros } from '../../kernel/time.ts'
import type { MessagesByType, NodeId } from '../../node/context.ts'

/** What a client and the servers of a lease lock say to each other. */
export type LeaseMessage =
  /** Asks for a lock, and for another lease on a place in its queue; `sent`, the client's time, comes back with the answer. */
  | { readonly type: 'renew'; readonly name: string; readonly owner: string; readonly sent: Micros }
  | { readonly type: 'release'; readonly name: string; readonly owner: string }
  /** The lease is renewed; the token is `null` for who waits. */
  | { readonly type: 'renewed'; readonly owner: string; readonly sent: Micros; readonly token: number | null }
  | { readonly type: 'notLeading'; readonly leader: NodeId | null }

export type Messages = MessagesByType<LeaseMessage>
