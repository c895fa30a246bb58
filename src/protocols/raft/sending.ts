// A Raft leader's sending of entries, heartbeats and snapshots (Ongaro & Ousterhout 2014). Each
// broadcast has a number, `round`, which responses echo to confirm the leadership.

import type { NodeId } from '../../simulator/node/context.ts'
import { type Ctx, readClock } from './context.ts'
import { append, entriesFrom, getCurrentConfiguration, lastIndex, termAt } from './log.ts'
import { isVoter, listServers } from './membership/configuration.ts'
import type { AppendEntries, Entry, Round } from './messages.ts'
import { findProgress, type Leader, type Progress, type RaftServer } from './state.ts'

// A Raft leader's replication progress for one follower.

/** Creates the progress of a server that has been sent nothing yet. It starts as active. */
export function createProgress(server: NodeId, nextIndex: number): Progress {
  return {
    server,
    nextIndex,
    matchIndex: 0,
    round: 0,
    sentAt: 0,
    isActive: true,
    // The snapshot being sent, and the number of its characters acknowledged so far.
    snapshotIndex: 0,
    snapshotOffset: 0,
  }
}

/**
 * Records that the sender still recognises the leader, and returns its progress, or `null` if it
 * has none.
 */
export function recordResponse(leader: Leader, message: Round, ctx: Ctx): Progress | null {
  const progress = findProgress(leader, ctx.from)
  if (progress === undefined) return null
  progress.isActive = true
  if (message.round > progress.round) {
    progress.round = message.round
    progress.sentAt = message.sentAt
  }
  return progress
}

const missedBroadcastsMax = 10

/**
 * The followers that have stopped responding. Each check of the quorum clears `isActive`, so a
 * follower must also have missed several broadcasts.
 */
export function findSilentFollowers({ progress, round }: Leader): NodeId[] {
  return progress
    .filter((follower) => !follower.isActive && round - follower.round > missedBroadcastsMax)
    .map(({ server }) => server)
}

/** Appends an entry and replicates it immediately. */
export function appendAndSend(server: RaftServer, leader: Leader, entry: Entry, ctx: Ctx): void {
  append(server, entry)
  broadcastEntries(server, leader, ctx)
}

/** Leaders (Figure 2): heartbeats, repeated during idle periods. */
export function handleHeartbeatTimeout(server: RaftServer, ctx: Ctx): void {
  const { role } = server
  if (role.type === 'leader') broadcastEntries(server, role, ctx)
}

/**
 * Sends AppendEntries to every other server, even if it has no entries, and so restarts the
 * heartbeat timer (§5.2).
 *
 * New servers wait until the leader has committed an entry of its term. Otherwise a learner could
 * be left as the only live server with such an entry. It cannot campaign, and would refuse its vote
 * to a server whose log has promoted it, and which may be the only one that the voters can elect.
 */
export function broadcastEntries(server: RaftServer, leader: Leader, ctx: Ctx): void {
  ctx.after(ctx.options.heartbeat, 'heartbeat')
  leader.round++
  let previousMessage: AppendEntries | null = null
  const configuration = getCurrentConfiguration(server)
  // The rule may only allow this sooner: the groups of ranges also use it to delay a change.
  const includesLearners =
    server.commitIndex >= leader.noOpIndex ||
    ctx.options.rules.mayChangeMembership(server, leader) ||
    configuration.quorums !== undefined
  for (const other of listServers(configuration))
    if (other !== ctx.self && (includesLearners || isVoter(configuration, other))) {
      const progress = findProgress(leader, other) ?? addProgress(server, leader, other)
      previousMessage = sendEntries(server, leader, progress, ctx, previousMessage)
    }
}

/** Starts tracking a server that has joined the configuration. */
function addProgress(server: RaftServer, leader: Leader, other: NodeId): Progress {
  const progress = createProgress(other, lastIndex(server) + 1)
  leader.progress.push(progress)
  return progress
}

/**
 * Sends the next batch of entries, or a snapshot chunk if they have been compacted. Returns the
 * AppendEntries message so that a broadcast can reuse it for followers with the same `nextIndex`.
 */
export function sendEntries(
  server: RaftServer,
  leader: Leader,
  progress: Progress,
  ctx: Ctx,
  previousMessage: AppendEntries | null = null,
): AppendEntries | null {
  if (progress.nextIndex <= server.snapshot.lastIndex) {
    sendSnapshot(server, leader, progress, ctx)
    return previousMessage
  }
  const prevLogIndex = progress.nextIndex - 1
  const message =
    previousMessage !== null && previousMessage.prevLogIndex === prevLogIndex
      ? previousMessage
      : createAppendEntries(prevLogIndex, server, leader, ctx)
  ctx.send(progress.server, message)
  // Pipelining: advance optimistically. A rejection corrects `nextIndex`.
  progress.nextIndex += message.entries.length
  return message
}

function createAppendEntries(
  prevLogIndex: number,
  server: RaftServer,
  leader: Leader,
  ctx: Ctx,
): AppendEntries {
  return {
    type: 'appendEntries',
    term: server.currentTerm,
    prevLogIndex,
    prevLogTerm: termAt(server, prevLogIndex)!,
    entries: entriesFrom(server, prevLogIndex + 1, ctx.options.batch),
    leaderCommit: server.commitIndex,
    round: leader.round,
    // The send time, from which leases count. It is 0 if no enabled option needs a clock.
    sentAt: readClock(ctx),
  }
}

/** Sends the next snapshot chunk. The same chunk is resent until it is acknowledged. */
function sendSnapshot(
  { currentTerm, snapshot }: RaftServer,
  { round }: Leader,
  progress: Progress,
  ctx: Ctx,
): void {
  const { lastIndex, lastTerm, configuration, data } = snapshot
  if (progress.snapshotIndex !== lastIndex) {
    progress.snapshotIndex = lastIndex
    progress.snapshotOffset = 0
  }
  const offset = progress.snapshotOffset
  const end = offset + ctx.options.snapshotChunk
  ctx.send(progress.server, {
    type: 'installSnapshot',
    term: currentTerm,
    lastIncludedIndex: lastIndex,
    lastIncludedTerm: lastTerm,
    configuration,
    offset,
    data: data.slice(offset, end),
    done: end >= data.length,
    round,
    sentAt: readClock(ctx),
  })
}
