/**
 * Keeps a snapshot transfer from starving under load.
 *
 * A new snapshot replaces the one in transit and the entries after it, so a transfer that takes
 * longer than `snapshotThreshold` entries would restart forever. Once a responsive follower's
 * transfer has been restarted, the leader postpones its snapshots until the follower can catch up
 * from the log. etcd likewise pauses compaction while a snapshot is in flight. A follower that is
 * silent for an election timeout loses this protection, so a dead one cannot make the log grow.
 */
import type { NodeId } from '../../simulator/node/context.ts'
import type { Ctx } from './context.ts'
import { lastIndex } from './log.ts'
import { findProgress, type Progress, type RaftServer } from './state.ts'

/**
 * Whether the server is a leader that has to keep its log and snapshot for a follower.
 * `catchUpIndex` is set while it does: the index that the follower has to reach.
 */
export function isCompactionPaused({ role }: RaftServer): boolean {
  return (
    role.type === 'leader' && role.progress.some(({ catchUpIndex }) => catchUpIndex !== undefined)
  )
}

/**
 * Pauses compaction if the snapshot in transit has been replaced. Called after the follower has
 * answered a chunk of the snapshot that ends at `snapshotIndex`.
 */
export function trackSnapshotTransfer(
  server: RaftServer,
  progress: Progress,
  snapshotIndex: number,
  ctx: Ctx,
): void {
  const latest = server.snapshot.lastIndex
  const wasSnapshotReplaced = snapshotIndex < latest && progress.nextIndex <= latest
  if (!wasSnapshotReplaced && progress.catchUpIndex === undefined) return
  if (progress.catchUpIndex === undefined) ctx.note('compaction waits for a follower')
  progress.catchUpIndex = lastIndex(server)
  trackCatchUp(server, progress, ctx)
}

/**
 * Called after any response. Resumes compaction once a new snapshot would no longer discard entries
 * that the follower needs.
 */
export function trackCatchUp(server: RaftServer, progress: Progress, ctx: Ctx): void {
  const { catchUpIndex, matchIndex, nextIndex } = progress
  if (catchUpIndex === undefined) return
  if (matchIndex >= catchUpIndex && nextIndex > server.lastApplied) {
    delete progress.catchUpIndex
    ctx.cancel('catchUp', progress.server)
  } else ctx.after(ctx.options.electionTimeout[1], 'catchUp', progress.server)
}

/** The follower has stopped responding, so compaction resumes. */
export function handleCatchUpTimeout({ role }: RaftServer, _ctx: Ctx, follower: NodeId): void {
  const progress = role.type === 'leader' ? findProgress(role, follower) : undefined
  if (progress !== undefined) delete progress.catchUpIndex
}
