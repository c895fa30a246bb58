// A server of primary–backup replication. A separate master node assigns the `roles`. In state and
// messages, `reign` is a primary's term, and `starts` a server's incarnation number. A primary's
// followers are its backups and the server that is `joining` to become one.

import { keyValueStore } from '../../../protocols/problems/machines/key-value-store.ts'
import { type LogRequest, toLoggedCommand } from '../../../protocols/problems/replicated-log.ts'
import {
  type Applied,
  applyOnce,
  evaluateQuery,
  type LoggedCommand,
  newReplica,
  type Replica,
} from '../../../protocols/problems/sessions.ts'
import { checkStateMachine, type StateMachine } from '../../../protocols/problems/state-machine.ts'
import { clone } from '../../../simulator/data/clone.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import { withService } from '../../../simulator/node/service.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type PrimaryBackupBug, primaryBackupBugs, selectRules } from './bugs.ts'
import type { PrimaryBackupMessage, Roles } from './messages.ts'
import { primaryBackupService } from './service.ts'

/** The options of a primary–backup server. */
export interface PrimaryBackupOptions {
  /** The `primaryBackupMaster`. */
  readonly master: NodeId
  /** The replicated state machine. @defaultValue `keyValueStore` */
  readonly machine?: StateMachine
  /** The interval of heartbeats and retransmissions, in µs. @defaultValue 50 ms */
  readonly heartbeat?: Micros
  /**
   * How long a primary serves after sending a heartbeat that the master received, in µs.
   * @defaultValue 150 ms
   */
  readonly lease?: Micros
  /** A planted bug. */
  readonly bug?: PrimaryBackupBug
}

/** A server that is the primary, a backup, or neither. */
export interface PrimaryBackupServer {
  /** Incarnation number: how many times the server has started. Persistent. */
  starts: number
  roles: Roles | null
  /** The term for whose takeover the master suspended this server. Earlier terms are rejected. */
  suspendedFor: number
  /** The term of the primary that the server's data came from. */
  reign: number
  /** The number of applied updates. */
  applied: number
  replica: Replica
  /** When the server's lease as primary ends, on its monotonic clock (`ctx.steadyNow`). */
  leaseUntil: Micros
  /** Primary only: each follower's acknowledged update count and incarnation. */
  acknowledged: Record<NodeId, { readonly starts: number; readonly applied: number }>
  /**
   * The value of `applied` when the latest roles were adopted. Only responses to later updates wait
   * for the joining server, so it must catch up to this point.
   */
  appliedBefore: number
  /** The updates that some follower may still lack. */
  recent: { readonly index: number; readonly entry: LoggedCommand }[]
  /** Responses (`answer`) held until all followers have the update. */
  waiting: { readonly index: number; readonly caller: Caller; readonly answer: Applied }[]
}

type Ctx = Context<PrimaryBackupMessage, PrimaryBackupOptions, 'heartbeat'>

const definition = defineNode<
  PrimaryBackupServer,
  PrimaryBackupMessage,
  PrimaryBackupOptions,
  'heartbeat'
