// The master of primary–backup replication: a separate node that detects failed servers and assigns
// their roles. In `Roles`, `reign` is the primary's term, `starts` each member's incarnation
// number, and `joining` a server that is catching up to become a backup.

import { without } from '../../../protocols/problems/node-lists.ts'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import { withService } from '../../../simulator/node/service.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { PrimaryBackupMessage, Roles } from './messages.ts'
import { primaryBackupService } from './service.ts'

/** The options of the master of a primary and its backups. */
export interface PrimaryBackupMasterOptions {
  /** The servers; the first is the first primary. */
  readonly servers: readonly NodeId[]
  /**
   * The silence after which a server counts as dead, in µs. It must exceed the servers' `lease`.
   * @defaultValue 200 ms
   */
  readonly timeout?: Micros
  /** The interval of checks for dead servers, in µs. @defaultValue 50 ms */
  readonly heartbeat?: Micros
}

/** The state of the master, which decides which server is the primary. */
export interface PrimaryBackupMaster {
  roles: Roles
  /** The time and incarnation number (`starts`) of each server's latest heartbeat. */
  heard: Record<NodeId, { readonly at: Micros; readonly starts: number }>
  /** During a takeover, the number of updates that each suspended backup has applied. */
  suspended: Record<NodeId, number> | null
}

type Ctx = Context<PrimaryBackupMessage, PrimaryBackupMasterOptions, 'look'>

/** A takeover waits this many timeouts for silent backups: abandoning it leaves a single copy. */
const takeoverTimeouts = 5

function changeRoles(state: PrimaryBackupMaster, changes: Partial<Roles>, ctx: Ctx): void {
  state.roles = { ...state.roles, ...changes, number: state.roles.number + 1 }
  // If this is lost, the next heartbeat response carries the new roles.
  for (const server of ctx.options.servers) sendRoles(state, server, 0, ctx)
}

function sendRoles(
  { roles }: PrimaryBackupMaster,
  server: NodeId,
  heartbeatSentAt: Micros,
  ctx: Ctx,
): void {
  // `heard` echoes the heartbeat's send time, from which the primary counts its lease.
  ctx.send(server, { type: 'roles', roles, heard: heartbeatSentAt })
}

/**
 * Handles the periodic `look` timer: detects failed servers and replaces them (van Renesse &
 * Schneider 2004, §4).
 */
function checkServers(state: PrimaryBackupMaster, ctx: Ctx): void {
  const { timeout = ms(200), heartbeat = ms(50), servers } = ctx.options
  ctx.after(heartbeat, 'look')
  const { roles } = state
  const getSilence = (server: NodeId) => ctx.steadyNow - (state.heard[server]?.at ?? 0)
  const isAlive = (server: NodeId) => getSilence(server) <= timeout
  const isSameIncarnation = (server: NodeId) =>
    isAlive(server) && (state.heard[server]?.starts ?? 1) === roles.starts[server]
  const backups = roles.backups.filter(isSameIncarnation)
  // Restarted, and thus without its data, or silent for too long to wait for.
  const isLost = (server: NodeId) =>
    (state.heard[server]?.starts ?? 0) > roles.starts[server]! ||
    getSilence(server) > takeoverTimeouts * timeout
  if (state.suspended !== null && roles.backups.every(isLost) && isSameIncarnation(roles.primary)) {
    // Every backup died during the takeover, and the primary is back. It needs a new term
    // (`reign`), because suspended servers reject the old one.
    ctx.note('a takeover is abandoned')
    state.suspended = null
    changeRoles(state, { reign: roles.number + 1, backups: [], joining: null }, ctx)
    return
  }
  if (state.suspended !== null || !isSameIncarnation(roles.primary)) {
    replacePrimary(state, backups, ctx)
    return
  }
  const joining = roles.joining !== null && isSameIncarnation(roles.joining) ? roles.joining : null
  if (backups.length < roles.backups.length || joining !== roles.joining) {
    ctx.note('a backup is given up')
    changeRoles(state, { backups, joining }, ctx)
  }
  const next = servers.find(
    (server) => server !== roles.primary && !roles.backups.includes(server) && isAlive(server),
  )
  if (state.roles.joining === null && next !== undefined && state.heard[next] !== undefined)
    changeRoles(
      state,
      { joining: next, starts: { ...roles.starts, [next]: state.heard[next].starts } },
      ctx,
    )
}

/**
 * Suspends all backups so that they ignore the old primary, then promotes the most up-to-date one.
 */
function replacePrimary(state: PrimaryBackupMaster, backups: readonly NodeId[], ctx: Ctx): void {
  // Never remove the last server: the data would be lost.
  if (backups.length === 0) return
  state.suspended ??= {}
  const { suspended, roles } = state
  const missing = backups.filter((server) => suspended[server] === undefined)
  if (missing.length > 0) {
    ctx.broadcast({ type: 'suspend', number: roles.number + 1 }, missing)
    return
  }
  const primary = backups.reduce((a, b) => (suspended[b]! > suspended[a]! ? b : a))
  ctx.note('a backup takes over')
  state.suspended = null
  const others = without(backups, primary)
  changeRoles(state, { reign: roles.number + 1, primary, backups: others, joining: null }, ctx)
}

const master = defineNode<
  PrimaryBackupMaster,
  PrimaryBackupMessage,
  PrimaryBackupMasterOptions,
  'look'
>('primary-backup-master', {
  initial({ servers }) {
    return {
      roles: {
        number: 1,
        reign: 1,
        primary: servers[0] ?? '',
        backups: servers.slice(1),
        joining: null,
        starts: fromKeys(servers, () => 1),
      },
      heard: {},
      suspended: null,
    }
  },
  // Suspended backups never follow the old term again, so a takeover must survive a restart.
  persistent: ['roles', 'suspended'],
  boot(_state, ctx) {
    ctx.after(ctx.options.timeout ?? ms(200), 'look')
  },
  on: {
    // A heartbeat.
    alive(state, { starts, at }, ctx) {
      // `heard` is lost in a restart, so the roles also identify dead incarnations.
      if (starts < (state.heard[ctx.from]?.starts ?? state.roles.starts[ctx.from] ?? 0)) return
      state.heard[ctx.from] = { at: ctx.steadyNow, starts }
      // Do not renew the lease of a primary that is being replaced.
      if (state.suspended === null || ctx.from !== state.roles.primary)
        sendRoles(state, ctx.from, at, ctx)
    },
    suspended(state, { number, applied }, ctx) {
      if (state.suspended === null || number !== state.roles.number + 1) return
      state.suspended[ctx.from] = applied
      const { backups } = state.roles
      if (backups.every((server) => state.suspended![server] !== undefined))
        checkServers(state, ctx)
    },
    // The primary reports that the joining server has caught up.
    ready(state, { number, server }, ctx) {
      const { roles, suspended } = state
      if (suspended !== null || number !== roles.number || roles.joining !== server) return
      ctx.note('there is a new backup')
      changeRoles(state, { backups: [...roles.backups, server], joining: null }, ctx)
    },
  },
  timeout: { look: checkServers },
  // The timers that follow the monotonic clock (`ctx.steadyNow`).
  steady: ['look'],
})

/**
 * Promotes a backup when the primary is dead. It may restart, but must keep its disk.
 * @throws UsageError for invalid options.
 */
export const primaryBackupMaster = withOptionChecks(
  withService(master, primaryBackupService),
  'primaryBackupMaster()',
  { servers: is.names(), timeout: is.time(), heartbeat: is.time() },
  ['servers'],
)
