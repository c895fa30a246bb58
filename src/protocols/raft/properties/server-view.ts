import type { NodeView } from '../../../simulator/checkers/property.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { News } from '../../../simulator/node/instance/dirty-tracker.ts'
import { type LogView, lastIndex, lastTerm } from '../log.ts'

/**
 * The server state that the Raft properties read, named as in Figure 2 of the Raft paper. A
 * leader's `role` is `'leader'` or `{ type: 'leader' }`. `snapshot` is optional.
 */
export interface RaftState extends LogView {
  readonly role: string | { readonly type: string }
  readonly currentTerm: number
  readonly votedFor: NodeId | null
  readonly commitIndex: number
  readonly lastApplied: number
}

function getRoleName({ role }: RaftState): string {
  return typeof role === 'string' ? role : role.type
}

export const isLeader = (server: RaftState) => getRoleName(server) === 'leader'

/** The last index that a snapshot has replaced. */
export const getSnapshotIndex = ({ snapshot }: RaftState) => snapshot?.lastIndex ?? 0

/**
 * The dirty-mask bits: a change in role or term, the end of the log, `commitIndex` or
 * `lastApplied`.
 */
export const dirtyBits = { leadership: 1, log: 2, committed: 4, applied: 8 }

/** Returns the variants of `bits` that are set only when the changed server is a leader. */
export const onLeader = (bits: number) => bits << 4

/**
 * Detects changes to the fields that the Figure 3 properties read, so that events such as most
 * heartbeats need no check. Only the end of the log is compared; log matching covers the rest.
 */
class ServerChangeDetector implements News {
  private term = -1
  private commitIndex = -1
  private lastApplied = -1
  private role = ''
  private lastLogIndex = -1
  private lastLogTerm = -1

  /**
   * Returns the dirty mask of the changes since the previous call. It compares values, because a
   * handler may mutate the role, the last entry or the snapshot in place.
   */
  of(state: unknown): number {
    const server = state as RaftState
    const role = getRoleName(server)
    const end = lastIndex(server)
    const endTerm = lastTerm(server)
    const dirtyMask =
      (role !== this.role || server.currentTerm !== this.term ? dirtyBits.leadership : 0) |
      (end !== this.lastLogIndex || endTerm !== this.lastLogTerm ? dirtyBits.log : 0) |
      (server.commitIndex !== this.commitIndex ? dirtyBits.committed : 0) |
      (server.lastApplied !== this.lastApplied ? dirtyBits.applied : 0)
    this.role = role
    this.term = server.currentTerm
    this.lastLogIndex = end
    this.lastLogTerm = endTerm
    this.commitIndex = server.commitIndex
    this.lastApplied = server.lastApplied
    return this.role === 'leader' ? dirtyMask | onLeader(dirtyMask) : dirtyMask
  }
}

export const createServerChangeDetector = () => new ServerChangeDetector()

/** Detects changes to `currentTerm` and `votedFor`. */
class VoteChangeDetector implements News {
  private term = -1
  private votedFor: NodeId | null = null

  /** Returns 1 if either has changed since the previous call, or else 0. */
  of(state: unknown): number {
    const { currentTerm, votedFor } = state as RaftState
    if (currentTerm === this.term && votedFor === this.votedFor) return 0
    this.term = currentTerm
    this.votedFor = votedFor
    return 1
  }
}

export const createVoteChangeDetector = () => new VoteChangeDetector()

/**
 * Returns a function that finds the first offset in a server's `log` at which the entry object, its
 * term or its index has changed since the previous call, or else the log's length.
 */
export function createLogComparison(): (node: NodeView<RaftState>) => number {
  const logs: { entries: object[]; terms: number[]; snapshotIndex: number }[] = []
  return ({ index, state }) => {
    const { log } = state
    const snapshotIndex = getSnapshotIndex(state)
    if (logs[index]?.snapshotIndex !== snapshotIndex)
      logs[index] = { entries: [], terms: [], snapshotIndex }
    const { entries, terms } = logs[index]
    let first = 0
    while (first < log.length && log[first] === entries[first] && log[first]!.term === terms[first])
      first++
    entries.length = first
    for (let offset = first; offset < log.length; offset++) {
      entries.push(log[offset]!)
      terms[offset] = log[offset]!.term
    }
    return first
  }
}