>('primary-backup', {
  initial({ machine = keyValueStore }) {
    return {
      starts: 0,
      roles: null,
      suspendedFor: 0,
      reign: 0,
      applied: 0,
      replica: newReplica(machine),
      leaseUntil: 0,
      acknowledged: {},
      appliedBefore: 0,
      recent: [],
      waiting: [],
    }
  },
  persistent: ['starts'],
  boot(state, ctx) {
    state.starts++
    sendHeartbeat(state, ctx)
  },
  on: {
    register: handleRequest,
    command: handleRequest,
    query: handleRequest,
    /** `heard` is the send time of the heartbeat that the master is answering. */
    roles(state, { roles, heard: heartbeatSentAt }, ctx) {
      state.leaseUntil = Math.max(
        state.leaseUntil,
        heartbeatSentAt + (ctx.options.lease ?? ms(150)),
      )
      // The master numbers its role assignments in increasing order. Adopt only a newer one.
      if (roles.number > (state.roles?.number ?? 0)) adoptRoles(state, roles, ctx)
      sendReadyResponses(state, ctx)
    },
    suspend(state, { number }, ctx) {
      state.suspendedFor = Math.max(state.suspendedFor, number)
      // `roles.starts` holds each member's incarnation number at the time of the assignment. Reply
      // only if this is still that incarnation: a restart loses the data that the master expects.
      if ((state.roles?.starts[ctx.self] ?? 1) === state.starts)
        ctx.reply({ type: 'suspended', number, applied: state.applied })
    },
    update(state, { reign, index, entry }, ctx) {
      // A term's updates apply only on top of that term's state copy.
      if (isStale(state, reign) || reign > state.reign) return
      if (index === state.applied + 1) apply(state, entry, ctx)
      acknowledge(state, ctx)
    },
    copy(state, { reign, applied, replica }, ctx) {
      if (isStale(state, reign)) return
      // A copy may be a duplicate, or older than the updates since.
      if (reign > state.reign || applied > state.applied)
        Object.assign(state, { reign, applied, replica: clone(replica) })
      acknowledge(state, ctx)
    },
    ack(state, { reign, starts, applied }, ctx) {
      const { roles } = state
      if (roles === null || !isPrimary(state, ctx) || reign !== roles.reign) return
      if (starts !== roles.starts[ctx.from]) return
      const ack = state.acknowledged[ctx.from]
      if (ack?.starts === starts && ack.applied >= applied) return
      state.acknowledged[ctx.from] = { starts, applied }
      sendReadyResponses(state, ctx)
    },
  },
  timeout: { heartbeat: sendHeartbeat },
  // The timers that follow the monotonic clock (`ctx.steadyNow`).
  steady: ['heartbeat'],
})

/**
 * A primary–backup server. The primary orders operations and responds once all backups have them
 * (van Renesse & Schneider 2004, §4). Data is kept only in memory, so a restarted server needs a
 * full copy.
 * @throws UsageError for invalid options.
 */
export const primaryBackup = withOptionChecks(
  withService(definition, {
    ...primaryBackupService,
    describeLeader: ({ roles, starts, reign }, self) =>
      roles?.primary === self && roles.starts[self] === starts ? `primary of term ${reign}` : null,
  }),
  'primaryBackup()',
  {
    master: is.name(),
    machine: checkStateMachine,
    heartbeat: is.time(),
    lease: is.time(),
    bug: is.oneOf(Object.keys(primaryBackupBugs)),
  },
  ['master'],
)

/** Whether a message comes from a primary that is replaced, or being replaced. */
function isStale(state: PrimaryBackupServer, reign: number): boolean {
  return reign < Math.max(state.suspendedFor, state.reign)
}

function isPrimary({ roles, starts, reign }: PrimaryBackupServer, { self, options }: Ctx): boolean {
  if (roles?.primary !== self || roles.starts[self] !== starts) return false
  return !selectRules(options.bug).isDeposed(reign, roles.reign)
}

/**
 * Returns the servers that must have an update before the client gets a response: the backups and
 * any joining server.
 */
function listFollowers({ backups, joining }: Roles): readonly NodeId[] {
  return joining === null ? backups : [...backups, joining]
}

/**
 * Returns the update count acknowledged by a server's current incarnation, or `null` if it needs a
 * full copy.
 */
function getAcknowledgedIndex(
  { acknowledged, roles }: PrimaryBackupServer,
  server: NodeId,
): number | null {
  const ack = acknowledged[server]
  return ack !== undefined && ack.starts === roles!.starts[server] ? ack.applied : null
}

function adoptRoles(state: PrimaryBackupServer, roles: Roles, ctx: Ctx): void {
  const isNewTerm = state.roles?.reign !== roles.reign
  state.roles = roles
  state.appliedBefore = state.applied
  if (isNewTerm) {
    for (const { caller } of state.waiting)
      ctx.replyTo(caller, { type: 'notLeader', leader: roles.primary })
    Object.assign(state, { waiting: [], recent: [], acknowledged: {} })
    if (isPrimary(state, ctx)) state.reign = roles.reign
  }
  if (isPrimary(state, ctx)) resend(state, ctx)
}

