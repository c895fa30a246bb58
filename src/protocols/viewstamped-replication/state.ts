import { type Micros, ms } from '../../kernel/time.ts'
import type { Caller, Context, NodeId } from '../../node/context.ts'
import type { LoggedCommand, Replica } from '../../problems/sessions.ts'
import type { StateMachine } from '../../problems/state-machine.ts'
import type { ViewstampedReplicationBug } from './bugs.ts'
import type { Checkpoint, Messages, ViewstampedReplicationMessage } from './messages.ts'

/** The options of a replica. */
export interface ViewstampedReplicationOptions {
  /** The replicated state machine. @defaultValue `keyValueStore` */
  readonly machine?: StateMachine
  /**
   * How long a replica waits for its primary or for a view to start, in µs; drawn for each wait.
   * @defaultValue 150–300 ms
   */
  readonly primaryTimeout?: readonly [min: Micros, max: Micros]
  /** The interval of the primary's heartbeats, in µs. @defaultValue 50 ms */
  readonly heartbeat?: Micros
  /** The number of operations between checkpoints. @defaultValue 100 */
  readonly checkpointEvery?: number
  /** A planted bug. */
  readonly bug?: ViewstampedReplicationBug
}

/** The replica that orders the operations of its view. */
export interface Primary {
  readonly type: 'primary'
  /** Up to which operation each backup has the log. */
  readonly prepared: Record<NodeId, number>
  /** Who waits for which operation. */
  waiting: { readonly opNumber: number; readonly caller: Caller }[]
  /** What was committed in earlier views stands up to this operation. */
  readonly barrier: number
  round: number
  /** The latest round of Commit messages that each backup has answered. */
  readonly heard: Record<NodeId, number>
  readonly reads: {
    readonly caller: Caller
    readonly command: unknown
    readonly round: number
    readonly opNumber: number
  }[]
}

/** A replica between two views: it takes part in neither. */
export interface ViewChange {
  readonly type: 'viewChange'
  readonly startedBy: NodeId[]
  hasSentLog: boolean
  /** At the primary of the new view. */
  readonly logs: (Messages['doViewChange'] & { readonly from: NodeId })[]
}

/** A replica that has restarted, and lost its log. */
export interface Recovering {
  readonly type: 'recovering'
  responses: (Messages['recoveryResponse'] & { readonly from: NodeId })[]
}

/** A replica; its log is in memory alone. */
export interface ViewstampedReplica {
  /** How often it has started; on stable storage, as the view is. It tells a restart, and the answers to it. */
  starts: number
  viewNumber: number
  /** The latest view in which it had the log of the primary. */
  lastNormalView: number
  /** The operations after the checkpoint. */
  log: LoggedCommand[]
  checkpoint: Checkpoint
  /** The last operation executed. */
  commitNumber: number
  /** The state machine, and the client-table, as sessions. */
  replica: Replica
  status: Primary | { readonly type: 'backup' } | ViewChange | Recovering
}

export type Timeout = 'primary' | 'commit' | 'recovery'

export type Ctx = Context<ViewstampedReplicationMessage, ViewstampedReplicationOptions, Timeout>

export function heartbeatOf({ heartbeat = ms(50) }: ViewstampedReplicationOptions): Micros {
  return heartbeat
}

/** The primary of a view: all take their turns (§4). */
export function primaryOf(viewNumber: number, ctx: Ctx): NodeId {
  const replicas = ctx.nodes.filter((id) => id === ctx.self || ctx.peers.includes(id))
  return replicas[viewNumber % replicas.length]!
}

export function isMajority(count: number, ctx: Ctx): boolean {
  return 2 * count > ctx.peers.length + 1
}

/** The number of the last operation in the log. */
export function opNumberOf({ checkpoint, log }: Pick<ViewstampedReplica, 'checkpoint' | 'log'>): number {
  return checkpoint.opNumber + log.length
}

type Handler<Message> = (state: ViewstampedReplica, message: Message, ctx: Ctx) => void

/**
 * Drops messages of earlier views, and all messages while the replica is recovering (§4.3). Every
 * message between replicas passes through here, except the two of the recovery protocol.
 */
export function unlessStale<Message extends { readonly viewNumber: number }>(
  handle: Handler<Message>,
): Handler<Message> {
  return (state, message, ctx) => {
    if (state.status.type !== 'recovering' && message.viewNumber >= state.viewNumber)
      handle(state, message, ctx)
  }
}
