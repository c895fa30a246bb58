import { configured } from '../../node/configured.ts'
import type { Caller, Context } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { part } from '../../node/parts/part.ts'
import * as is from '../../options/checks.ts'
import type { LockAnswer, LockRequest } from '../../problems/locks.ts'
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

/** Somebody's place in the queue for a lock. */
interface Place {
  readonly caller: Caller
  /** In the name of its znode, so that it is known again when the answer to its creation is lost. */
  readonly guid: string
  /** The name that the answer to its creation told. */
  created: string | null
  /** The session with which the znode goes; `null` until it is known to be there. */
  session: SessionId | null
  isHeld: boolean
}

/** Who asked for which lock. */
export interface ZookeeperLocks {
  places: Record<string, Place>
}

/** For which lock something was asked, and by whom; `isRelease` for what has to go. */
interface About {
  readonly name: string
  readonly guid: string
  readonly isRelease?: true
}

/** How a client of the lock recipe is set up. */
export interface ZookeeperLockOptions extends ZookeeperClientOptions {
  /** A planted bug, by its name in `zookeeperBugs`. */
  readonly bug?: ZookeeperBug
}

interface LockSettings {
  readonly session: ZookeeperClientOptions
  readonly rules: Rules
}

type Ctx = Context<LockRequest | LockAnswer, LockSettings>

const session = part('session', zookeeperClient, {
  options: ({ session: options }: LockSettings) => options,
  answered(state: ZookeeperLocks, answer: ZookeeperAnswer, ctx: Ctx, about: About) {
    if (about.isRelease) {
      if (answer.type === 'refused') {
        // With a session its znodes go by themselves; the queue is asked for right after a sync.
        if (answer.why === 'connectionLoss' && answer.request.type !== 'sync') look(state, about, ctx)
      } else if (answer.type === 'done' && answer.request.type === 'getChildren')
        for (const child of answer.value as readonly string[])
          if (child.startsWith(about.guid))
            session.ask(state, ctx, { type: 'delete', path: `/${about.name}/${child}` }, about)
      return
    }
    const place = state.places[about.name]
    if (place?.guid !== about.guid || place.isHeld) return
    if (answer.type === 'changed') look(state, about, ctx)
    else if (answer.type === 'refused') refused(state, answer.request, answer.why, about, ctx)
    else if (answer.request.type === 'getChildren')
      takePlace(state, place, answer.value as readonly string[], about, ctx)
    else if (answer.request.type === 'create') {
      const path = answer.value as string
      if (answer.request.sequential) place.created = path.slice(path.lastIndexOf('/') + 1)
      look(state, about, ctx)
    }
    // Who was before it has gone meanwhile.
    else if (answer.request.type === 'exists' && answer.value === null) look(state, about, ctx)
  },
  changed(state: ZookeeperLocks, { session: own }: ZookeeperClient, ctx: Ctx) {
    for (const [name, { caller, session: held, isHeld }] of Object.entries(state.places)) {
      if (held === null || held === own) continue
      if (isHeld) {
        delete state.places[name]
        ctx.replyTo(caller, { type: 'lost', name })
      } else queueAgain(state, name, ctx)
    }
  },
})

/** Locks by the recipe of ZooKeeper: a queue of ephemeral, sequential znodes, each of which watches the one before it. */
const client = defineNode<ZookeeperLocks, LockRequest | LockAnswer, LockSettings>('zookeeper-lock', {
  initial: () => ({ places: {} }),
  parts: [session],
  on: {
    lock: (state, { name }, ctx) => begin(state, name, ctx.caller, ctx),
    unlock(state, { name }, ctx) {
      const place = state.places[name]
      delete state.places[name]
      if (place !== undefined) look(state, { name, guid: place.guid, isRelease: true }, ctx)
      ctx.reply({ type: 'unlocked', name })
    },
  },
})

const checkOptions = is.options<ZookeeperLockOptions>({ ...sessionShape, bug: is.anything }, ['ensemble'])

/** The client of the problem *distributed lock* for an ensemble: the lock recipe. */
export const zookeeperLock: NodeFactory<ZookeeperLocks, ZookeeperLockOptions> = configured(
  client,
  (options: ZookeeperLockOptions) => {
    const { bug, ...session } = checkOptions(options, 'zookeeperLock()')
    return { session, rules: selectRules(bug) }
  },
)

function begin(state: ZookeeperLocks, name: string, caller: Caller, ctx: Ctx): void {
  const guid = `${ctx.self}-${ctx.random.bits().toString(16)}-lock-`
  state.places[name] = { caller, guid, created: null, session: null, isHeld: false }
  look(state, { name, guid }, ctx)
}

/** In another session a client has no place in the queue any more. */
function queueAgain(state: ZookeeperLocks, name: string, ctx: Ctx): void {
  const place = state.places[name]!
  if (!ctx.options.rules.keepsPlace()) begin(state, name, place.caller, ctx)
  else {
    place.session = null
    look(state, { name, guid: place.guid }, ctx)
  }
}

/** Whatever was asked for before is done, or never will be, when the queue is shown. */
function look(state: ZookeeperLocks, about: About, ctx: Ctx): void {
  session.ask(state, ctx, { type: 'sync' }, about)
  session.ask(state, ctx, { type: 'getChildren', path: `/${about.name}` }, about)
}

function refused(
  state: ZookeeperLocks,
  request: ZookeeperRequest,
  why: string,
  about: About,
  ctx: Ctx,
): void {
  // What the old session may have in the queue is no place in it any more.
  if (why === 'sessionExpired') queueAgain(state, about.name, ctx)
  // The queue itself is asked for right after.
  if (why === 'sessionExpired' || request.type === 'sync') return
  if (why === 'noNode' && request.type === 'getChildren')
    session.ask(state, ctx, { type: 'create', path: `/${about.name}`, data: '' }, about)
  else look(state, about, ctx)
}

const numberOf = (child: string) => Number(child.slice(-10))

function takePlace(
  state: ZookeeperLocks,
  place: Place,
  children: readonly string[],
  about: About,
  ctx: Ctx,
): void {
  const { name, guid } = about
  const queue = [...children].sort((a, b) => numberOf(a) - numberOf(b))
  const own = queue.findIndex((child) => ctx.options.rules.isOwn(child, guid, place.created))
  if (own < 0) {
    const path = `/${name}/${guid}`
    session.ask(state, ctx, { type: 'create', path, data: '', ephemeral: true, sequential: true }, about)
    return
  }
  place.session = session.at(state).session
  if (own > 0) {
    session.ask(state, ctx, { type: 'exists', path: `/${name}/${queue[own - 1]}`, watch: true }, about)
    return
  }
  place.isHeld = true
  ctx.replyTo(place.caller, { type: 'locked', name, token: numberOf(queue[own]!) + 1 })
}
