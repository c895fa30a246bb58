import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { Caller, Context, MessagesByType, NodeId } from '../../../simulator/node/context.ts'
import type { NodeParts } from '../../../simulator/node/definition-fields.ts'
import { keyValueStore } from '../../problems/machines/key-value-store.ts'
import { isQuorum, type QuorumPhase, type Quorums } from '../../problems/quorums/quorums.ts'
import type { LogRequest, LogResponse } from '../../problems/replicated-log.ts'
import type { LoggedCommand, Replica } from '../../problems/sessions.ts'
import type { StateMachine } from '../../problems/state-machine.ts'
import type { Ballot } from '../ballot.ts'

/** A slot's value: a client command, or a no-op that fills a gap (Lamport 2001, §3). */
export type SlotValue = LoggedCommand | { readonly type: 'noOp' }

/** A value in a slot of the log. */
export interface Chosen {
  readonly slot: number
  readonly value: SlotValue
}

/** A proposal for a slot that an acceptor has accepted. */
export interface Accepted extends Chosen {
  readonly ballot: Ballot
}

/** The replica state after applying the log up to `slot`. */
interface Snapshot {
  readonly slot: number
  readonly replica: Replica
}

/** The chosen slots that one replica sends to another that lacks them. */
export interface ChosenSlots {
  /** Covers the slots that the sender has compacted. */
  readonly snapshot: Snapshot | null
  readonly chosen: readonly Chosen[]
}

/** The messages among replicas; phase 1 is for all slots at once (Lamport 2001, §3). */
export type MultiPaxosMessage =
  | LogRequest
  | LogResponse
  /** Phase 1a, for every slot from `from` on. The sender knows the earlier slots to be chosen. */
  | { readonly type: 'prepareAll'; readonly ballot: Ballot; readonly from: number }
  /** Phase 1b. `known` holds the slots that the acceptor already knows to be chosen. */
  | {
      readonly type: 'promiseAll'
      readonly ballot: Ballot
      readonly accepted: readonly Accepted[]
      readonly known: ChosenSlots
    }
  /** Phase 2a for one slot. The leader knows all slots up to `chosenUpTo` to be chosen. */
  | {
      readonly type: 'acceptSlot'
      readonly ballot: Ballot
      readonly slot: number
      readonly value: SlotValue
      readonly chosenUpTo: number
    }
  /** Phase 2b. */
  | { readonly type: 'acceptedSlot'; readonly ballot: Ballot; readonly slot: number }
  /** A quorum of responses to a heartbeat `round` confirms that the sender still leads. */
  | {
      readonly type: 'heartbeat'
      readonly ballot: Ballot
      readonly round: number
      readonly chosenUpTo: number
    }
  /** Acknowledges a heartbeat. */
  | { readonly type: 'heartbeatHeard'; readonly ballot: Ballot; readonly round: number }
  /** Asks whether a replica can be reached and would promise, without disturbing it. */
  | { readonly type: 'probe' }
  | { readonly type: 'probeResponse' }
  /** Rejects a request, because a higher ballot has been promised. */
  | { readonly type: 'outbid'; readonly promised: Ballot }
  /** A lagging replica requests the chosen slots from `from` on. */
  | { readonly type: 'catchUp'; readonly from: number }
  /** The response to `catchUp`. */
  | { readonly type: 'known'; readonly known: ChosenSlots }

export type Messages = MessagesByType<MultiPaxosMessage>

/** The options of a Multi-Paxos replica. All replicas need the same quorums, machine and lease. */
export interface MultiPaxosOptions {
  /** The quorums, which name all `multiPaxos` nodes. @defaultValue majorities */
  readonly quorums?: Quorums
  /** The replicated state machine. @defaultValue `keyValueStore` */
  readonly machine?: StateMachine
  /** The range from which each wait for a leader is drawn, µs. @defaultValue 150 to 300 ms */
  readonly leaderTimeout?: readonly [min: Micros, max: Micros]
  /** The heartbeat interval, µs. @defaultValue 50 ms */
  readonly heartbeat?: Micros
  /** The number of applied slots at which a snapshot replaces them. @defaultValue 100 */
  readonly snapshotThreshold?: number
  /**
   * A snapshot is also put off until it covers this many times the slots of the last one. Above 1,
   * snapshots of a growing state take linear instead of quadratic time in total.
   * @defaultValue 1
   */
  readonly snapshotGrowth?: number
  /**
   * How long after a heartbeat a replica refuses promises to other proposers, in µs. This gives the
   * leader (master) a lease, which ends at `masterUntil`. It must span several heartbeats, or it
   * lapses between them.
   * @defaultValue no leases
   */
  readonly masterLease?: Micros
  /**
   * The maximum clock drift that leases allow for, in parts per million.
   * @defaultValue 10,000 (1%)
   */
  readonly driftBound?: number
  /** A planted bug, by its name in `multiPaxosBugs`. */
  readonly bug?: string
}

