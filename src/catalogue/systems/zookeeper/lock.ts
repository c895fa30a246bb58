// A client for ZooKeeper's lock recipe.

import {
  createReentryError,
  type LockAnswer,
  type LockRequest,
  toLockPath,
} from '../../../protocols/problems/locks.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Caller, Context } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import { part } from '../../../simulator/node/parts/part.ts'
import * as is from '../../../simulator/options/checks.ts'
import { selectRules, type ZookeeperBug } from './bugs.ts'
import {
  sessionShape,
  type ZookeeperAnswer,
  type ZookeeperClient,
  type ZookeeperClientOptions,
  zookeeperClient,
} from './client.ts'
import type { SessionId, ZookeeperRequest } from './messages.ts'
import type { Rules } from './rules.ts'
import { getParentPath } from './tree.ts'

/** A client's entry in the queue for a lock. */
interface LockRequestState {
  caller: Caller
  /**
   * Prefix of the znode's name, which identifies it even if the response to its creation is lost.
   */
  readonly guid: string
  /** The znode name returned by `create`. */
  created: string | null
  /** The session that owns the znode; `null` until the znode is known to exist. */
  session: SessionId | null
  isHeld: boolean
}

/** State of `zookeeperLock`: its queue entries, by lock name. */
export interface ZookeeperLocks {
  /** The pending or held entry for each lock. */
  places: Record<string, LockRequestState>
}

/**
 * The lock attempt that a request belongs to. `isRelease` marks the requests that delete its znode.
 */
interface RequestContext {
  readonly name: string
  readonly guid: string
  readonly isRelease?: true
}

/** Options of `zookeeperLock`. */
export interface ZookeeperLockOptions extends ZookeeperClientOptions {
  /** A deliberate bug to enable, by its name in `zookeeperBugs`. */
  readonly bug?: ZookeeperBug
}

interface LockSettings {
  readonly session: ZookeeperClientOptions
  /** The protocol decisions that a deliberate bug can override; correct by default. */
  readonly rules: Rules
}

type Ctx = Context<LockRequest | LockAnswer, LockSettings>

/**
 * The nested ZooKeeper client. `session.ask` sends it a request, `answered` handles the response,
 * and `changed` runs when its state changes.
 */
const session = part('session', zookeeperClient, {
  options: ({ session: options }: LockSettings) => options,
  answered(state: ZookeeperLocks, response: ZookeeperAnswer, ctx: Ctx, context: RequestContext) {
    // `session.at` returns the nested client's state.
    const isSessionOver = session.at(state).session === null
    if (context.isRelease) {
      if (response.type === 'refused') {
        // Session expiry deletes the znodes anyway, and a failed sync is followed by a getChildren
        // that triggers the retry.
        if (response.why === 'connectionLoss' && !isSessionOver && response.request.type !== 'sync')
          readQueue(state, context, ctx)
      } else if (response.type === 'done' && response.request.type === 'getChildren')
        for (const child of response.value as readonly string[])
          if (child.startsWith(context.guid))
            session.ask(
              state,
              ctx,
              { type: 'delete', path: `${toLockPath(context.name)}/${child}` },
              context,
            )
      return
    }
    const entry = getField(state.places, context.name)
    if (entry?.guid !== context.guid || entry.isHeld) return
    if (response.type === 'changed') {
      // The `changed` callback below handles the end of a session.
      if (!isSessionOver) readQueue(state, context, ctx)
    } else if (response.type === 'refused') {
      const why = isSessionOver ? 'sessionExpired' : response.why
      handleRefusal(state, response.request, why, context, ctx)
    } else if (response.request.type === 'getChildren')
      handleQueue(state, entry, response.value as readonly string[], context, ctx)
    else if (response.request.type === 'create') {
      const path = response.value as string
      if (response.request.sequential) entry.created = path.slice(path.lastIndexOf('/') + 1)
      readQueue(state, context, ctx)
    }
    // The predecessor's znode is already gone.
    else if (response.request.type === 'exists' && response.value === null)
      readQueue(state, context, ctx)
  },
  changed(state: ZookeeperLocks, { session: currentSession }: ZookeeperClient, ctx: Ctx) {
    for (const [name, { caller, session: znodeSession, isHeld }] of Object.entries(state.places)) {
      if (znodeSession === null || znodeSession === currentSession) continue
      if (isHeld) {
        delete state.places[name]
        ctx.replyTo(caller, { type: 'lost', name })
      } else queueAgain(state, name, ctx)
    }
  },
})

/**
 * ZooKeeper's lock recipe: a queue of ephemeral sequential znodes, in which each client watches its
 * predecessor.
 */
