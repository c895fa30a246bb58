import { type Micros, ms, seconds } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Caller, Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import { sureLength, validateDriftBound } from '../../problems/leases.ts'
import type { LockAnswer, LockRequest } from '../../problems/locks.ts'
import { type LeaseLockBug, selectRules } from './bugs.ts'
import type { LeaseMessage, Messages } from './messages.ts'
import type { Rules } from './rules.ts'

/** How a client of lease locks is set up. */
export interface LeaseLockOptions {
  readonly servers: readonly NodeId[]
  /** That of the servers, µs; 10 s unless told. */
  readonly ttl?: Micros
  /** How often it asks for another lease, µs; ten times in each unless told. */
  readonly renewEvery?: Micros
  /** How much too fast or too slow any clock runs at most, in millionths; 10,000 (1%) unless told. */
  readonly driftBound?: number
  /** A planted bug, by its name in `leaseLockBugs`. */
  readonly bug?: LeaseLockBug
}

interface Settings {
  readonly servers: readonly NodeId[]
  /** For how long a client counts on a lease from when it asked for it. */
  readonly lease: Micros
  readonly renewEvery: Micros
  readonly rules: Rules
}

/** A client of lease locks. */
export interface LeaseLock {
  /** Numbers its places in queues; on stable storage, so that no name is taken twice. */
  attempts: number
  /** The server that it asks. */
  server: NodeId
  wanted: Record<string, Wanted>
}

interface Wanted {
  readonly caller: Caller
  readonly owner: string
  /** Its lease is over for sure by then. */
  leaseEnd: Micros
  isHeld: boolean
  isAnswered: boolean
}

type Ctx = Context<LockRequest | LockAnswer | LeaseMessage, Settings, 'renew' | 'over'>

const client = defineNode<LeaseLock, LockRequest | LockAnswer | LeaseMessage, Settings, 'renew' | 'over'>(
  'lease-lock',
  {
    initial: ({ servers }) => ({ attempts: 0, server: servers[0]!, wanted: {} }),
    persistent: ['attempts'],
    on: {
      lock(state, { name }, ctx) {
        const owner = `${ctx.self}#${++state.attempts}`
        state.wanted[name] = {
          caller: ctx.caller,
          owner,
          leaseEnd: 0,
          isHeld: false,
          isAnswered: true,
        }
        renew(state, ctx, name)
      },
      unlock(state, { name }, ctx) {
        const wanted = state.wanted[name]
        delete state.wanted[name]
        ctx.cancel('renew', name)
        ctx.cancel('over', name)
        // Should this be lost, the lease ends by itself.
        if (wanted !== undefined) ctx.send(state.server, { type: 'release', name, owner: wanted.owner })
        ctx.reply({ type: 'unlocked', name })
      },
      renewed,
      notLeading(state, { leader }, ctx) {
        if (ctx.from !== state.server) return
        state.server = leader ?? next(state, ctx)
        for (const [name, wanted] of Object.entries(state.wanted)) {
          wanted.isAnswered = true
          ctx.after(ms(10), 'renew', name)
        }
      },
    },
    timeout: {
      renew: (state, ctx, name) => renew(state, ctx, name),
      over(state, ctx, name) {
        const { caller } = state.wanted[name]!
        delete state.wanted[name]
        ctx.cancel('renew', name)
        ctx.replyTo(caller, { type: 'lost', name })
      },
    },
    steady: ['renew', 'over'],
  },
)

const checkOptions = is.options<LeaseLockOptions>(
  {
    servers: is.list(is.name(), { min: 1 }),
    ttl: is.time(),
    renewEvery: is.time(),
    driftBound: validateDriftBound,
    bug: is.anything,
  },
  ['servers'],
)

/** The client of the problem *distributed lock* for servers of lease locks; its tokens grow with each time that the lock is given. */
export const leaseLock: NodeFactory<LeaseLock, LeaseLockOptions> = configured(
  client,
  (options: LeaseLockOptions) => {
    const { servers, ttl = seconds(10), driftBound = 10_000, bug } = checkOptions(options, 'leaseLock()')
    const lease = sureLength(ttl, driftBound)
    const renewEvery = is.time()(options.renewEvery ?? Math.ceil(lease / 10), 'leaseLock({ renewEvery })')
    return { servers, lease, renewEvery, rules: selectRules(bug) }
  },
)

function next({ server }: LeaseLock, { options: { servers } }: Ctx): NodeId {
  return servers[(servers.indexOf(server) + 1) % servers.length]!
}

/** Asks for the lock, or for another lease, again and again; another server if this one is silent. */
function renew(state: LeaseLock, ctx: Ctx, name: string): void {
  const wanted = state.wanted[name]
  if (wanted === undefined) return
  if (!wanted.isAnswered) state.server = next(state, ctx)
  wanted.isAnswered = false
  ctx.send(state.server, { type: 'renew', name, owner: wanted.owner, sent: ctx.steadyNow })
  ctx.after(ctx.options.renewEvery, 'renew', name)
}

/** A lease counts from when it was asked for: the servers count from later. */
function renewed(state: LeaseLock, { owner, sent, token }: Messages['renewed'], ctx: Ctx): void {
  const found = Object.entries(state.wanted).find(([, wanted]) => wanted.owner === owner)
  if (found === undefined) return
  const [name, wanted] = found
  const { lease, rules } = ctx.options
  wanted.isAnswered = true
  // The lease of a later place in the queue must not give life to a grant that comes late.
  if (token === null) return
  wanted.leaseEnd = Math.max(wanted.leaseEnd, sent + lease)
  if (!rules.mayHold(wanted.leaseEnd, ctx.steadyNow)) return
  ctx.after(Math.max(wanted.leaseEnd - ctx.steadyNow, 1), 'over', name)
  if (wanted.isHeld) return
  wanted.isHeld = true
  ctx.replyTo(wanted.caller, { type: 'locked', name, token })
}
