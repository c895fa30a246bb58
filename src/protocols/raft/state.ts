import type { Micros } from '../../simulator/kernel/time.ts'
import type { Caller, NodeId } from '../../simulator/node/context.ts'
import type { Replica } from '../problems/sessions.ts'
import type { ChangeId, Configuration } from './membership/configuration.ts'
import type { Entry } from './messages.ts'

/**
 * The state of a Raft server. Sections and figures cite Ongaro & Ousterhout (2014), and
 * "dissertation" Ongaro (2014).
 */
export interface RaftServer {
  // Persistent state on all servers
  currentTerm: number
  votedFor: NodeId | null
  /**
   * The entries after the snapshot's last: the entry at index i is
   * `log[i - snapshot.lastIndex - 1]`.
   */
  log: Entry[]
  snapshot: Snapshot

  // Volatile state on all servers
  commitIndex: number
  lastApplied: number
  /** The state machine, with the sessions of its clients. */
  replica: Replica
  role: Role
  /**
   * The index of the latest configuration in the log, committed or not (§6); at most
   * `snapshot.lastIndex` if none.
   */
  configurationIndex: number
  /** A transfer that has deposed this server. It is answered once the next leader is known. */
  handover?: { readonly to: NodeId; readonly caller: Caller }
  /** When the last message from a leader arrived, in µs on this server's clock. */
  heardFromLeaderAt: Micros | null
  /**
   * A history variable for `noVoteDuringLease`: the time left on this server's granted lease when
   * it voted, in µs. A correct server never has this field.
   */
  leaseLeftAtVote?: Micros
  /** The chunks of a snapshot received so far, all from the leader of the current term. */
  incoming: { lastIndex: number; lastTerm: number; data: string } | null
}

/** The state machine after applying the log up to `lastIndex` (§7). */
export interface Snapshot {
  readonly lastIndex: number
  readonly lastTerm: number
  /** The latest configuration as of `lastIndex`. */
  readonly configuration: Configuration
  /** The serialized replica; empty if nothing has been applied. */
  readonly data: string
}

/** A server's role, with its role-specific state. */
export type Role =
  | { readonly type: 'follower'; leader: NodeId | null }
  | { readonly type: 'preCandidate'; votes: NodeId[] }
  | { readonly type: 'candidate'; votes: NodeId[] }
  | Leader

/** A leader's volatile state, which each election resets (Figure 2). */
export interface Leader {
  readonly type: 'leader'
  /** The index of the no-op that begins the leader's term (§8). */
  readonly noOpIndex: number
  /** The replication progress of each other server that the leader has contacted. */
  progress: Progress[]
  /**
   * The broadcast counter. Responses echo it, which shows that the follower still recognised the
   * leader after that broadcast began.
   */
  round: number
  /** Requests to be answered once the entry at their index is applied, in order of index. */
  waiting: { readonly index: number; readonly caller: Caller }[]
  /** Reads to be answered, in order of round. */
  reads: PendingRead[]
  /** The membership change in progress. */
  change: PendingChange | null
  /** Numbered changes that are answered once their refusal is committed. */
  refusals?: { readonly id: ChangeId; caller: Caller }[]
  /** The leadership transfer in progress. `isAsked` is set once TimeoutNow has been sent. */
  transfer: {
    readonly to: NodeId
    readonly caller: Caller
    readonly id?: ChangeId
    isAsked: boolean
  } | null
  /** False once TimeoutNow is sent: another leader may be elected whenever that message arrives. */
  mayUseLease: boolean
}

/** A membership change that an administrator waits for. */
export interface PendingChange {
  readonly members: readonly NodeId[]
  readonly caller: Caller
  /** Present if the request has a sequence number. */
  readonly id?: ChangeId
  /** A server counts as up once it has acknowledged this broadcast or a later one. */
  round: number
}

/** A leader's replication state for one other server. */
export interface Progress {
  readonly server: NodeId
  /** The index of the next entry to send. Earlier entries are in flight or known to match. */
  nextIndex: number
  /** The highest entry known to be replicated there. */
  matchIndex: number
  /**
   * The latest round that the server has acknowledged, and its send time in µs on the leader's
   * clock.
   */
  round: number
  sentAt: Micros
  /** Whether it has responded since the last check-quorum timeout. */
  isActive: boolean
  /**
   * The last index of the snapshot being sent, and the number of characters acknowledged so far.
   */
  snapshotIndex: number
  snapshotOffset: number
  /** Present while compaction waits for this server: the index that it has to reach. */
  catchUpIndex?: number
  /**
   * Present from when a learner refuses an entry that it has acknowledged until `matchIndex` is
   * confirmed or reset: the leader's round at that refusal.
   */
  refusalRound?: number
}

/** A read that waits for its leader to be confirmed (dissertation §6.4). */
export interface PendingRead {
  readonly caller: Caller
  readonly command: unknown
  /** Set for an unnumbered request to transfer the leadership to the leader itself. */
  readonly isTransfer?: true
  readonly readIndex: number
  /** The broadcast that a majority must acknowledge: the first one after the read arrived. */
  readonly round: number
}

/** Creates the snapshot of a log with no applied entries. */
export function emptySnapshot(configuration: Configuration): Snapshot {
  return { lastIndex: 0, lastTerm: 0, configuration, data: '' }
}

/** Returns a server's progress, or `undefined` if the leader has sent it nothing yet. */
export function findProgress({ progress }: Leader, server: NodeId): Progress | undefined {
  // With so few servers, a linear scan is faster than a keyed lookup.
  for (let index = 0; index < progress.length; index++)
    if (progress[index]!.server === server) return progress[index]
  return undefined
}
