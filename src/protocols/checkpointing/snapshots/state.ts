import type { Context, Delay, NodeId } from '../../../simulator/node/context.ts'
import type { GlobalState, Process } from '../process.ts'
import type { SnapshotBug } from './bugs.ts'
import type { StableProperty } from './stable-properties.ts'

/** Options for `chandyLamport`. */
export interface SnapshotOptions {
  readonly process: Process
  /** The interval of the process's own actions, in µs. @defaultValue 1–20 ms */
  readonly actEvery?: Delay
  /** The interval at which this process starts snapshots, in µs. By default it starts none. */
  readonly snapshotEvery?: Delay
  /**
   * A stable property (one that stays true, such as deadlock) to evaluate on each completed
   * snapshot.
   */
  readonly detect?: StableProperty
  /** A planted bug. */
  readonly bug?: SnapshotBug
}

/** One process's part of a snapshot: its own state and the state of its incoming channels. */
export interface LocalRecord {
  readonly state: unknown
  /** The number of messages sent to, and received from, each peer. */
  readonly sent: Readonly<Record<NodeId, number>>
  readonly received: Readonly<Record<NodeId, number>>
  /** The messages in flight from each peer. */
  readonly channels: Record<NodeId, unknown[]>
}

/** A completed snapshot. */
export interface Snapshot extends GlobalState {
  readonly number: number
  readonly records: Readonly<Record<NodeId, LocalRecord>>
}

/** The state of a `chandyLamport` node. */
export interface SnapshotProcess {
  /** The application's state. */
  process: unknown
  sent: Record<NodeId, number>
  received: Record<NodeId, number>
  /**
   * The latest snapshot of each initiator. `open` lists the channels whose marker has not arrived.
   */
  recordings: Record<
    NodeId,
    { readonly number: number; readonly record: LocalRecord; open: NodeId[] }
  >
  /** The records received so far for the snapshot that this process initiated. */
  collected: Record<NodeId, LocalRecord>
  /** The latest completed snapshot that this process initiated. */
  snapshot: Snapshot | null
  /** The name of the stable property that it detected, if any. */
  detected: string | null
}

interface WithSnapshotId {
  /** The initiator. `number` counts the initiator's snapshots. */
  readonly by: NodeId
  readonly number: number
}

export type SnapshotMessage =
  | { readonly type: 'message'; readonly content: unknown }
  | ({ readonly type: 'marker' } & WithSnapshotId)
  | ({ readonly type: 'recorded'; readonly record: LocalRecord } & WithSnapshotId)

export type Ctx = Context<SnapshotMessage, SnapshotOptions, 'act' | 'snapshot'>
