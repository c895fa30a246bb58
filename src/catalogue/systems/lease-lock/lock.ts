import { computeSafeLeaseDuration, validateDriftBound } from '../../../protocols/problems/leases.ts'
import {
  createReentryError,
  type LockAnswer,
  type LockRequest,
} from '../../../protocols/problems/locks.ts'
import { getFirstRequestNumber } from '../../../protocols/problems/request-ids.ts'
import {
  pickNextServer,
  resetRotation,
  type ServerRotation,
} from '../../../protocols/problems/server-rotation.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type LeaseLockBug, selectRules } from './bugs.ts'
import type { Rules } from './rules.ts'
import type { LeaseMessage } from './server.ts'

/** Options of `leaseLock`. */
export interface LeaseLockOptions {
  readonly servers: readonly NodeId[]
  /**
   * The servers' lease duration, in µs.
   * @defaultValue 10 s
   */
  readonly ttl?: Micros
  /**
   * Renewal interval in µs.
   * @defaultValue a tenth of the lease
   */
  readonly renewEvery?: Micros
  /**
   * Maximum clock drift in parts per million.
   * @defaultValue 10,000 (1%)
   */
  readonly driftBound?: number
  /** A deliberate bug to enable, by its name in `leaseLockBugs`. */
  readonly bug?: LeaseLockBug
}

interface Settings {
  readonly servers: readonly NodeId[]
  /**
   * How long the client relies on a lease, counted from its request: the TTL less the drift
   * allowance.
   */
  readonly lease: Micros
  readonly renewEvery: Micros
  /** The protocol decisions that a deliberate bug can override; correct by default. */
  readonly rules: Rules
}

/** State of a lease lock client. */
export interface LeaseLock extends ServerRotation {
  /** Counts lock attempts. Persistent, so that owner names are never reused. */
  attempts: number
  /** The server currently in use. */
  server: NodeId
  /** The locks that are requested or held, by name. */
  wanted: Record<string, LockAttempt>
}

interface LockAttempt {
  caller: Caller
  /** A name unique to this attempt, under which it waits in the lock's queue. */
  readonly owner: string
  /** Conservative end of the lease, on the client's monotonic clock. */
  leaseEnd: Micros
  isHeld: boolean
  /** Whether the last renewal got a response. */
  isAnswered: boolean
}

/** The timers: `renew` renews a lease, and `over` fires when it expires. */
type Ctx = Context<LockRequest | LockAnswer | LeaseMessage, Settings, 'renew' | 'over'>

const client = defineNode<
  LeaseLock,
  LockRequest | LockAnswer | LeaseMessage,
  Settings,
  'renew' | 'over'
>('lease-lock', {
  initial: ({ servers }) => ({ attempts: 0, server: servers[0]!, wanted: {} }),
  persistent: ['attempts'],
  boot(state, ctx) {
    // If the disk was wiped, skip the numbers of earlier attempts, whose messages may still arrive.
    state.attempts ||= getFirstRequestNumber(ctx)
  },
  on: {
    lock(state, { name }, ctx) {
      const pending = getField(state.wanted, name)
      if (pending?.isHeld) throw createReentryError('leaseLock', name)
      if (pending !== undefined) {
        pending.caller = ctx.caller
        return
      }
      const owner = `${ctx.self}#${++state.attempts}`
      setField(state.wanted, name, {
        caller: ctx.caller,
        owner,
        leaseEnd: 0,
        isHeld: false,
        isAnswered: true,
      })
      renew(state, ctx, name)
    },
    unlock(state, { name }, ctx) {
      const attempt = getField(state.wanted, name)
      // Not for a waiter that gives up, or its next attempt would try the same servers.
      if (attempt?.isHeld) resetRotation(state)
      delete state.wanted[name]
      ctx.cancel('renew', name)
      ctx.cancel('over', name)
      // If this message is lost, the lease expires on its own.
      if (attempt !== undefined)
        ctx.send(state.server, { type: 'release', name, owner: attempt.owner })
      ctx.reply({ type: 'unlocked', name })
    },
    /**
     * Extends the lease from the time of the request (`sent`), so it ends earlier than on the
     * servers.
     */
    renewed(state, { owner, sent, token }, ctx) {
      const found = Object.entries(state.wanted).find(([, candidate]) => candidate.owner === owner)
      if (found === undefined) return
      const [name, attempt] = found
      const { lease, rules } = ctx.options
      attempt.isAnswered = true
      resetRotation(state)
      // No token means that the client is still waiting. Such a renewal must not extend the lease:
      // the client may have been requeued, and the reply with its earlier grant may arrive late.
      if (token === null) return
      attempt.leaseEnd = Math.max(attempt.leaseEnd, sent + lease)
      if (!rules.mayHold(attempt.leaseEnd, ctx.steadyNow)) return
      ctx.after(Math.max(attempt.leaseEnd - ctx.steadyNow, 1), 'over', name)
      if (attempt.isHeld) return
      attempt.isHeld = true
      ctx.replyTo(attempt.caller, { type: 'locked', name, token })
    },
    notLeading(state, { leader }, ctx) {
      if (ctx.from !== state.server) return
      const attempts = Object.entries(state.wanted)
      // A late refusal starts no search if no lock is wanted.
      state.server =
        leader ?? pickNextServer(attempts[0] ? state : {}, ctx.options.servers, state.server, ctx)
      for (const [name, attempt] of attempts) {
        attempt.isAnswered = true
        ctx.after(ms(10), 'renew', name)
      }
    },
  },
  timeout: {
    renew,
    /** The lease has expired. */
    over(state, ctx, name) {
      const { caller } = state.wanted[name]!
      resetRotation(state)
      delete state.wanted[name]
      ctx.cancel('renew', name)
      ctx.replyTo(caller, { type: 'lost', name })
    },
  },
  // These timers run on the monotonic clock.
  steady: ['renew', 'over'],
})

const checkOptions = is.options<LeaseLockOptions>(
  {
    servers: is.nameList(),
    ttl: is.time(),
    renewEvery: is.time(),
    driftBound: validateDriftBound,
    bug: is.anything,
  },
  ['servers'],
)

/**
 * A client for the distributed lock problem, backed by lease servers. Its fencing tokens increase
 * with each grant.
 */
export const leaseLock = withParsedOptions(client, (options: LeaseLockOptions) => {
  const {
    servers,
    ttl = seconds(10),
    driftBound = 10_000,
    bug,
  } = checkOptions(options, 'leaseLock()')
  const lease = computeSafeLeaseDuration(ttl, driftBound)
  const renewEvery = is.time()(
    options.renewEvery ?? Math.ceil(lease / 10),
    'leaseLock({ renewEvery })',
  )
  return { servers, lease, renewEvery, rules: selectRules(bug) }
})

/**
 * Periodically requests or renews the lock, switching servers if the last request got no response.
 */
function renew(state: LeaseLock, ctx: Ctx, name: string): void {
  const attempt = state.wanted[name]
  if (attempt === undefined) return
  if (!attempt.isAnswered)
    state.server = pickNextServer(state, ctx.options.servers, state.server, ctx)
  attempt.isAnswered = false
  ctx.send(state.server, { type: 'renew', name, owner: attempt.owner, sent: ctx.steadyNow })
  ctx.after(ctx.options.renewEvery, 'renew', name)
}
