import { clone } from '../../data/clone.ts'
import { type Micros, ms } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Caller, Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import { keyValueStore } from '../../problems/machines/key-value-store.ts'
import { type LogRequest, loggedCommand } from '../../problems/replicated-log.ts'
import {
  type Applied,
  applyOnce,
  type LoggedCommand,
  newReplica,
  type Replica,
} from '../../problems/sessions.ts'
import { checkStateMachine, type StateMachine } from '../../problems/state-machine.ts'
import { type PrimaryBackupBug, primaryBackupBugs, selectRules } from './bugs.ts'
import type { PrimaryBackupMessage, Roles } from './messages.ts'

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
  /** How often it has started; on stable storage. */
  starts: number
  roles: Roles | null
  /** Of earlier primaries it takes nothing any more. */
  suspendedFor: number
  /** Whose copy it has. */
  reign: number
  applied: number
  replica: Replica
  leaseUntil: Micros
  /** At the primary: how much each of the others has, and with which start. */
  acknowledged: Record<NodeId, { readonly starts: number; readonly applied: number }>
  /** How much it had as it took the latest roles. All later answers wait for who is joining, and earlier ones may not have. */
  appliedBefore: number
  /** What some of them may lack. */
  recent: { readonly index: number; readonly entry: LoggedCommand }[]
  /** Answers that wait until all have an operation. */
  waiting: { readonly index: number; readonly caller: Caller; readonly answer: Applied }[]
}

type Ctx = Context<PrimaryBackupMessage, PrimaryBackupOptions, 'heartbeat'>

const definition = defineNode<PrimaryBackupServer, PrimaryBackupMessage, PrimaryBackupOptions, 'heartbeat'>(
  'primary-backup',
  {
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
      beat(state, ctx)
    },
    on: {
      register: request,
      command: request,
      query: request,
      roles(state, { roles, heard }, ctx) {
        state.leaseUntil = Math.max(state.leaseUntil, heard + (ctx.options.lease ?? ms(150)))
        if (roles.number > (state.roles?.number ?? 0)) take(state, roles, ctx)
        settle(state, ctx)
      },
      suspend(state, { number }, ctx) {
        state.suspendedFor = Math.max(state.suspendedFor, number)
        // The master is asking the incarnation in its roles. A later one has lost that data.
        if ((state.roles?.starts[ctx.self] ?? 1) === state.starts)
          ctx.reply({ type: 'suspended', number, applied: state.applied })
      },
      update(state, { reign, index, entry }, ctx) {
        // The updates of a reign apply only on top of its copy.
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
        const known = state.acknowledged[ctx.from]
        if (known?.starts === starts && known.applied >= applied) return
        state.acknowledged[ctx.from] = { starts, applied }
        settle(state, ctx)
      },
    },
    timeout: { heartbeat: beat },
    steady: ['heartbeat'],
  },
)

const checkOptions = is.options<PrimaryBackupOptions>(
  {
    master: is.name(),
    machine: checkStateMachine,
    heartbeat: is.time(),
    lease: is.time(),
    bug: is.oneOf(Object.keys(primaryBackupBugs)),
  },
  ['master'],
)

/**
 * A server whose primary orders the operations and answers when all backups have them, as van
 * Renesse & Schneider 2004 describe it beside chain replication (§4). Data is kept in memory only,
 * so a restarted server gets a copy.
 * @throws UsageError for invalid options.
 */
export const primaryBackup = configured(definition, (options: PrimaryBackupOptions) =>
  checkOptions(options, 'primaryBackup()'),
)

/** Whether a message comes from a primary that is replaced, or being replaced. */
function isStale(state: PrimaryBackupServer, reign: number): boolean {
  return reign < Math.max(state.suspendedFor, state.reign)
}

function isPrimary({ roles, starts, reign }: PrimaryBackupServer, { self, options }: Ctx): boolean {
  if (roles?.primary !== self || roles.starts[self] !== starts) return false
  return !selectRules(options.bug).isDeposed(reign, roles.reign)
}

/** Who has to have everything before a client hears of it: also who is joining. */
function followersOf({ backups, joining }: Roles): readonly NodeId[] {
  return joining === null ? backups : [...backups, joining]
}

