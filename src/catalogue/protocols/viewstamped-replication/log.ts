// The log of a viewstamped replica. `log` holds the operations after `checkpoint.opNumber`, and a
// `LogSuffix` holds those after op-number `after`.

import { keyValueStore } from '../../../protocols/problems/machines/key-value-store.ts'
import { applyOnce } from '../../../protocols/problems/sessions.ts'
import { clone } from '../../../simulator/data/clone.ts'
import type { LogSuffix } from './messages.ts'
import { serveReads } from './reads.ts'
import { type Ctx, getOpNumber, type ViewstampedReplica } from './state.ts'

/** Returns the log after `opNumber`, with the checkpoint if some of it has been compacted. */
export function getLogSuffix({ checkpoint, log }: ViewstampedReplica, opNumber: number): LogSuffix {
  const after = Math.max(opNumber, checkpoint.opNumber)
  return {
    checkpoint:
      opNumber < checkpoint.opNumber ? { ...checkpoint, replica: clone(checkpoint.replica) } : null,
    after,
    entries: log.slice(after - checkpoint.opNumber),
  }
}

/** Returns the op-number of the last operation in a log suffix. */
export function getSuffixEnd({ after, entries }: LogSuffix): number {
  return after + entries.length
}

/** Replaces the uncommitted part of the log with a primary's log. */
export function replaceLog(state: ViewstampedReplica, suffix: LogSuffix, ctx: Ctx): void {
  const { checkpoint, after, entries } = suffix
  if (checkpoint !== null && checkpoint.opNumber > state.commitNumber) {
    state.checkpoint = checkpoint
    state.replica = clone(checkpoint.replica)
    state.commitNumber = checkpoint.opNumber
    state.log = [...entries]
    ctx.note('a replica catches up by a checkpoint')
    return
  }
  // In place, so that the cost does not depend on the length of the committed part.
  state.log.splice(state.commitNumber - state.checkpoint.opNumber)
  for (const entry of entries.slice(Math.max(0, state.commitNumber - after))) state.log.push(entry)
}

/** Executes the committed operations in log order, and responds to the waiting clients. */
export function commitUpTo(state: ViewstampedReplica, opNumber: number, ctx: Ctx): void {
  const { status } = state
  const { machine = keyValueStore, checkpointEvery = 100 } = ctx.options
  const last = Math.min(opNumber, getOpNumber(state))
  while (state.commitNumber < last) {
    const entry = state.log[state.commitNumber - state.checkpoint.opNumber]!
    const committed = ++state.commitNumber
    ctx.output({ type: 'applied', index: committed, entry })
    const applied = applyOnce(state.replica, machine, committed, entry)
    if (status.type !== 'primary') continue
    for (const waiting of status.waiting)
      if (waiting.opNumber === committed) ctx.replyTo(waiting.caller, applied)
    status.waiting = status.waiting.filter((waiting) => waiting.opNumber > committed)
  }
  if (state.commitNumber - state.checkpoint.opNumber >= checkpointEvery) {
    state.log = state.log.slice(state.commitNumber - state.checkpoint.opNumber)
    state.checkpoint = { opNumber: state.commitNumber, replica: clone(state.replica) }
  }
  if (status.type === 'primary') serveReads(state, status, ctx)
}