const client = defineNode<ZookeeperLocks, LockRequest | LockAnswer, LockSettings>(
  'zookeeper-lock',
  {
    initial: () => ({ places: {} }),
    parts: [session],
    on: {
      lock(state, { name }, ctx) {
        const pending = getField(state.places, name)
        if (pending?.isHeld) throw createReentryError('zookeeperLock', name)
        // A second znode would wait for the first for ever.
        if (pending === undefined) startLockAttempt(state, name, ctx.caller, ctx)
        else pending.caller = ctx.caller
      },
      unlock(state, { name }, ctx) {
        const entry = getField(state.places, name)
        delete state.places[name]
        if (entry !== undefined) readQueue(state, { name, guid: entry.guid, isRelease: true }, ctx)
        ctx.reply({ type: 'unlocked', name })
      },
    },
  },
)

const checkOptions = is.options<ZookeeperLockOptions>({ ...sessionShape, bug: is.anything }, [
  'servers',
])

/** A client for the distributed lock problem that uses ZooKeeper's lock recipe. */
export const zookeeperLock = withParsedOptions(client, (options: ZookeeperLockOptions) => {
  const { bug, ...session } = checkOptions(options, 'zookeeperLock()')
  return { session, rules: selectRules(bug) }
})

/** The lock client's current session; `null` while it has none. */
export function getSessionId(state: ZookeeperLocks): SessionId | null {
  return session.at(state).session
}

function startLockAttempt(state: ZookeeperLocks, name: string, caller: Caller, ctx: Ctx): void {
  const guid = `${ctx.self}-${ctx.random.bits().toString(16)}-lock-`
  setField(state.places, name, { caller, guid, created: null, session: null, isHeld: false })
  readQueue(state, { name, guid }, ctx)
}

/** Queues again after a session change, because the old znode is deleted with its session. */
function queueAgain(state: ZookeeperLocks, name: string, ctx: Ctx): void {
  const entry = state.places[name]!
  // Only a deliberate bug keeps the old queue position.
  if (!ctx.options.rules.keepsPlace()) startLockAttempt(state, name, entry.caller, ctx)
  else {
    entry.session = null
    readQueue(state, { name, guid: entry.guid }, ctx)
  }
}

/**
 * Lists the queue after a sync, so that every earlier request has either taken effect or never
 * will.
 */
function readQueue(state: ZookeeperLocks, context: RequestContext, ctx: Ctx): void {
  session.ask(state, ctx, { type: 'sync' }, context)
  session.ask(state, ctx, { type: 'getChildren', path: toLockPath(context.name) }, context)
}

function handleRefusal(
  state: ZookeeperLocks,
  request: ZookeeperRequest,
  why: string,
  context: RequestContext,
  ctx: Ctx,
): void {
  // A znode created by the old session no longer counts.
  if (why === 'sessionExpired') queueAgain(state, context.name, ctx)
  // A sync is always followed by a getChildren, whose result is handled instead.
  if (why === 'sessionExpired' || request.type === 'sync') return
  if (why === 'noChildrenForEphemerals')
    throw new UsageError(
      `Expected the lock '${context.name}' to have a path without ephemeral znodes, which cannot have children.`,
    )
  if (why === 'noNode' && (request.type === 'getChildren' || request.type === 'create')) {
    // Create the lock's znode, or the ancestor that it lacks.
    const path = request.type === 'create' ? getParentPath(request.path) : request.path
    session.ask(state, ctx, { type: 'create', path, data: '' }, context)
  } else readQueue(state, context, ctx)
}

/** Other children, such as the znode of a lock with a longer path, are not in the queue. */
const isQueueEntry = (child: string) => /-lock-\d{10}$/.test(child)

const parseSequenceNumber = (child: string) => Number(child.slice(-10))

function handleQueue(
  state: ZookeeperLocks,
  entry: LockRequestState,
  children: readonly string[],
  context: RequestContext,
  ctx: Ctx,
): void {
  const { name, guid } = context
  const queue = sortBy(children.filter(isQueueEntry), parseSequenceNumber)
  // `isOwn` recognizes the znode by its `guid` prefix, unless a deliberate bug overrides it.
  const ownIndex = queue.findIndex((child) => ctx.options.rules.isOwn(child, guid, entry.created))
  if (ownIndex < 0) {
    const path = `${toLockPath(name)}/${guid}`
    session.ask(
      state,
      ctx,
      { type: 'create', path, data: '', ephemeral: true, sequential: true },
      context,
    )
    return
  }
  entry.session = session.at(state).session
  if (ownIndex > 0) {
    session.ask(
      state,
      ctx,
      { type: 'exists', path: `${toLockPath(name)}/${queue[ownIndex - 1]}`, watch: true },
      context,
    )
    return
  }
  entry.isHeld = true
  ctx.replyTo(entry.caller, {
    type: 'locked',
    name,
    token: parseSequenceNumber(queue[ownIndex]!) + 1,
  })
}
