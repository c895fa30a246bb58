import {
  type Context,
  defineNode,
  each,
  eventually,
  keyValueWorkload,
  type Micros,
  ms,
  part,
} from 'lightcone'
import { type RangeSessionAnswer, rangeSession } from 'lightcone/ranges'

interface Options {
  readonly client: { readonly driver: string; readonly timeout: Micros }
  /** The keys are `k1`, `k2`, …. */
  readonly keys: number
  /** When it ends its random requests, and when it reads every key, in µs. */
  readonly stopAt: Micros
  readonly auditAt: Micros
}

interface SessionUser {
  pending: number
  isAuditing: boolean
}

type Timer = 'request' | 'audit'
type Ctx = Context<never, Options, Timer>

const session = part('session', rangeSession, {
  options: ({ client }: Options) => client,
  answered(state: SessionUser, { value }: RangeSessionAnswer, ctx: Ctx, operation: number) {
    state.pending--
    ctx.complete(operation, value)
  },
})

function submit(state: SessionUser, input: { f: string; key?: unknown }, ctx: Ctx): void {
  const { f: type, ...fields } = input
  state.pending++
  session.ask(state, ctx, { type, ...fields }, ctx.invoke(input))
}

/** An application with up to two requests in its session. It finally reads every key. */
export const sessionUser = defineNode<SessionUser, never, Options, Timer>('session-user', {
  client: true,
  initial: () => ({ pending: 0, isAuditing: false }),
  parts: [session],
  boot(_state, ctx) {
    ctx.after(ms(100), 'request')
    ctx.after(ctx.options.auditAt - ctx.now, 'audit')
  },
  timeout: {
    request(state, ctx) {
      const { keys, stopAt } = ctx.options
      // The time makes values unique, even across restarts.
      if (state.pending < 2)
        submit(state, keyValueWorkload({ keys }).next(ctx.random, ctx.self, ctx.now), ctx)
      if (ctx.now < stopAt) ctx.after([ms(1), ms(120)], 'request')
    },
    audit(state, ctx) {
      state.isAuditing = true
      for (let key = 1; key <= ctx.options.keys; key++)
        submit(state, { f: 'read', key: `k${key}` }, ctx)
    },
  },
})

export const everyKeyIsFinallyRead = eventually(
  'every key is finally read',
  sessionUser,
  each(({ pending, isAuditing }) => (isAuditing && pending === 0) || `${pending} requests wait`),
)
