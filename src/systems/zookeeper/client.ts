import { type Micros, ms, seconds } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Caller, Connection, Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import {
  type Change,
  isWrite,
  type Messages,
  type Path,
  type Refusal,
  type SessionId,
  type WatchKind,
  watchKindOf,
  type ZookeeperMessage,
  type ZookeeperRequest,
} from './messages.ts'
import { heardBy } from './watches.ts'
import { isAfter, noZxid, type Zxid } from './zab/history.ts'

/** How a client of an ensemble is set up. */
export interface ZookeeperClientOptions {
  /** The servers, any of which will do. */
  readonly ensemble: readonly NodeId[]
  /** After how long a silence its session ends, µs; 10 s unless told. Servers keep it within 2 and 20 ticks. */
  readonly sessionTimeout?: Micros
}

type Settings = Required<ZookeeperClientOptions>

/** What the library answers the program that uses it; `changed` comes later, to who has watched for it. */
export type ZookeeperAnswer =
  | {
      readonly type: 'done'
      readonly request: ZookeeperRequest
      readonly value: unknown
      /** The last transaction that the server had applied. */
      readonly zxid: Zxid
    }
  | {
      readonly type: 'refused'
      readonly request: ZookeeperRequest
      /** After a `connectionLoss` nobody knows whether a write takes effect. */
      readonly why: Refusal | 'connectionLoss'
      readonly zxid: Zxid | null
    }
  | { readonly type: 'changed'; readonly change: Change }

/** Who wants to hear of a change, and the last transaction that the server had applied as it was asked to watch. */
export interface Watch {
  readonly caller: Caller
  readonly since: Zxid
}

/** A session with an ensemble, as its client sees it. */
export interface ZookeeperClient {
  status: 'connecting' | 'connected'
  connection: Connection | null
  /** Which server it tries, by its place in `ensemble`. */
  server: number
  session: SessionId | null
  timeout: Micros
  /** The latest transaction that it has seen the effect of. */
  lastZxid: Zxid
  lastXid: number
  pending: {
    readonly xid: number
    readonly caller: Caller
    readonly request: ZookeeperRequest
    isSent: boolean
  }[]
  watches: Record<WatchKind, Record<Path, Watch>>
  /** When it said something last that is not answered yet: from then on its session lives for its time-out. */
  asked: Micros
}

type Timeout = 'connect' | 'ping' | 'silence' | 'expiry'
type Ctx = Context<ZookeeperMessage | ZookeeperRequest | ZookeeperAnswer, Settings, Timeout>

const client = defineNode<
  ZookeeperClient,
  ZookeeperMessage | ZookeeperRequest | ZookeeperAnswer,
  Settings,
  Timeout
>('zookeeper-client', {
  initial: ({ sessionTimeout }) => ({
    status: 'connecting',
    connection: null,
    server: -1,
    session: null,
    timeout: sessionTimeout,
    lastZxid: noZxid,
    lastXid: 0,
    pending: [],
    watches: { data: {}, exists: {}, children: {} },
    asked: 0,
  }),
  boot(state, ctx) {
    const { length } = ctx.options.ensemble
    // Who knows one server needs no chance, and so can be searched exhaustively.
    state.server = length === 1 ? 0 : ctx.random.int(0, length - 1)
    connect(state, ctx)
  },
  on: {
    create: ask,
    delete: ask,
    setData: ask,
    check: ask,
    multi: ask,
    sync: ask,
    getData: ask,
    exists: ask,
    getChildren: ask,
    connected,
    expired(state, _message, ctx) {
      if (ctx.connection === state.connection) endSession(state, ctx)
    },
    reply: answered,
    event,
    pong(state, _message, ctx) {
      if (ctx.connection === state.connection) live(state, ctx)
    },
    disconnected(state, _message, ctx) {
      if (ctx.connection === state.connection) lose(state, ctx)
    },
  },
  timeout: {
    connect,
    ping(state, ctx) {
      state.asked = ctx.steadyNow
      ctx.send(state.connection!, { type: 'ping' })
    },
    silence: lose,
    expiry: endSession,
  },
  steady: ['connect', 'ping', 'silence', 'expiry'],
})

/** The library of ZooKeeper's clients: keeps a session, at one server after the other. */
export const zookeeperClient: NodeFactory<ZookeeperClient, ZookeeperClientOptions> = configured(
  client,
  (options: ZookeeperClientOptions) => is.settings(sessionShape)(options, 'zookeeperClient()'),
)

export const sessionShape = { ensemble: is.list(is.name(), { min: 1 }), sessionTimeout: is.time(seconds(10)) }

