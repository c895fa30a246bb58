// The normal operation of viewstamped replication. Sections cite Liskov & Cowling (2012).

import { toLoggedCommand, type WriteRequest } from '../../../protocols/problems/replicated-log.ts'
import { selectRules } from './bugs.ts'
import { commitUpTo } from './log.ts'
import type { Messages } from './messages.ts'
import { redirectClient } from './reads.ts'
import {
  type Ctx,
  getHeartbeatInterval,
  getOpNumber,
  getPrimaryTimeout,
  type Handlers,
  isMajority,
  type Primary,
  type ViewstampedReplica,
} from './state.ts'

/** Restarts the timer whose expiry triggers a view change: 150 to 300 ms by default. */
export function resetPrimaryTimer(ctx: Ctx): void {
  ctx.after(getPrimaryTimeout(ctx.options), 'primary')
}

/** Becomes the primary of the current view. */
export function serveAsPrimary(state: ViewstampedReplica, ctx: Ctx): void {
  // Earlier views committed nothing above this op-number.
  const barrier = getOpNumber(state)
  state.status = {
    type: 'primary',
    // The highest op-number that each backup has acknowledged.
    prepared: {},
    waiting: [],
    barrier,
    round: 0,
    // The latest round of Commit messages that each backup has acknowledged.
    heard: {},
    reads: [],
  }
  state.lastNormalView = state.viewNumber
  ctx.cancel('primary')
  ctx.after(getHeartbeatInterval(ctx.options), 'commit')
}

/** Handles a client's command or session registration (§4.1, steps 2 and 3). */
export function handleRequest(state: ViewstampedReplica, message: WriteRequest, ctx: Ctx): void {
  const { status, viewNumber, commitNumber } = state
  if (status.type !== 'primary') {
    redirectClient(state, ctx)
    return
  }
  if (message.type === 'command') {
    const latest = state.replica.sessions[message.session]
    if (latest !== undefined && message.sequence <= latest.sequence) {
      // The client is no longer waiting for an older command.
      if (message.sequence === latest.sequence) ctx.reply({ type: 'result', output: latest.output })
      return
    }
  }
  let opNumber = findUncommitted(state, message, ctx)
  const isNew = opNumber === null
  opNumber ??= getOpNumber(state) + 1
  status.waiting.push({ opNumber, caller: ctx.caller })
  if (!isNew) return
  const command = toLoggedCommand(message)
  state.log.push(command)
  ctx.broadcast({ type: 'prepare', viewNumber, command, opNumber, commitNumber })
  commitPrepared(state, status, ctx)
}

/** The op-number of an uncommitted command that this request retries, if there is one. */
function findUncommitted(
  { log, checkpoint, commitNumber }: ViewstampedReplica,
  message: WriteRequest,
  ctx: Ctx,
): number | null {
  if (
    message.type === 'register' ||
    !selectRules(ctx.options.bug).recognizesRetries(message.session)
  )
    return null
  for (let index = log.length - 1; index >= commitNumber - checkpoint.opNumber; index--) {
    const entry = log[index]!
    if (entry.type !== 'command' || entry.session !== message.session) continue
    return entry.sequence === message.sequence ? checkpoint.opNumber + index + 1 : null
  }
  return null
}

/** An operation is committed once f backups have it and all before it (§4.1, step 5). */
function commitPrepared(state: ViewstampedReplica, { prepared }: Primary, ctx: Ctx): void {
  let opNumber = getOpNumber(state)
  const hasMajority = () =>
    isMajority(1 + ctx.peers.filter((peer) => (prepared[peer] ?? 0) >= opNumber).length, ctx)
  while (opNumber > state.commitNumber && !hasMajority()) opNumber--
  commitUpTo(state, opNumber, ctx)
}

/**
 * Returns whether this replica is a backup in the sender's view. If not, it requests a state
 * transfer (§5.2).
 */
function acceptFromPrimary(state: ViewstampedReplica, viewNumber: number, ctx: Ctx): boolean {
  if (viewNumber === state.viewNumber && state.status.type === 'backup') {
    resetPrimaryTimer(ctx)
    return true
  }
  ctx.reply({ type: 'getState', viewNumber, opNumber: state.commitNumber })
  return false
}

/**
 * Acknowledges the log so far, requests any missing operations, and executes the committed ones.
 * `round` is the number of the heartbeat (Commit) to echo, or 0 for a Prepare.
 */
function acknowledgeAndCommit(
  state: ViewstampedReplica,
  { opNumber, commitNumber }: Messages['prepare' | 'commit'],
  round: number,
  ctx: Ctx,
): void {
  const { viewNumber } = state
  const ownOpNumber = getOpNumber(state)
  if (ownOpNumber < opNumber) {
    ctx.note('a replica lags behind')
    ctx.reply({ type: 'getState', viewNumber, opNumber: state.commitNumber })
  }
  ctx.reply({ type: 'prepareOk', viewNumber, opNumber: ownOpNumber, round })
  commitUpTo(state, commitNumber, ctx)
}

export const normalHandlers = {
  prepare(state, message, ctx) {
    if (!acceptFromPrimary(state, message.viewNumber, ctx)) return
    if (message.opNumber === getOpNumber(state) + 1) state.log.push(message.command)
    acknowledgeAndCommit(state, message, 0, ctx)
  },
  commit(state, message, ctx) {
    if (acceptFromPrimary(state, message.viewNumber, ctx))
      acknowledgeAndCommit(state, message, message.round, ctx)
  },
  prepareOk(state, { viewNumber, opNumber, round }, ctx) {
    const { status } = state
    if (status.type !== 'primary' || viewNumber !== state.viewNumber) return
    status.prepared[ctx.from] = Math.max(status.prepared[ctx.from] ?? 0, opNumber)
    status.heard[ctx.from] = Math.max(status.heard[ctx.from] ?? 0, round)
    commitPrepared(state, status, ctx)
  },
} satisfies Handlers