/** A proposal of a leader that is not known to be chosen. */
export interface Pending {
  readonly value: SlotValue
  acceptedBy: NodeId[]
}

/** A replica that is running phase 1. */
export interface Candidate {
  readonly type: 'candidate'
  readonly promises: { readonly from: NodeId; readonly accepted: readonly Accepted[] }[]
  /**
   * For a lease-holding leader that a higher ballot rejected (`outbid`): the end of its lease.
   * Until then it reacts to a rejection by campaigning again immediately.
   */
  readonly masterUntil?: Micros
  /**
   * How many of its campaigns have failed since it last knew a leader, if any. With custom quorums,
   * winning proves no quorum of phase 2, so all campaigns since its last successful probe count.
   */
  readonly failures?: number
}

/** A replica whose phase 1 has succeeded, for all slots that are not chosen. */
export interface Leader {
  readonly type: 'leader'
  nextSlot: number
  /** The highest slot found in phase 1. Earlier ballots chose nothing above it. */
  readonly barrier: number
  readonly pending: Record<number, Pending>
  /** The clients waiting for their slots to be applied. */
  waiting: { readonly slot: number; readonly caller: Caller }[]
  /** The number of the latest heartbeat round. */
  round: number
  /** The latest heartbeat round that each replica has acknowledged. */
  readonly heard: Record<NodeId, number>
  /**
   * Pending reads. Each waits for a quorum to acknowledge `round`, and for `slot` to be applied.
   */
  reads: {
    readonly caller: Caller
    readonly command: unknown
    readonly round: number
    readonly slot: number
  }[]
  /**
   * With master leases: the send time of each heartbeat round that a quorum has not yet
   * acknowledged.
   */
  asked?: Record<number, Micros>
  /** As for a candidate, with custom quorums. */
  readonly failures?: number
  /** With master leases: when the leader's lease ends. */
  masterUntil?: Micros
}

/** A replica that is neither leading nor campaigning. `leader` is the current leader, if known. */
export interface Follower {
  readonly type: 'follower'
  leader: NodeId | null
  /** As for a candidate. */
  readonly failures?: number
  /** While it probes: the replicas that have answered. */
  reachable?: NodeId[]
}

/** A replica is proposer, acceptor and learner of every slot. */
export interface MultiPaxosNode {
  /** The highest ballot promised, for all slots. Persistent, like the next three fields. */
  promised: Ballot | null
  /** The accepted proposals of slots not yet known to be chosen. */
  accepted: Record<number, { readonly ballot: Ballot; readonly value: SlotValue }>
  /** The chosen values of slots after the snapshot. */
  chosen: Record<number, SlotValue>
  snapshot: Snapshot
  /** The last slot applied; all up to it are chosen. */
  lastApplied: number
  /** The state machine and its client sessions. */
  replica: Replica
  role: Follower | Candidate | Leader
  /** With master leases: when the lease that this replica granted ends, on its monotonic clock. */
  grantedUntil?: Micros
}

export type Timeout = 'leader' | 'heartbeat'

export type Ctx = Context<MultiPaxosMessage, MultiPaxosOptions, Timeout>

/** The handlers of some message types, to be spread into the node's `on`. */
export type Handlers = NodeParts<
  MultiPaxosNode,
  MultiPaxosMessage,
  MultiPaxosOptions,
  Timeout,
  never
>['on']

export function getMachine({ machine = keyValueStore }: MultiPaxosOptions): StateMachine {
  return machine
}

export function getHeartbeatInterval({ heartbeat = ms(50) }: MultiPaxosOptions): Micros {
  return heartbeat
}

export function getDriftBound({ driftBound = 10_000 }: MultiPaxosOptions): number {
  return driftBound
}

export function getLeaderTimeout({
  leaderTimeout = [ms(150), ms(300)],
}: MultiPaxosOptions): readonly [min: number, max: number] {
  return leaderTimeout
}

/** Returns all replicas, including this one. */
export function listReplicas(ctx: Ctx): NodeId[] {
  return [ctx.self, ...ctx.peers]
}

/**
 * Returns whether `members` form a quorum for electing a leader (phase 1), or for choosing a value
 * or confirming leadership (phase 2).
 */
export function isPhaseQuorum(phase: QuorumPhase, members: readonly NodeId[], ctx: Ctx): boolean {
  const { quorums } = ctx.options
  return quorums === undefined
    ? 2 * members.length > ctx.peers.length + 1
    : isQuorum(quorums, phase, members)
}
