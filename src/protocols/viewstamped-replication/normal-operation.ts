import { type LogRequest, loggedCommand } from '../../problems/replicated-log.ts'
import { selectRules } from './bugs.ts'
import { commitUpTo } from './log.ts'
import type { Messages } from './messages.ts'
import { refuse, sendCommit } from './reads.ts'
import {
  type Ctx,
  heartbeatOf,
  isMajority,
  opNumberOf,
  type Primary,
  type ViewstampedReplica,
} from './state.ts'

/** Waits for signs of the primary, and at last wants another view. */
export function awaitPrimary(ctx: Ctx): void {
  ctx.after(ctx.options.primaryTimeout ?? [150_000, 300_000], 'primary')
}

/** Begins to order the operations of the view, after those that its log has already. */
export function serveAsPrimary(state: ViewstampedReplica, ctx: Ctx): void {
  const barrier = opNumberOf(state)
  state.status = { type: 'primary', prepared: {}, waiting: [], barrier, round: 0, heard: {}, reads: [] }
  state.lastNormalView = state.viewNumber
  ctx.cancel('primary')
  ctx.after(heartbeatOf(ctx.options), 'commit')
}

/** A client's command, or its wish for a session (§4.1, steps 2 and 3). */
export function request(
  state: ViewstampedReplica,
  message: Extract<LogRequest, { type: 'register' | 'command' }>,
  ctx: Ctx,
): void {
  const { status, viewNumber, commitNumber } = state
  if (status.type !== 'primary') {
    refuse(state, ctx)
    return
  }
  if (message.type === 'command') {
    const latest = state.replica.sessions[message.session]
    if (latest !== undefined && message.sequence <= latest.sequence) {
      // An older one is of no interest to its client any more.
      if (message.sequence === latest.sequence) ctx.reply({ type: 'result', output: latest.output })
      return
    }
  }
  let opNumber = findUncommitted(state, message, ctx)
  const isNew = opNumber === null
  opNumber ??= opNumberOf(state) + 1
  status.waiting.push({ opNumber, caller: ctx.caller })
  if (!isNew) return
  const command = loggedCommand(message)
  state.log.push(command)
  ctx.broadcast({ type: 'prepare', viewNumber, command, opNumber, commitNumber })
  commitPrepared(state, status, ctx)
}

/** The op-number of an uncommitted command that this request retries, if there is one. */
function findUncommitted(
  { log, checkpoint, commitNumber }: ViewstampedReplica,
  message: Extract<LogRequest, { type: 'register' | 'command' }>,
  ctx: Ctx,
): number | null {
  if (message.type === 'register' || !selectRules(ctx.options.bug).recognizesRetries(message.session))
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
  let opNumber = opNumberOf(state)
  const hasMajority = () =>
    isMajority(1 + ctx.peers.filter((peer) => (prepared[peer] ?? 0) >= opNumber).length, ctx)
  while (opNumber > state.commitNumber && !hasMajority()) opNumber--
  commitUpTo(state, opNumber, ctx)
}

/** Whether it is a backup of the sender's view; for a later view than its own, it asks for the log first (§5.2). */
function follows(state: ViewstampedReplica, viewNumber: number, ctx: Ctx): boolean {
  if (viewNumber === state.viewNumber && state.status.type === 'backup') {
    awaitPrimary(ctx)
    return true
  }
  ctx.reply({ type: 'getState', viewNumber, opNumber: state.commitNumber })
  return false
}

/** Tells the primary how far its log has come, asks for what is missing, and executes what is committed. */
function keepUp(
  state: ViewstampedReplica,
  { opNumber, commitNumber }: Messages['prepare' | 'commit'],
  round: number,
  ctx: Ctx,
): void {
  const { viewNumber } = state
  const own = opNumberOf(state)
  if (own < opNumber) {
    ctx.note('a replica lags behind')
    ctx.reply({ type: 'getState', viewNumber, opNumber: state.commitNumber })
  }
  ctx.reply({ type: 'prepareOk', viewNumber, opNumber: own, round })
  commitUpTo(state, commitNumber, ctx)
}

export const normalHandlers = {
  prepare(state: ViewstampedReplica, message: Messages['prepare'], ctx: Ctx): void {
    if (!follows(state, message.viewNumber, ctx)) return
    if (message.opNumber === opNumberOf(state) + 1) state.log.push(message.command)
    keepUp(state, message, 0, ctx)
  },
  commit(state: ViewstampedReplica, message: Messages['commit'], ctx: Ctx): void {
    if (follows(state, message.viewNumber, ctx)) keepUp(state, message, message.round, ctx)
  },
  prepareOk(
    state: ViewstampedReplica,
    { viewNumber, opNumber, round }: Messages['prepareOk'],
    ctx: Ctx,
  ): void {
    const { status } = state
    if (status.type !== 'primary' || viewNumber !== state.viewNumber) return
    status.prepared[ctx.from] = Math.max(status.prepared[ctx.from] ?? 0, opNumber)
    status.heard[ctx.from] = Math.max(status.heard[ctx.from] ?? 0, round)
    commitPrepared(state, status, ctx)
  },
}

/** Shows backups that the primary lives, and what they may lack. */
export function beat(state: ViewstampedReplica, ctx: Ctx): void {
  if (state.status.type !== 'primary') return
  sendCommit(state, state.status, ctx)
  ctx.after(heartbeatOf(ctx.options), 'commit')
}
