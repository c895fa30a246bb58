// A chain server's handling of updates and queries (van Renesse & Schneider 2004), and of CRAQ
// reads, which any server may answer. `state.sent` lists the updates that the tail has not
// acknowledged; an object with such an update is *dirty*.

import { getKey, keyValueStore } from '../../../protocols/problems/machines/key-value-store.ts'
import { type LogRequest, toLoggedCommand } from '../../../protocols/problems/replicated-log.ts'
import { applyOnce, evaluateQuery } from '../../../protocols/problems/sessions.ts'
import type { KeyValueInput } from '../../../simulator/checkers/models/key-value.ts'
import type { Caller } from '../../../simulator/node/context.ts'
import { selectRules } from './bugs.ts'
import type { DirtyRead, Update } from './messages.ts'
import {
  type ChainServer,
  type Ctx,
  fromPredecessor,
  fromSuccessor,
  type Handlers,
  isHead,
  isTail,
  isUpToDate,
} from './state.ts'

/** Routes a client request: updates go to the head, queries to the tail (§3). */
function handleRequest(state: ChainServer, message: LogRequest, ctx: Ctx): void {
  if (serve(state, message, ctx.caller, ctx)) return
  const { chain = [] } = state.configuration ?? {}
  const server = message.type === 'query' ? chain.at(-1) : chain[0]
  if (server === undefined || server === ctx.self) ctx.reply({ type: 'notLeader', leader: null })
  else ctx.send(server, { type: 'forward', request: message, caller: ctx.caller })
}

/** Handles the request if this server is responsible for it, and returns whether it did. */
function serve(state: ChainServer, message: LogRequest, caller: Caller, ctx: Ctx): boolean {
  // The master has not yet confirmed that this server is still a member.
  if (state.needsConfirmation) return false
  if (message.type === 'query') {
    // `clean`, the committed state, exists only in CRAQ mode, where any up-to-date server may read.
    if (!(state.clean === null ? isTail : isUpToDate)(state, ctx.self)) return false
    const { chain, number } = state.configuration!
    const read = { command: message.command, caller, number }
    if (isDirty(state, read.command, ctx)) ctx.send(chain.at(-1)!, { type: 'versionQuery', read })
    else respondToRead(state, read, ctx)
    return true
  }
  if (!isHead(state, ctx.self) || !state.isComplete) return false
  applyUpdate(state, { index: state.applied + 1, entry: toLoggedCommand(message), caller }, ctx)
  return true
}

/**
 * Returns whether the queried object has an uncommitted update. In a key-value store each key is an
 * object; any other machine is a single object.
 */
function isDirty({ sent }: ChainServer, query: unknown, ctx: Ctx): boolean {
  const { machine = keyValueStore } = ctx.options
  const getObjectId = (command: unknown) =>
    machine === keyValueStore ? getKey(command as KeyValueInput) : ''
  return sent.some(
    ({ entry }) => entry.type === 'command' && getObjectId(entry.command) === getObjectId(query),
  )
}

function respondToRead(
  { clean, replica }: ChainServer,
  { command, caller }: DirtyRead,
  ctx: Ctx,
): void {
  const { machine = keyValueStore } = ctx.options
  ctx.replyTo(caller, { type: 'result', output: evaluateQuery(clean ?? replica, machine, command) })
}

/**
 * Removes the updates up to `upTo`, which the tail has applied, from the list of unacknowledged
 * updates (`sent`), and applies them to the committed state (`clean`).
 */
function commit({ sent, clean }: ChainServer, upTo: number, ctx: Ctx): void {
  const { machine = keyValueStore } = ctx.options
  while (sent.length > 0 && sent[0]!.index <= upTo) {
    const { index, entry } = sent.shift()!
    if (clean !== null) applyOnce(clean, machine, index, entry)
  }
}

/** Applies an update and forwards it down the chain. The tail responds to the client. */
function applyUpdate(state: ChainServer, update: Update, ctx: Ctx): void {
  const { machine = keyValueStore, bug } = ctx.options
  const { index, entry, caller } = update
  const answer = applyOnce(state.replica, machine, index, entry)
  state.latest = { entry, after: state.applied }
  state.applied = index
  const isTailServer = isTail(state, ctx.self)
  if (selectRules(bug).answersUpdates(isHead(state, ctx.self), isTailServer))
    ctx.replyTo(caller, answer)
  if (state.downstream !== null)
    ctx.send(state.downstream.connection, { type: 'update', ...update })
  state.sent.push({ index, entry, caller, answer })
  if (isTailServer) acknowledge(state, ctx)
}

function acknowledge(state: ChainServer, ctx: Ctx): void {
  const { upstream, applied } = state
  commit(state, applied, ctx)
  if (upstream !== null) ctx.send(upstream, { type: 'ack', index: applied })
}

/** A new tail responds to the updates that the old tail may have left unanswered (§3.2). */
export function completePendingIfTail(state: ChainServer, ctx: Ctx): void {
  if (!isTail(state, ctx.self)) return
  for (const { caller, answer } of state.sent) ctx.replyTo(caller, answer)
  acknowledge(state, ctx)
}

export const updateHandlers = {
  register: handleRequest,
  command: handleRequest,
  query: handleRequest,
  forward(state, { request: message, caller }, ctx) {
    if (!serve(state, message, caller, ctx))
      ctx.replyTo(caller, { type: 'notLeader', leader: null })
  },
  update: fromPredecessor((state, { index, entry, caller }, ctx) => {
    // The server has a gap in its history, and waits for a full copy of the state.
    if (!state.isComplete) return
    if (index > state.applied) applyUpdate(state, { index, entry, caller }, ctx)
    else if (isTail(state, ctx.self)) acknowledge(state, ctx)
  }),
  versionQuery(state, { read }, ctx) {
    if (isTail(state, ctx.self) && !state.needsConfirmation)
      ctx.reply({ type: 'version', read, index: state.applied })
    else ctx.replyTo(read.caller, { type: 'notLeader', leader: null })
  },
  version(state, { read, index }, ctx) {
    if (!isUpToDate(state, ctx.self) || state.configuration!.number !== read.number) {
      ctx.replyTo(read.caller, { type: 'notLeader', leader: null })
      return
    }
    ctx.note('a dirty read has asked the tail for its version')
    commit(state, index, ctx)
    respondToRead(state, read, ctx)
  },
  ack: fromSuccessor((state, { index }, ctx) => {
    commit(state, index, ctx)
    if (state.upstream !== null) ctx.send(state.upstream, { type: 'ack', index })
  }),
} satisfies Handlers
