// A Raft leader's replication progress for one follower.

import type { NodeId } from '../../simulator/node/context.ts'
import type { Ctx } from './context.ts'
import type { Round } from './messages.ts'
import { findProgress, type Leader, type Progress } from './state.ts'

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
