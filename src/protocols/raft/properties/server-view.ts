import type { NodeId } from '../../../simulator/node/context.ts'
import type { DirtyTracker } from '../../../simulator/node/instance/dirty-tracker.ts'
import type { NodeView } from '../../../simulator/properties/property.ts'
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

export const isLeader = (server: RaftState): boolean => getRoleName(server) === 'leader'

/** The last index that a snapshot has replaced. */
export const getSnapshotIndex = ({ snapshot }: RaftState): number => snapshot?.lastIndex ?? 0

/**
 * The dirty-mask bits: a change in role or term, the end of the log, `commitIndex` or
 * `lastApplied`.
 */
export const dirtyBits = { leadership: 1, log: 2, committed: 4, applied: 8 }

/** Returns the variants of `bits` that are set only when the changed server is a leader. */
export const onLeader = (bits: number): number => bits << 4

/**
 * Detects changes to the fields that the Figure 3 properties read, so that events such as most
 * heartbeats need no check. Only the end of the log is compared; log matching covers the rest.
 */
export function createServerChangeDetector(): DirtyTracker {
  let term = -1
  let commitIndex = -1
  let lastApplied = -1
  let roleName = ''
  let lastLogIndex = -1
  let lastLogTerm = -1

  /**
   * Returns the dirty mask of the changes since the previous call. It compares values, because a
   * handler may mutate the role, the last entry or the snapshot in place.
   */
  function of(state: unknown): number {
    const server = state as RaftState
    const role = getRoleName(server)
    const end = lastIndex(server)
    const endTerm = lastTerm(server)
    const dirtyMask =
      (role !== roleName || server.currentTerm !== term ? dirtyBits.leadership : 0) |
      (end !== lastLogIndex || endTerm !== lastLogTerm ? dirtyBits.log : 0) |
      (server.commitIndex !== commitIndex ? dirtyBits.committed : 0) |
      (server.lastApplied !== lastApplied ? dirtyBits.applied : 0)
    roleName = role
    term = server.currentTerm
    lastLogIndex = end
    lastLogTerm = endTerm
    commitIndex = server.commitIndex
    lastApplied = server.lastApplied
    return roleName === 'leader' ? dirtyMask | onLeader(dirtyMask) : dirtyMask
  }

  return { of }
}

/** Detects changes to `currentTerm` and `votedFor`. */
export function createVoteChangeDetector(): DirtyTracker {
  let term = -1
  let vote: NodeId | null = null

  /** Returns 1 if either has changed since the previous call, or else 0. */
  function of(state: unknown): number {
    const { currentTerm, votedFor } = state as RaftState
    if (currentTerm === term && votedFor === vote) return 0
    term = currentTerm
    vote = votedFor
    return 1
  }

  return { of }
}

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
