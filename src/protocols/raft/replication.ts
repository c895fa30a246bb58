// Raft log replication (Ongaro & Ousterhout 2014). Responses echo `round` and `sentAt`, the number
// and time of the leader's broadcast, which confirm its leadership for reads.

import { trackCatchUp } from './catch-up.ts'
import { advanceCommitIndex, applyCommitted } from './commitment.ts'
import type { Ctx } from './context.ts'
import {
  append,
  deleteFrom,
  entryAt,
  findFirstIndexOfTerm,
  findLastIndexOfTerm,
  lastIndex,
  termAt,
} from './log.ts'
import { clearRefusal, detectLostLog } from './membership/lost-log.ts'
import type { AppendEntriesFailure, Entry, Messages } from './messages.ts'
import { serveReads } from './reads.ts'
import { recordLeaderContact } from './roles.ts'
import { recordResponse, sendEntries } from './sending.ts'
import type { Leader, RaftServer } from './state.ts'

/** AppendEntries RPC, receiver implementation (Figure 2). */
export function handleAppendEntries(
  server: RaftServer,
  message: Messages['appendEntries'],
  ctx: Ctx,
): void {
  const { term, prevLogIndex, prevLogTerm, entries, leaderCommit, round, sentAt } = message
  recordLeaderContact(server, term, ctx)
  const isInSnapshot = prevLogIndex <= server.snapshot.lastIndex
  if (!isInSnapshot && termAt(server, prevLogIndex) !== prevLogTerm) {
    refuse(server, message, findConflict(server, prevLogIndex), ctx)
    return
  }
  let index = prevLogIndex
  for (const entry of entries) storeEntry(server, ++index, entry, ctx)
  const lastNewIndex = Math.max(prevLogIndex + entries.length, server.snapshot.lastIndex)
  if (leaderCommit > server.commitIndex) {
    server.commitIndex = Math.max(server.commitIndex, Math.min(leaderCommit, lastNewIndex))
    applyCommitted(server, ctx)
  }
  ctx.reply({
    type: 'appendEntriesResponse',
    term,
    success: true,
    matchIndex: lastNewIndex,
    round,
    sentAt,
  })
}

type Conflict = Pick<AppendEntriesFailure, 'conflictTerm' | 'conflictIndex'>

function refuse(
  { currentTerm }: RaftServer,
  { prevLogIndex, round, sentAt }: Messages['appendEntries'],
  { conflictTerm, conflictIndex }: Conflict,
  ctx: Ctx,
): void {
  ctx.reply({
    type: 'appendEntriesResponse',
    term: currentTerm,
    success: false,
    prevLogIndex,
    conflictTerm,
    conflictIndex,
    round,
    sentAt,
  })
}

/**
 * Appends an entry unless it is already present. A conflicting entry is deleted first, with all
 * that follow it (§5.3).
 */
function storeEntry(server: RaftServer, index: number, entry: Entry, ctx: Ctx): void {
  if (index <= server.snapshot.lastIndex) return
  const existing = entryAt(server, index)
  if (existing?.term === entry.term) return
  if (existing !== undefined) {
    ctx.note('a conflicting entry is deleted')
    deleteFrom(server, index)
  }
  append(server, entry)
}

/**
 * Computes the hint that lets the leader back up a term at a time instead of an entry at a time
 * (§5.3).
 */
function findConflict(server: RaftServer, prevLogIndex: number): Conflict {
  const conflictTerm = termAt(server, prevLogIndex)
  return conflictTerm === undefined
    ? { conflictTerm: null, conflictIndex: lastIndex(server) + 1 }
    : { conflictTerm, conflictIndex: findFirstIndexOfTerm(server, prevLogIndex) }
}

export function handleAppendEntriesResponse(
  server: RaftServer,
  leader: Leader,
  message: Messages['appendEntriesResponse'],
  ctx: Ctx,
): void {
  const progress = recordResponse(leader, message, ctx)
  if (progress === null) return
  const previousMatchIndex = progress.matchIndex
  if (message.success) {
    clearRefusal(progress)
    progress.matchIndex = ctx.options.rules.matchIndex(progress, message)
    progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1)
    if (progress.nextIndex <= lastIndex(server)) sendEntries(server, leader, progress, ctx)
  } else {
    const { prevLogIndex, round } = message
    if (prevLogIndex <= progress.matchIndex) detectLostLog(server, leader, progress, round, ctx)
    if (prevLogIndex > progress.matchIndex && prevLogIndex < progress.nextIndex) {
      progress.nextIndex = Math.max(progress.matchIndex + 1, backUpNextIndex(server, message))
      sendEntries(server, leader, progress, ctx)
    }
  }
  // Resumes log compaction if it was waiting for this follower.
  trackCatchUp(server, progress, ctx)
  // Most responses to heartbeats only confirm the leader.
  if (progress.matchIndex !== previousMatchIndex || leader.change !== null)
    advanceCommitIndex(server, leader, ctx)
  else if (leader.reads.length > 0) serveReads(server, leader, ctx)
}

/** Returns the `nextIndex` to try after a rejection, skipping the whole conflicting term. */
function backUpNextIndex(
  server: RaftServer,
  { conflictTerm, conflictIndex, prevLogIndex }: AppendEntriesFailure,
): number {
  if (conflictTerm === null) return conflictIndex
  const last = findLastIndexOfTerm(server, conflictTerm, prevLogIndex - 1)
  return last === null ? conflictIndex : last + 1
}