/** How much another server has, as it has started last; `null` for one that needs a copy. */
function hasOf({ acknowledged, roles }: PrimaryBackupServer, server: NodeId): number | null {
  const known = acknowledged[server]
  return known !== undefined && known.starts === roles!.starts[server] ? known.applied : null
}

function take(state: PrimaryBackupServer, roles: Roles, ctx: Ctx): void {
  const isNew = state.roles?.reign !== roles.reign
  state.roles = roles
  state.appliedBefore = state.applied
  if (isNew) {
    for (const { caller } of state.waiting) ctx.replyTo(caller, { type: 'notLeader', leader: roles.primary })
    Object.assign(state, { waiting: [], recent: [], acknowledged: {} })
    if (isPrimary(state, ctx)) state.reign = roles.reign
  }
  if (isPrimary(state, ctx)) resend(state, ctx)
}

function request(state: PrimaryBackupServer, message: LogRequest, ctx: Ctx): void {
  const { machine = keyValueStore } = ctx.options
  const { roles } = state
  if (roles === null || !isPrimary(state, ctx)) {
    const leader = roles === null || roles.primary === ctx.self ? null : roles.primary
    ctx.reply({ type: 'notLeader', leader })
    return
  }
  const { caller } = ctx
  if (message.type === 'query') {
    const output = machine.read(state.replica.machine, message.command)
    state.waiting.push({ index: state.applied, caller, answer: { type: 'result', output } })
  } else {
    const entry = loggedCommand(message)
    const answer = apply(state, entry, ctx)
    const index = state.applied
    state.waiting.push({ index, caller, answer })
    state.recent.push({ index, entry })
    const followers = followersOf(roles).filter((server) => hasOf(state, server) !== null)
    ctx.broadcast({ type: 'update', reign: roles.reign, index, entry }, followers)
  }
  settle(state, ctx)
}

function apply(state: PrimaryBackupServer, entry: LoggedCommand, ctx: Ctx): Applied {
  state.applied++
  return applyOnce(state.replica, ctx.options.machine ?? keyValueStore, state.applied, entry)
}

function acknowledge({ reign, starts, applied }: PrimaryBackupServer, ctx: Ctx): void {
  ctx.reply({ type: 'ack', reign, starts, applied })
}

/** The primary answers what all others have, as long as it surely is the primary. */
function settle(state: PrimaryBackupServer, ctx: Ctx): void {
  const { roles, waiting } = state
  if (roles === null || !isPrimary(state, ctx)) return
  const followers = followersOf(roles)
  const { waitsFor, mayServe } = selectRules(ctx.options.bug)
  const had = Math.min(state.applied, ...waitsFor(followers).map((server) => hasOf(state, server) ?? -1))
  state.recent = state.recent.filter(({ index }) =>
    followers.some((server) => (hasOf(state, server) ?? 0) < index),
  )
  if (!mayServe(ctx.steadyNow, state.leaseUntil)) return
  for (const { index, caller, answer } of waiting) if (index <= had) ctx.replyTo(caller, answer)
  state.waiting = waiting.filter(({ index }) => index > had)
}

/** Sends everybody again what they may lack: all of it to who has something else, or nothing. */
function resend(state: PrimaryBackupServer, ctx: Ctx): void {
  const { reign, joining, number } = state.roles!
  const { applied, recent } = state
  const first = recent[0]?.index ?? applied + 1
  for (const server of followersOf(state.roles!)) {
    const had = hasOf(state, server)
    // Of what was not sent to it while it was no backup, there may be nothing left but what it has come to.
    if (had === null || had < first - 1)
      ctx.send(server, { type: 'copy', reign, applied, replica: clone(state.replica) })
    else
      for (const { index, entry } of recent)
        if (index > had) ctx.send(server, { type: 'update', reign, index, entry })
    if (server === joining && had !== null && had >= state.appliedBefore)
      ctx.send(ctx.options.master, { type: 'ready', number, server })
  }
}

function beat(state: PrimaryBackupServer, ctx: Ctx): void {
  const { starts } = state
  ctx.send(ctx.options.master, { type: 'alive', starts, at: ctx.steadyNow })
  if (isPrimary(state, ctx)) resend(state, ctx)
  ctx.after(ctx.options.heartbeat ?? ms(50), 'heartbeat')
}
