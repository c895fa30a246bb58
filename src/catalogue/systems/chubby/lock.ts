// A lock client on top of Chubby: each lock is a file that the client opens and acquires.

import { type LockAnswer, type LockRequest, toLockPath } from '../../../protocols/problems/locks.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Caller, Context } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import { part } from '../../../simulator/node/parts/part.ts'
import * as is from '../../../simulator/options/checks.ts'
import { chubbyClient } from './client.ts'
import type { ChubbyAnswer, ChubbyClient } from './client-state.ts'
import { describeMissingDirectory, getParentPath, root } from './database.ts'
import type { Path, Sequencer } from './messages.ts'
import { type ChubbyClientOptions, clientShape } from './options.ts'
import { lockDelayMax } from './requests.ts'

/** The options of {@link chubbyLock}. */
export interface ChubbyLockOptions extends ChubbyClientOptions {
  /**
   * How long a lock stays unavailable after its holder's session expires, in µs (Chubby paper,
   * §2.4).
   * @defaultValue 60 s
   */
  readonly lockDelay?: Micros
}

/** State of `chubbyLock`: the requested locks, by name. */
export interface ChubbyLocks {
  /** Locks that the application has requested, whether pending or held. */
  asked: Record<string, { readonly caller: Caller; isHeld: boolean }>
  /** How many requests for each lock were withdrawn before it was granted, if any. */
  withdrawn?: Map<string, number>
}

/**
 * Identifies the `lock` request that a call to the cell serves: the lock's name, and the number of
 * withdrawn requests before it. A call omits it if the number is 0 and its path gives the name.
 */
interface Attempt {
  readonly name: string
  readonly number: number
}

type Ctx = Context<LockRequest | LockAnswer, ChubbyLockOptions>

/**
 * The nested Chubby client library. `session.ask` sends it a request, `answered` handles the
 * response, and `changed` runs when its state changes.
 */
const session = part('session', chubbyClient, {
  options: ({ lockDelay: _, ...options }: ChubbyLockOptions) => options,
  answered(state: ChubbyLocks, response: ChubbyAnswer, ctx: Ctx, attempt: Attempt | undefined) {
    if (!('request' in response) || response.request.type === 'release') return
    const { request } = response
    const { name, number } = attempt ?? { name: request.path.slice(root.length + 1), number: 0 }
    const lock = getField(state.asked, name)
    // The grant of a withdrawn request is followed by its release, so it must not count.
    if (lock === undefined || number !== countWithdrawn(state, name)) return
    const path = getLockPath(name)
    if (response.type === 'refused') {
      // Either the directory is missing, or the session was lost and the new one tries again.
      const isDirectoryMissing = response.why === describeMissingDirectory(request.path)
      open(state, ctx, isDirectoryMissing ? getParentPath(request.path) : path, attempt)
    } else if (request.path !== path) open(state, ctx, path, attempt)
    else if (request.type === 'open') {
      const { lockDelay = lockDelayMax } = ctx.options
      session.ask(state, ctx, { type: 'acquire', path, lockDelay }, attempt)
    } else {
      lock.isHeld = true
      const { lockGeneration } = response.value as Sequencer
      ctx.replyTo(lock.caller, { type: 'locked', name, token: lockGeneration })
    }
  },
  changed(state: ChubbyLocks, { status }: ChubbyClient, ctx: Ctx) {
    // In any other status the session is new or its lease may have expired, so held locks are lost.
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
        withdrawRequest(state, name)
        setField(state.asked, name, { caller: ctx.caller, isHeld: false })
        const number = countWithdrawn(state, name)
        const isImplied = number === 0 && !name.includes('/')
        open(state, ctx, getLockPath(name), isImplied ? undefined : { name, number })
      },
      unlock(state, { name }, ctx) {
        withdrawRequest(state, name)
        delete state.asked[name]
        session.ask(state, ctx, { type: 'release', path: getLockPath(name) })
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
  ['servers'],
)

/** A client for the distributed lock problem, backed by a Chubby cell. */
export const chubbyLock = withParsedOptions(definition, (options: ChubbyLockOptions) =>
  checkOptions(options, 'chubbyLock()'),
)

const countWithdrawn = ({ withdrawn }: ChubbyLocks, name: string) => withdrawn?.get(name) ?? 0

/** Withdraws the request for a lock, if one is pending. */
function withdrawRequest(state: ChubbyLocks, name: string): void {
  if (getField(state.asked, name)?.isHeld !== false) return
  state.withdrawn ??= new Map()
  state.withdrawn.set(name, countWithdrawn(state, name) + 1)
}

/** A lock's name is a path in the cell, with or without the leading `/ls/local`. */
function getLockPath(name: string): Path {
  return name.startsWith(`${root}/`)
    ? root + toLockPath(name.slice(root.length))
    : root + toLockPath(name)
}

function open(state: ChubbyLocks, ctx: Ctx, path: Path, attempt: Attempt | undefined): void {
  session.ask(state, ctx, { type: 'open', path, create: {} }, attempt)
}