function handleRequest(state: PrimaryBackupServer, message: LogRequest, ctx: Ctx): void {
  const { machine = keyValueStore } = ctx.options
  const { roles } = state
  if (roles === null || !isPrimary(state, ctx)) {
    const leader = roles === null || roles.primary === ctx.self ? null : roles.primary
    ctx.reply({ type: 'notLeader', leader })
    return
  }
  const { caller } = ctx
  if (message.type === 'query') {
    const output = evaluateQuery(state.replica, machine, message.command)
    state.waiting.push({ index: state.applied, caller, answer: { type: 'result', output } })
  } else {
    const entry = toLoggedCommand(message)
    const answer = apply(state, entry, ctx)
    const index = state.applied
    state.waiting.push({ index, caller, answer })
    state.recent.push({ index, entry })
    const followers = listFollowers(roles).filter(
      (server) => getAcknowledgedIndex(state, server) !== null,
    )
    ctx.broadcast({ type: 'update', reign: roles.reign, index, entry }, followers)
  }
  sendReadyResponses(state, ctx)
}

function apply(state: PrimaryBackupServer, entry: LoggedCommand, ctx: Ctx): Applied {
  state.applied++
  return applyOnce(state.replica, ctx.options.machine ?? keyValueStore, state.applied, entry)
}

function acknowledge({ reign, starts, applied }: PrimaryBackupServer, ctx: Ctx): void {
  ctx.reply({ type: 'ack', reign, starts, applied })
}

/**
 * Sends the responses whose updates all followers have acknowledged, provided that the lease is
 * valid.
 */
function sendReadyResponses(state: PrimaryBackupServer, ctx: Ctx): void {
  const { roles, waiting } = state
  if (roles === null || !isPrimary(state, ctx)) return
  const followers = listFollowers(roles)
  const { waitsFor, mayServe } = selectRules(ctx.options.bug)
  const acknowledgedIndex = Math.min(
    state.applied,
    ...waitsFor(followers).map((server) => getAcknowledgedIndex(state, server) ?? -1),
  )
  state.recent = state.recent.filter(({ index }) =>
    followers.some((server) => (getAcknowledgedIndex(state, server) ?? 0) < index),
  )
  if (!mayServe(ctx.steadyNow, state.leaseUntil)) return
  for (const { index, caller, answer } of waiting)
    if (index <= acknowledgedIndex) ctx.replyTo(caller, answer)
  state.waiting = waiting.filter(({ index }) => index > acknowledgedIndex)
}

/** Resends unacknowledged updates, or a full copy to a follower that needs one. */
function resend(state: PrimaryBackupServer, ctx: Ctx): void {
  const { reign, joining, number } = state.roles!
  const { applied, recent } = state
  const first = recent[0]?.index ?? applied + 1
  for (const server of listFollowers(state.roles!)) {
    const acknowledgedIndex = getAcknowledgedIndex(state, server)
    // Updates from before the server joined may no longer be in `recent`.
    if (acknowledgedIndex === null || acknowledgedIndex < first - 1)
      ctx.send(server, { type: 'copy', reign, applied, replica: clone(state.replica) })
    else
      for (const { index, entry } of recent)
        if (index > acknowledgedIndex) ctx.send(server, { type: 'update', reign, index, entry })
    if (
      server === joining &&
      acknowledgedIndex !== null &&
      acknowledgedIndex >= state.appliedBefore
    )
      ctx.send(ctx.options.master, { type: 'ready', number, server })
  }
}

function sendHeartbeat(state: PrimaryBackupServer, ctx: Ctx): void {
  const { starts } = state
  ctx.send(ctx.options.master, { type: 'alive', starts, at: ctx.steadyNow })
  if (isPrimary(state, ctx)) resend(state, ctx)
  ctx.after(ctx.options.heartbeat ?? ms(50), 'heartbeat')
}
