// The transfer of Raft snapshots in chunks (Ongaro & Ousterhout 2014). Responses echo `round` and
// `sentAt`, the number and time of the leader's broadcast. `server.incoming` holds the chunks
// received so far, and `received` is their length in characters.

import { trackSnapshotTransfer } from './catch-up.ts'
import { advanceCommitIndex, restoreReplica } from './commitment.ts'
import type { Ctx } from './context.ts'
import { compact, findLatestConfigurationIndex, lastIndex, termAt } from './log.ts'
import { clearRefusal } from './membership/lost-log.ts'
import type { Messages } from './messages.ts'
import { recordLeaderContact } from './roles.ts'
import { recordResponse, sendEntries } from './sending.ts'
import type { Leader, RaftServer, Snapshot } from './state.ts'

/** InstallSnapshot RPC, receiver implementation (Figure 13). */
export function handleInstallSnapshot(
  server: RaftServer,
  message: Messages['installSnapshot'],
  ctx: Ctx,
): void {
  const { term, lastIncludedIndex, lastIncludedTerm, round, sentAt } = message
  const respond = (received: number, isInstalled: boolean) =>
    ctx.reply({
      type: 'installSnapshotResponse',
      term: server.currentTerm,
      lastIncludedIndex,
      received,
      isInstalled,
      round,
      sentAt,
    })
  recordLeaderContact(server, term, ctx)
  // The committed log already covers the snapshot.
  if (server.commitIndex >= lastIncludedIndex) {
    respond(0, true)
    return
  }
  const data = appendChunk(server, message)
  const isComplete = data !== null && message.done
  if (isComplete)
    install(
      server,
      {
        lastIndex: lastIncludedIndex,
        lastTerm: lastIncludedTerm,
        configuration: message.configuration,
        data,
      },
      ctx,
    )
  respond(server.incoming?.data.length ?? 0, isComplete)
}

/** Appends a chunk and returns the snapshot data so far, or `null` if the chunk is out of order. */
function appendChunk(server: RaftServer, message: Messages['installSnapshot']): string | null {
  const { lastIncludedIndex, lastIncludedTerm, offset } = message
  const { incoming } = server
  const isSameSnapshot =
    incoming?.lastIndex === lastIncludedIndex && incoming.lastTerm === lastIncludedTerm
  const receivedData = isSameSnapshot ? incoming.data : ''
  if (offset !== receivedData.length) {
    if (!isSameSnapshot) server.incoming = null
    return null
  }
  const data = receivedData + message.data
  server.incoming = { lastIndex: lastIncludedIndex, lastTerm: lastIncludedTerm, data }
  return data
}

function install(server: RaftServer, snapshot: Snapshot, ctx: Ctx): void {
  ctx.note('a snapshot is installed')
  // Retain the entries after the snapshot only if the log contains the snapshot's last entry.
  const isPrefix = termAt(server, snapshot.lastIndex) === snapshot.lastTerm
  if (!isPrefix) server.log = []
  compact(server, snapshot)
  server.incoming = null
  server.configurationIndex = findLatestConfigurationIndex(server, lastIndex(server))
  server.replica = restoreReplica(snapshot, ctx)
  server.lastApplied = snapshot.lastIndex
  server.commitIndex = snapshot.lastIndex
}

export function handleInstallSnapshotResponse(
  server: RaftServer,
  leader: Leader,
  message: Messages['installSnapshotResponse'],
  ctx: Ctx,
): void {
  const progress = recordResponse(leader, message, ctx)
  if (progress === null) return
  const { lastIncludedIndex, isInstalled, received } = message
  if (isInstalled) {
    clearRefusal(progress)
    progress.matchIndex = Math.max(progress.matchIndex, lastIncludedIndex)
    if (progress.nextIndex <= lastIncludedIndex) {
      progress.nextIndex = lastIncludedIndex + 1
      sendEntries(server, leader, progress, ctx)
    }
  } else if (progress.snapshotIndex === lastIncludedIndex && progress.snapshotOffset !== received) {
    progress.snapshotOffset = received
    sendEntries(server, leader, progress, ctx)
  }
  // Pauses compaction if new snapshots keep restarting the transfer.
  trackSnapshotTransfer(server, progress, lastIncludedIndex, ctx)
  advanceCommitIndex(server, leader, ctx)
}
