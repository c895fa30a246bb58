import { type Micros, ms } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import type { PrimaryBackupMessage, Roles } from './messages.ts'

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

/** Who decides which server is the primary. */
export interface PrimaryBackupMaster {
  roles: Roles
  /** When each server was heard last, and with which start. */
  heard: Record<NodeId, { readonly at: Micros; readonly starts: number }>
  /** While there is no primary: how much each backup has. */
  suspended: Record<NodeId, number> | null
}

type Ctx = Context<PrimaryBackupMessage, PrimaryBackupMasterOptions, 'look'>

/** A takeover waits this many timeouts for silent backups: abandoning it leaves a single copy. */
const takeoverTimeouts = 5

function change(state: PrimaryBackupMaster, changes: Partial<Roles>, ctx: Ctx): void {
  state.roles = { ...state.roles, ...changes, number: state.roles.number + 1 }
  // Servers hear of it with the next answer to them at the latest.
  for (const server of ctx.options.servers) tell(state, server, 0, ctx)
}

function tell({ roles }: PrimaryBackupMaster, server: NodeId, heard: Micros, ctx: Ctx): void {
  ctx.send(server, { type: 'roles', roles, heard })
}

/** Finds who is dead, and has somebody take their place (van Renesse & Schneider 2004, §4). */
function look(state: PrimaryBackupMaster, ctx: Ctx): void {
  const { timeout = ms(200), heartbeat = ms(50), servers } = ctx.options
  ctx.after(heartbeat, 'look')
  const { roles } = state
  const silence = (server: NodeId) => ctx.steadyNow - (state.heard[server]?.at ?? 0)
  const lives = (server: NodeId) => silence(server) <= timeout
  const isSame = (server: NodeId) =>
    lives(server) && (state.heard[server]?.starts ?? 1) === roles.starts[server]
  const backups = roles.backups.filter(isSame)
  const isLost = (server: NodeId) =>
    (state.heard[server]?.starts ?? 0) > roles.starts[server]! || silence(server) > takeoverTimeouts * timeout
  if (state.suspended !== null && roles.backups.every(isLost) && isSame(roles.primary)) {
    // Every backup died during the takeover, and the primary is back. It needs a new reign, as
    // suspended servers refuse the old one.
    ctx.note('a takeover is abandoned')
    state.suspended = null
    change(state, { reign: roles.number + 1, backups: [], joining: null }, ctx)
    return
  }
  if (state.suspended !== null || !isSame(roles.primary)) {
    replacePrimary(state, backups, ctx)
    return
  }
  const joining = roles.joining !== null && isSame(roles.joining) ? roles.joining : null
  if (backups.length < roles.backups.length || joining !== roles.joining) {
    ctx.note('a backup is given up')
    change(state, { backups, joining }, ctx)
  }
  const next = servers.find(
    (server) => server !== roles.primary && !roles.backups.includes(server) && lives(server),
  )
  if (state.roles.joining === null && next !== undefined && state.heard[next] !== undefined)
    change(state, { joining: next, starts: { ...roles.starts, [next]: state.heard[next].starts } }, ctx)
}

/** The backup that has most becomes the primary, once none of them takes anything from the old one. */
function replacePrimary(state: PrimaryBackupMaster, backups: readonly NodeId[], ctx: Ctx): void {
  // With the last one the data would go, too.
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
  const others = backups.filter((server) => server !== primary)
  change(state, { reign: roles.number + 1, primary, backups: others, joining: null }, ctx)
}

const master = defineNode<PrimaryBackupMaster, PrimaryBackupMessage, PrimaryBackupMasterOptions, 'look'>(
  'primary-backup-master',
  {
    initial({ servers }) {
      return {
        roles: {
          number: 1,
          reign: 1,
          primary: servers[0] ?? '',
          backups: servers.slice(1),
          joining: null,
          starts: Object.fromEntries(servers.map((server) => [server, 1])),
        },
        heard: {},
        suspended: null,
      }
    },
    // Suspended backups never follow the old reign again, so a takeover must survive a restart.
    persistent: ['roles', 'suspended'],
    boot(_state, ctx) {
      ctx.after(ctx.options.timeout ?? ms(200), 'look')
    },
    on: {
      alive(state, { starts, at }, ctx) {
        // `heard` is lost in a restart, so the roles also identify dead incarnations.
        if (starts < (state.heard[ctx.from]?.starts ?? state.roles.starts[ctx.from] ?? 0)) return
        state.heard[ctx.from] = { at: ctx.steadyNow, starts }
        // Who is being replaced must not serve on.
        if (state.suspended === null || ctx.from !== state.roles.primary) tell(state, ctx.from, at, ctx)
      },
      suspended(state, { number, applied }, ctx) {
        if (state.suspended === null || number !== state.roles.number + 1) return
        state.suspended[ctx.from] = applied
        const { backups } = state.roles
        if (backups.every((server) => state.suspended![server] !== undefined)) look(state, ctx)
      },
      ready(state, { number, server }, ctx) {
        const { roles, suspended } = state
        if (suspended !== null || number !== roles.number || roles.joining !== server) return
        ctx.note('there is a new backup')
        change(state, { backups: [...roles.backups, server], joining: null }, ctx)
      },
    },
    timeout: { look },
    steady: ['look'],
  },
)

const checkOptions = is.options<PrimaryBackupMasterOptions>(
  { servers: is.names(), timeout: is.time(), heartbeat: is.time() },
  ['servers'],
)

/**
 * Promotes a backup when the primary is dead. It may restart, but must keep its disk.
 * @throws UsageError for invalid options.
 */
export const primaryBackupMaster = configured(master, (options: PrimaryBackupMasterOptions) =>
  checkOptions(options, 'primaryBackupMaster()'),
)
