import type { Micros } from '../../../../simulator/kernel/time.ts'
import type {
  AnyMessage,
  Connection,
  NodeId,
  PendingCall,
} from '../../../../simulator/node/context.ts'
import type { Sharing } from '../nodes/sharing.ts'

/** A message for a generator node, which is written as a coroutine instead of handlers. */
interface LoggedDelivery extends Sharing {
  readonly type: 'deliver'
  readonly from: NodeId
  readonly message: AnyMessage
  /** The id of a request, negated in its reply; 0 for other messages. */
  readonly call: number
  readonly connection: Connection
  /** See `Envelope`. */
  readonly freesCall?: true
}

/** An input that resumes a generator. `synced` is the completion of an fsync. */
export type LoggedInput = LoggedDelivery | { readonly type: 'boot' | 'timeout' | 'synced' }

/** What `ctx.connect` or `ctx.disk.read` returned, or the index of a draw's result. */
export type ContextResult = Connection | Uint8Array | number

/** A suspended generator as plain data: everything from which a replay recreates it. */
export interface InputLog {
  /** The node's state, and its counts of operations and requests, when it booted or its round began. */
  readonly boot: Sharing & {
    readonly state: object
    readonly invoked: number
    readonly calls: number
  }
  /** The inputs that the generator has consumed, each with the node's clock if time is modelled. */
  readonly consumed: readonly (readonly [input: LoggedInput, now: Micros | null])[]
  /** The messages that wait for `ctx.receive`. */
  readonly mailbox: readonly LoggedDelivery[]
  /** What the context returned, in order. */
  readonly results: readonly ContextResult[]
  /** The call that it waits for without a timeout, for reports. The other fields determine it. */
  readonly pendingCall?: PendingCall
}
