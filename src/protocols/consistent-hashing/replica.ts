// The replica's side of quorum reads and writes.

import type { Messages } from './store-messages.ts'
import { getCell, mergeCell, type StoreContext, type StoreNode, servesKey } from './store-state.ts'

/** Replies with the replica's cell (versioned value), if it serves the key. */
export function handleQuery(state: StoreNode, message: Messages['query'], ctx: StoreContext): void {
  const { operation, view, key } = message
  if (servesKey(state, state.view!, key))
    ctx.reply({ type: 'queried', operation, view, cell: getCell(state, key) })
}

/**
 * Keeps the cell if it is newer than the replica's, and acknowledges it either way. A node that is
 * still waiting for its keys keeps the write but does not count towards the quorum.
 */
export function storeCell(state: StoreNode, message: Messages['store'], ctx: StoreContext): void {
  const { operation, view, key, cell } = message
  mergeCell(state, key, cell)
  // Messages of earlier views are dropped before this handler, except under the planted bug
  // `write-during-handoff-is-lost`.
  const isStale = view < state.view!.number
  if (isStale || servesKey(state, state.view!, key)) ctx.reply({ type: 'stored', operation, view })
}
