import { getField, setField } from '../../data/kind.ts'
import { type Micros, seconds } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Context } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import { type RedlockBug, redlockBugs, selectRules } from './bugs.ts'
import type { Rules } from './rules.ts'

/** How an instance of Redlock is set up; all of it optional. */
export interface InstanceOptions {
  /**
   * The longest that a key may live, in µs. A client that asks for longer is granted this much.
   * @defaultValue 10 s
   */
  readonly longestTtl?: Micros
  /** A planted bug, by its name in `redlockBugs`. */
  readonly bug?: RedlockBug
}

interface Settings {
  readonly longestTtl: Micros
  readonly rules: Rules
}

/** A server that keeps keys for a while; a restart loses them. */
export interface Instance {
  keys: Record<string, { readonly value: string; readonly until: Micros }>
  /** It has granted keys before it restarted, perhaps. */
  hasRun: boolean
  /** Until when it grants none. */
  awayUntil: Micros
  /** How often a key was set: greater each time. */
  token: number
}

export type InstanceMessage =
  | { readonly type: 'setIfAbsent'; readonly key: string; readonly value: string; readonly ttl: Micros }
  | { readonly type: 'deleteIf'; readonly key: string; readonly value: string }
  /** `ttl` is present if the instance granted less than was requested. */
  | { readonly type: 'set'; readonly value: string; readonly token: number; readonly ttl?: Micros }

type Ctx = Context<InstanceMessage, Settings>

const instance = defineNode<Instance, InstanceMessage, Settings>('redlock-instance', {
  initial: () => ({ keys: {}, hasRun: false, awayUntil: 0, token: 0 }),
  persistent: ['hasRun', 'token'],
  boot(state, ctx) {
    const { longestTtl, rules } = ctx.options
    if (state.hasRun) state.awayUntil = ctx.steadyNow + rules.staysAway(longestTtl)
    state.hasRun = true
  },
  on: {
    setIfAbsent(state, { key, value, ttl }, ctx) {
      if (ctx.steadyNow < state.awayUntil) return
      const now = timeOf(ctx)
      const known = getField(state.keys, key)
      if (known !== undefined && known.until > now && known.value !== value) return
      if (known?.value !== value) state.token++
      // After a restart the instance waits only for `longestTtl`, so no grant may last longer.
      const granted = Math.min(ttl, ctx.options.longestTtl)
      if (granted < ttl) ctx.note('a key gets a shorter ttl than requested')
      setField(state.keys, key, { value, until: now + granted })
      ctx.reply({ type: 'set', value, token: state.token, ...(granted < ttl && { ttl: granted }) })
    },
    deleteIf(state, { key, value }, ctx) {
      const known = getField(state.keys, key)
      if (known !== undefined && ctx.options.rules.mayDelete(known.value, value)) delete state.keys[key]
    },
  },
})

const checkOptions = is.options<InstanceOptions>({
  longestTtl: is.time(),
  bug: is.oneOf(Object.keys(redlockBugs)),
})

/** One of the independent servers on which Redlock sets its keys. */
export const redlockInstance = configured(instance, (options: InstanceOptions): Settings => {
  const { longestTtl = seconds(10), bug } = checkOptions(options, 'redlockInstance()')
  return { longestTtl, rules: selectRules(bug) }
})

function timeOf(ctx: Ctx): Micros {
  return ctx.options.rules.clock(ctx)
}
