import type { NodeId } from '../../node/context.ts'
import type { Ctx } from './context.ts'
import type { Round } from './messages.ts'
import { type Leader, type Progress, progressOf } from './state.ts'

/** Of a server that was sent nothing yet, and is taken for active. */
export function newProgress(server: NodeId, nextIndex: number): Progress {
  return {
    server,
    nextIndex,
    matchIndex: 0,
    round: 0,
    sentAt: 0,
    isActive: true,
    snapshotIndex: 0,
    snapshotOffset: 0,
  }
}

/** What every response to the leader tells: that it is still recognised. `null` from who is sent nothing. */
export function answered(leader: Leader, message: Round, ctx: Ctx): Progress | null {
  const progress = progressOf(leader, ctx.from)
  if (progress === undefined) return null
  progress.isActive = true
  if (message.round > progress.round) {
    progress.round = message.round
    progress.sentAt = message.sentAt
  }
  return progress
}