/** Tries the next server. */
function connect(state: ZookeeperClient, ctx: Ctx): void {
  const { ensemble, sessionTimeout } = ctx.options
  if (state.connection !== null) ctx.close(state.connection)
  state.server = (state.server + 1) % ensemble.length
  state.connection = ctx.connect(ensemble[state.server]!)
  state.asked = ctx.steadyNow
  const { session, lastZxid, watches } = state
  ctx.send(state.connection, {
    type: 'connect',
    session,
    timeout: sessionTimeout,
    lastZxid,
    watches: {
      data: Object.keys(watches.data),
      exists: Object.keys(watches.exists),
      children: Object.keys(watches.children),
    },
  })
  ctx.after(Math.ceil(state.timeout / ensemble.length), 'connect')
}

function connected(state: ZookeeperClient, { session, timeout }: Messages['connected'], ctx: Ctx): void {
  if (ctx.connection !== state.connection) return
  ctx.cancel('connect')
  state.status = 'connected'
  state.session = session
  state.timeout = timeout
  live(state, ctx)
  for (const pending of state.pending) send(state, pending, ctx)
}

/** How long a client may hear nothing before it tries another server. */
export function readTimeout(timeout: Micros): Micros {
  return Math.floor((2 * timeout) / 3)
}

/** After how long without a word a client says that it is there. */
export function pingAfter(timeout: Micros): Micros {
  const half = Math.floor(readTimeout(timeout) / 2)
  return Math.min(half > seconds(1) ? Math.max(half - seconds(1), seconds(1)) : half, seconds(10))
}

/** The server has answered: the session lives on from when it was asked. */
function live(state: ZookeeperClient, ctx: Ctx): void {
  const { asked, timeout } = state
  ctx.after(readTimeout(timeout), 'silence')
  ctx.after(pingAfter(timeout), 'ping')
  ctx.after(Math.max(asked + timeout - ctx.steadyNow, 0), 'expiry')
}

function ask(state: ZookeeperClient, request: ZookeeperRequest, ctx: Ctx): void {
  const pending = { xid: ++state.lastXid, caller: ctx.caller, request, isSent: false }
  state.pending.push(pending)
  if (state.status === 'connected') send(state, pending, ctx)
}

function send({ connection }: ZookeeperClient, pending: ZookeeperClient['pending'][number], ctx: Ctx): void {
  pending.isSent = true
  ctx.send(connection!, { type: 'request', xid: pending.xid, request: pending.request })
}

function answered(state: ZookeeperClient, { xid, zxid, outcome }: Messages['reply'], ctx: Ctx): void {
  if (ctx.connection !== state.connection || state.pending[0]?.xid !== xid) return
  const { caller, request } = state.pending.shift()!
  if (isAfter(zxid, state.lastZxid)) state.lastZxid = zxid
  if (!isWrite(request) && request.watch && ('value' in outcome || request.type === 'exists')) {
    const isThere = 'value' in outcome && outcome.value !== null
    const watches = state.watches[watchKindOf(request, isThere)]
    // One that is set again is still owed what has changed since it was set first.
    watches[request.path] = { caller, since: watches[request.path]?.since ?? zxid }
  }
  ctx.replyTo(
    caller,
    'value' in outcome
      ? { type: 'done', request, value: outcome.value, zxid }
      : { type: 'refused', request, why: outcome.refused, zxid },
  )
}

function event({ watches, connection }: ZookeeperClient, { change }: Messages['event'], ctx: Ctx): void {
  if (ctx.connection !== connection) return
  for (const kind of heardBy[change.type]) {
    const watch = watches[kind][change.path]
    if (watch === undefined) continue
    delete watches[kind][change.path]
    ctx.replyTo(watch.caller, { type: 'changed', change })
  }
}

/** The connection is lost, and with it what was asked over it; the session may live on at another server. */
function lose(state: ZookeeperClient, ctx: Ctx): void {
  if (state.connection !== null) ctx.close(state.connection)
  state.connection = null
  state.status = 'connecting'
  ctx.cancel('ping')
  ctx.cancel('silence')
  refuse(state, 'connectionLoss', ({ isSent }) => isSent, ctx)
  ctx.after([ms(1), ms(100)], 'connect')
}

function refuse(
  state: ZookeeperClient,
  why: 'connectionLoss' | 'sessionExpired',
  which: (pending: ZookeeperClient['pending'][number]) => boolean,
  ctx: Ctx,
): void {
  const refused = state.pending.filter(which)
  state.pending = state.pending.filter((pending) => !which(pending))
  for (const { caller, request } of refused)
    ctx.replyTo(caller, { type: 'refused', request, why, zxid: null })
}

/** The session is over, or may be: a new one begins. */
function endSession(state: ZookeeperClient, ctx: Ctx): void {
  ctx.note('a client loses its session')
  ctx.cancel('expiry')
  state.session = null
  state.watches = { data: {}, exists: {}, children: {} }
  refuse(state, 'sessionExpired', () => true, ctx)
  lose(state, ctx)
}
