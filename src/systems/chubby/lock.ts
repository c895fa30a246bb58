import type { Micros } from '../../kernel/time.ts'
import type { Caller, Context } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import { withParsedOptions } from '../../node/parsed-options.ts'
import { part } from '../../node/parts/part.ts'
import * as is from '../../options/checks.ts'
import type { LockAnswer, LockRequest } from '../../problems/locks.ts'
import { type ChubbyAnswer, type ChubbyClient, chubbyClient } from './client.ts'
import { root } from './database.ts'
import type { Sequencer } from './messages.ts'
import type { ChubbyClientOptions } from './options.ts'
import { clientShape } from './options.ts'
import { lockDelayMax } from './requests.ts'

export interface ChubbyLockOptions extends ChubbyClientOptions {
  /**
   * How long a lock stays unavailable after its holder's session expires, in µs (§2.4).
   * @defaultValue 60 s
   */
  readonly lockDelay?: Micros
}

/** State of `chubbyLock`: the requested locks, by name. */
export interface ChubbyLocks {
  /** Locks that the application has requested, whether pending or held. */
  asked: Record<string, { readonly caller: Caller; isHeld: boolean }>
}

type Ctx = Context<LockRequest | LockAnswer, ChubbyLockOptions>

/**
 * The nested Chubby client library. `session.ask` sends it a request, `answered` handles the
 * response, and `changed` runs when its state changes.
 */
const session = part('session', chubbyClient, {
  options: ({ lockDelay: _, ...options }: ChubbyLockOptions) => options,
  answered(state: ChubbyLocks, response: ChubbyAnswer, ctx: Ctx) {
    if (!('request' in response)) return
    const { request } = response
    const name = request.path.slice(root.length + 1)
    const lock = state.asked[name]
    if (lock === undefined) return
    if (response.type === 'refused') {
      // The session was lost: retry a pending lock in the new session.
      if (request.type !== 'release') openLockFile(state, ctx, name)
    } else if (request.type === 'open')
      session.ask(state, ctx, {
        type: 'acquire',
        path: request.path,
        lockDelay: ctx.options.lockDelay ?? lockDelayMax,
      })
    else if (request.type === 'acquire') {
      lock.isHeld = true
      const { lockGeneration } = response.value as Sequencer
      ctx.replyTo(lock.caller, { type: 'locked', name, token: lockGeneration })
    }
  },
  changed(state: ChubbyLocks, { status }: ChubbyClient, ctx: Ctx) {
    if (status === 'safe') return
    for (const [name, { caller, isHeld }] of Object.entries(state.asked))
      if (isHeld) {
        delete state.asked[name]
        ctx.replyTo(caller, { type: 'lost', name })
      }
  },
})

const definition = defineNode<ChubbyLocks, LockRequest | LockAnswer, ChubbyLockOptions>(
  'chubby-lock',
  {
    initial: () => ({ asked: {} }),
    parts: [session],
    on: {
      lock(state, { name }, ctx) {
        state.asked[name] = { caller: ctx.caller, isHeld: false }
        openLockFile(state, ctx, name)
      },
      unlock(state, { name }, ctx) {
        delete state.asked[name]
        session.ask(state, ctx, { type: 'release', path: `${root}/${name}` })
        ctx.reply({ type: 'unlocked', name })
      },
    },
  },
)

const checkOptions = is.options<ChubbyLockOptions>(
  {
    ...clientShape,
    lockDelay: is.satisfying<number>(
      'whole µs from 0 to seconds(60)',
      (delay) => Number.isInteger(delay) && delay >= 0 && delay <= lockDelayMax,
    ),
  },
  ['cell'],
)

/** A client for the distributed lock problem, backed by a Chubby cell. */
export const chubbyLock = withParsedOptions(definition, (options: ChubbyLockOptions) =>
  checkOptions(options, 'chubbyLock()'),
)

function openLockFile(state: ChubbyLocks, ctx: Ctx, name: string): void {
  session.ask(state, ctx, { type: 'open', path: `${root}/${name}`, create: {} })
}
