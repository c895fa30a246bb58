import { computeSafeLeaseDuration, validateDriftBound } from '../../../protocols/problems/leases.ts'
import {
  createReentryError,
  type LockAnswer,
  type LockRequest,
} from '../../../protocols/problems/locks.ts'
import { getFirstRequestNumber } from '../../../protocols/problems/request-ids.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { InstanceMessage } from './instance.ts'

/** Options of `redlock`. */
export interface RedlockOptions {
  /** Independent instances, typically five. A single instance also provides fencing tokens. */
  readonly servers: readonly NodeId[]
  /** The requested lifetime of the key in µs. @defaultValue 10 s */
  readonly ttl?: Micros
  /** How long to wait for replies in µs; far less than `ttl`. @defaultValue 50 ms */
  readonly timeout?: Micros
  /**
   * Maximum clock drift in parts per million.
   * @defaultValue 10,000 (1%)
   */
  readonly driftBound?: number
}

/** State of a Redlock client. */
export interface Redlock {
  /** The number of the latest attempt. Persistent. */
  attempts: number
  current: {
    readonly name: string
    caller: Caller
    /** The key's value, unique to this attempt. Real clients use a random value. */
    readonly value: string
    /** Start of the attempt, on the monotonic clock. */
    readonly began: Micros
    /** Instances that have granted the key. */
    by: NodeId[]
    /** The shortest grant, if an instance granted less than `ttl`. */
    shortenedTtl?: Micros
    isHeld: boolean
  } | null
}

/**
 * The timers: `giveUp` ends an attempt that has no majority, `again` retries it, and `over` is the
 * expiry of a held lock.
 */
type Timeout = 'giveUp' | 'again' | 'over'
type Ctx = Context<LockRequest | LockAnswer | InstanceMessage, RedlockOptions, Timeout>

const definition = defineNode<
  Redlock,
  LockRequest | LockAnswer | InstanceMessage,
  RedlockOptions,
  Timeout
>('redlock', {
  initial: () => ({ attempts: 0, current: null }),
  persistent: ['attempts'],
  boot(state, ctx) {
    // If the disk was wiped, skip the numbers of earlier attempts, whose messages may still arrive.
    state.attempts ||= getFirstRequestNumber(ctx)
  },
  on: {
    lock(state, { name }, ctx) {
      if (state.current !== null && state.current.name !== name)
        throw new UsageError(
          `Expected a redlock client to have one lock at a time, got '${name}' beside '${state.current.name}'; use a part for each.`,
        )
      if (state.current?.isHeld) throw createReentryError('redlock', name)
      // A new attempt would be blocked by the keys of the pending one.
      if (state.current !== null) state.current.caller = ctx.caller
      else startAttempt(state, name, ctx.caller, ctx)
    },
    unlock(state, { name }, ctx) {
      if (state.current?.name === name) {
        releaseKeys(state, ctx)
        ctx.cancel('again')
        ctx.cancel('over')
      }
      ctx.reply({ type: 'unlocked', name })
    },
    set({ current }, { value, token, ttl: granted }, ctx) {
      const { servers, ttl = seconds(10), driftBound = 10_000 } = ctx.options
      if (current?.value !== value || current.isHeld || current.by.includes(ctx.from)) return
      current.by.push(ctx.from)
      if (granted !== undefined)
        current.shortenedTtl = Math.min(granted, current.shortenedTtl ?? granted)
      const remaining =
        computeSafeLeaseDuration(current.shortenedTtl ?? ttl, driftBound) -
        (ctx.steadyNow - current.began)
      if (2 * current.by.length <= servers.length || remaining <= 0) return
      current.isHeld = true
      ctx.cancel('giveUp')
      ctx.after(remaining, 'over')
      const { name, caller } = current
      ctx.replyTo(caller, { type: 'locked', name, token: servers.length === 1 ? token : null })
    },
  },
  timeout: {
    giveUp(state, ctx) {
      const { name, caller } = state.current!
      releaseKeys(state, ctx)
      state.current = { name, caller, value: '', began: 0, by: [], isHeld: false }
      ctx.after([ms(1), ms(100)], 'again')
    },
    again(state, ctx) {
      if (state.current !== null) startAttempt(state, state.current.name, state.current.caller, ctx)
    },
    over(state, ctx) {
      const { name, caller } = state.current!
      state.current = null
      ctx.replyTo(caller, { type: 'lost', name })
    },
  },
  // These timers run on the monotonic clock.
  steady: ['giveUp', 'again', 'over'],
})

const checkOptions = is.options<RedlockOptions>(
  {
    servers: is.names(),
    ttl: is.time(),
    timeout: is.time(),
    driftBound: validateDriftBound,
  },
  ['servers'],
)

/**
 * A client of Redlock ("Distributed locks with Redis"). It holds the lock once a majority of the
 * instances have set its key, until the shortest of their grants ends. It gives fencing tokens only
 * if there is a single instance.
 */
export const redlock = withParsedOptions(definition, (options: RedlockOptions) =>
  checkOptions(options, 'redlock()'),
)

function startAttempt(state: Redlock, name: string, caller: Caller, ctx: Ctx): void {
  const { servers, ttl = seconds(10), timeout = ms(50) } = ctx.options
  const value = `${ctx.self}#${++state.attempts}`
  state.current = { name, caller, value, began: ctx.steadyNow, by: [], isHeld: false }
  ctx.broadcast({ type: 'setIfAbsent', key: name, value, ttl }, servers)
  ctx.after(timeout, 'giveUp')
}

/** Deletes the key on all instances, including those that did not reply. */
function releaseKeys(state: Redlock, ctx: Ctx): void {
  const { current } = state
  if (current !== null)
    ctx.broadcast(
      { type: 'deleteIf', key: current.name, value: current.value },
      ctx.options.servers,
    )
  ctx.cancel('giveUp')
  state.current = null
}
