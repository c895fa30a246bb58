import { listSameKindNodes } from '../../../protocols/problems/node-lists.ts'
import type { LoggedCommand, Replica } from '../../../protocols/problems/sessions.ts'
import type { StateMachine } from '../../../protocols/problems/state-machine.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../../simulator/node/context.ts'
import type { NodeParts } from '../../../simulator/node/definition-fields.ts'
import type { ViewstampedReplicationBug } from './bugs.ts'
import type { Checkpoint, Messages, ViewstampedReplicationMessage } from './messages.ts'

/** The options of a viewstamped replica. Sections cite Liskov & Cowling (2012). */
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
  /** The highest op-number that each backup has acknowledged. */
  readonly prepared: Record<NodeId, number>
  /** The clients waiting for their operations to commit. */
  waiting: { readonly opNumber: number; readonly caller: Caller }[]
  /** The op-number at the start of the view. Earlier views committed nothing above it. */
  readonly barrier: number
  /** The number of the latest round of Commit messages. */
  round: number
  /** The latest round of Commit messages that each backup has acknowledged. */
  readonly heard: Record<NodeId, number>
  /**
   * Pending reads. Each waits for a majority to acknowledge `round`, and for `opNumber` to be
   * executed.
   */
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
  /** The replicas known to have started this view change. */
  readonly startedBy: NodeId[]
  /** Whether this replica has sent its DoViewChange message. */
  hasSentLog: boolean
  /** The DoViewChange messages received. Used only by the new view's primary. */
  readonly logs: (Messages['doViewChange'] & { readonly from: NodeId })[]
}

/** A replica that has restarted, and lost its log. */
export interface Recovering {
  readonly type: 'recovering'
  responses: (Messages['recoveryResponse'] & { readonly from: NodeId })[]
}

/** The state of a replica. Its log is kept only in memory. */
export interface ViewstampedReplica {
  /** Incarnation count, also used as the recovery nonce. Persistent, like `viewNumber`. */
  starts: number
  viewNumber: number
  /** The latest view in which the replica's status was normal. */
  lastNormalView: number
  /** The operations after the checkpoint. */
  log: LoggedCommand[]
  checkpoint: Checkpoint
  /** The last operation executed. */
  commitNumber: number
  /** The state machine, with sessions as the paper's client table. */
  replica: Replica
  status: Primary | { readonly type: 'backup' } | ViewChange | Recovering
}

/** `primary` starts a view change, `commit` is the heartbeat, and `recovery` retries recovery. */
export function getPrimaryTimeout({
  primaryTimeout = [150_000, 300_000],
}: ViewstampedReplicationOptions): readonly [min: number, max: number] {
  return primaryTimeout
}

export type Timeout = 'primary' | 'commit' | 'recovery'

export type Ctx = Context<ViewstampedReplicationMessage, ViewstampedReplicationOptions, Timeout>

/** The handlers of some message types, to be spread into the node's `on`. */
export type Handlers = NodeParts<
  ViewstampedReplica,
  ViewstampedReplicationMessage,
  ViewstampedReplicationOptions,
  Timeout,
  never
>['on']

export function getHeartbeatInterval({
  heartbeat = ms(50),
}: ViewstampedReplicationOptions): Micros {
  return heartbeat
}

/** Returns a view's primary, chosen round-robin (§4). */
export function getPrimary(viewNumber: number, ctx: Ctx): NodeId {
  const replicas = listSameKindNodes(ctx)
  return replicas[viewNumber % replicas.length]!
}

export function isMajority(count: number, ctx: Ctx): boolean {
  return 2 * count > ctx.peers.length + 1
}

/** The number of the last operation in the log. */
export function getOpNumber({
  checkpoint,
  log,
}: Pick<ViewstampedReplica, 'checkpoint' | 'log'>): number {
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
