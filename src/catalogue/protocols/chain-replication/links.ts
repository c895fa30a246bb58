// Maintains a chain server's links to its predecessor and successor as the master reconfigures the
// chain.
//
// A predecessor sends `succeed` ("you are my successor"), which admits the successor if the
// configuration lists it. A successor that lacks updates replies `incomplete`, and is sent a `copy`
// of the full state. Sections cite van Renesse & Schneider (2004).

import { keyValueStore } from '../../../protocols/problems/machines/key-value-store.ts'
import { newReplica } from '../../../protocols/problems/sessions.ts'
import { clone } from '../../../simulator/data/clone.ts'
import { selectRules } from './bugs.ts'
import type { Configuration } from './messages.ts'
import {
  type ChainServer,
  type Ctx,
  fromPredecessor,
  fromSuccessor,
  getPredecessor,
  getSuccessor,
  type Handlers,
  isHead,
  isTail,
  isUpToDate,
} from './state.ts'
import { completePendingIfTail } from './updates.ts'

/** Adopts a configuration, unless it is stale. Configurations may be skipped. */
function configure(state: ChainServer, configuration: Configuration, ctx: Ctx): void {
  if (configuration.number <= (state.configuration?.number ?? 0)) return
  state.configuration = configuration
  const wasRemoved =
    configuration.joining === ctx.self
      ? state.isAdmitted && selectRules(ctx.options.bug).resetsWhenJoining()
      : !configuration.chain.includes(ctx.self)
  if (wasRemoved) leaveChain(state, ctx)
  // A head has no predecessor, so ignore anything still in flight from the old one.
  if (isHead(state, ctx.self)) state.upstream = null
  completePendingIfTail(state, ctx)
  ensureSuccessorLink(state, ctx)
}

/** Connects to the current successor if necessary, and sends it the configuration. */
function ensureSuccessorLink(state: ChainServer, ctx: Ctx): void {
  const { downstream, configuration } = state
  const successor = getSuccessor(state, ctx.self)
  const successorIncarnation = configuration?.starts[successor ?? '']
  if (
    downstream !== null &&
    downstream.to === successor &&
    downstream.starts === successorIncarnation
  )
    sendSucceed(state, ctx)
  else connectToSuccessor(state, ctx)
}

/** A removed server discards its history, and serves again only once it is admitted. */
function leaveChain(state: ChainServer, ctx: Ctx): void {
  const { machine = keyValueStore } = ctx.options
  if (state.needsConfirmation) {
    // Only a server whose first start was late can rejoin with the same incarnation number that it
    // had as a member.
    delete state.needsConfirmation
    state.removedIn = state.configuration!.number
    // The predecessor may never learn of the removal. Closing the connection makes it resend its
    // unacknowledged updates.
    if (state.upstream !== null) ctx.close(state.upstream)
  }
  Object.assign(state, {
    applied: 0,
    latest: null,
    replica: newReplica(machine),
    sent: [],
    upstream: null,
  })
  state.clean &&= newReplica(machine)
  state.isComplete = false
  state.isAdmitted = false
}

/** Connects to the successor and resends the updates that the tail has not acknowledged (§3.2). */
function connectToSuccessor(state: ChainServer, ctx: Ctx): void {
  if (state.downstream !== null) ctx.close(state.downstream.connection)
  const to = getSuccessor(state, ctx.self)
  const starts = state.configuration?.starts[to ?? ''] ?? 0
  state.downstream = to === null ? null : { to, starts, connection: ctx.connect(to) }
  if (state.downstream === null) return
  sendSucceed(state, ctx)
  if (!selectRules(ctx.options.bug).sendsAgain()) return
  for (const { index, entry, caller } of state.sent)
    ctx.send(state.downstream.connection, { type: 'update', index, entry, caller })
}

/**
 * Sends `succeed` ("you are my successor") with the configuration. If the successor becomes the
 * tail, it responds to the updates that follow on this connection.
 */
function sendSucceed({ downstream, configuration, applied, sent }: ChainServer, ctx: Ctx): void {
  if (downstream === null) return
  const acknowledged = applied - sent.length
  ctx.send(downstream.connection, { type: 'succeed', configuration: configuration!, acknowledged })
}

/** A joining server with the full history notifies the master, which makes it the tail. */
export function reportReady({ isComplete, configuration, starts }: ChainServer, ctx: Ctx): void {
  if (isComplete && configuration?.joining === ctx.self)
    ctx.send(ctx.options.master, { type: 'ready', starts })
}

function markComplete(state: ChainServer, ctx: Ctx): void {
  state.isComplete = true
  reportReady(state, ctx)
  completePendingIfTail(state, ctx)
  if (state.downstream === null) connectToSuccessor(state, ctx)
}

export const linkHandlers = {
  configure(state, { configuration }, ctx) {
    configure(state, configuration, ctx)
    // The first configuration is never broadcast, so this is a reply to the server's own heartbeat.
    if (configuration.number === 1) delete state.needsConfirmation
  },
  confirm(state, { configuration }, ctx) {
    configure(state, configuration, ctx)
    delete state.needsConfirmation
  },
  succeed(state, { configuration, acknowledged }, ctx) {
    configure(state, configuration, ctx)
    // The message is for an earlier incarnation of this server.
    if (configuration.starts[ctx.self] !== state.starts) return
    const { hasHistory, needsCopyToBeAdmitted, predatesRemoval } = selectRules(ctx.options.bug)
    const admits = configuration.chain.includes(ctx.self)
    const isStale = admits && predatesRemoval(configuration.number, state.removedIn)
    if (isStale || getPredecessor(state, ctx.self) !== ctx.from) {
      // If the sender becomes the predecessor again, it must send everything again.
      ctx.close(ctx.connection)
      return
    }
    const isOnSameConnection = state.isComplete && ctx.connection === state.upstream
    const wasUpToDate = isUpToDate(state, ctx.self)
    state.upstream = ctx.connection
    if (admits) {
      state.isAdmitted = true
      delete state.removedIn
    }
    const needsCopy = state.isAdmitted && !wasUpToDate && needsCopyToBeAdmitted(isOnSameConnection)
    if (hasHistory(state.applied, acknowledged) && !needsCopy) markComplete(state, ctx)
    else {
      state.isComplete = false
      ctx.reply({ type: 'incomplete' })
    }
  },
  incomplete: fromSuccessor((state, _message, ctx) => {
    ctx.reply({ type: 'copy', applied: state.applied, replica: clone(state.replica) })
  }),
  copy: fromPredecessor((state, { applied, replica }, ctx) => {
    // Each `succeed` that arrives before the first copy triggers another copy, which has nothing
    // new.
    const isInnerServer = isUpToDate(state, ctx.self) && !isTail(state, ctx.self)
    if (!selectRules(ctx.options.bug).takesCopy(isInnerServer)) return
    state.applied = applied
    state.latest = null
    state.replica = clone(replica)
    state.clean &&= clone(replica)
    // A joining successor lacks the same updates, and asks for a copy on the next connection.
    state.sent = []
    if (state.downstream !== null) ctx.close(state.downstream.connection)
    state.downstream = null
    ctx.note('a new server gets the history')
    markComplete(state, ctx)
  }),
  disconnected: fromSuccessor((state, _message, ctx) => {
    state.downstream = null
    connectToSuccessor(state, ctx)
  }),
} satisfies Handlers
