import { equal } from '../../../simulator/data/equal.ts'
import { isInheritedName } from '../../../simulator/data/kind.ts'
import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import type { Caller, Connection, Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import {
  type Change,
  getWatchKind,
  isWrite,
  type Path,
  type Refusal,
  type SessionId,
  type WatchKind,
  type ZookeeperMessage,
  type ZookeeperRequest,
} from './messages.ts'
import { triggeredWatchKinds } from './serving.ts'
import { isAfter, noZxid, type Zxid } from './zab/history.ts'

/** Options of `zookeeperClient`. */
export interface ZookeeperClientOptions {
  /** The servers. The client may connect to any of them. */
  readonly servers: readonly NodeId[]
  /**
   * Session timeout in µs. Servers clamp it to between 2 and 20 ticks.
   * @defaultValue 10 s
   */
  readonly sessionTimeout?: Micros
}

type Settings = Required<ZookeeperClientOptions>

/**
 * A response of the client library. `changed` is a watch event, sent later to each caller that set
 * the watch. Its type is `sessionExpired` if the watch ended with its session.
 */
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
      /** After `connectionLoss`, a write may or may not take effect; otherwise it never does. */
      readonly why: Refusal | 'connectionLoss'
      readonly zxid: Zxid | null
    }
  | {
      readonly type: 'changed'
      readonly change: Change | { readonly type: 'sessionExpired'; readonly path: Path }
    }

/** A watch: the callers to notify, and the server's last zxid when the watch was first set. */
export interface Watch {
  readonly caller: Caller
  /** Further callers that set the same watch, in order. */
  readonly laterCallers?: readonly Caller[]
  readonly since: Zxid
}

/** Client-side state of a ZooKeeper session. */
export interface ZookeeperClient {
  status: 'connecting' | 'connected'
  connection: Connection | null
  /** Index of the current server in `servers`. */
  server: number
  session: SessionId | null
  /**
   * Whether a leader has refused a write because the session expired. That leader may fail before
   * the expiry is committed, so the client must not resume the session under the next one.
   */
  isExpiring?: true
  /** The session timeout in µs, as negotiated with the server. */
  timeout: Micros
  /** The latest zxid that the client has seen. */
  lastZxid: Zxid
  /** The last request id (xid) issued. */
  lastXid: number
  pending: {
    readonly xid: number
    readonly caller: Caller
    readonly request: ZookeeperRequest
    isSent: boolean
  }[]
  watches: Record<WatchKind, Record<Path, Watch>>
  /**
   * When the last connect or ping was sent. Once the server replies, the session is valid for
   * `timeout` from this time.
   */
  asked: Micros
}

/**
 * `silence` fires when the server has not responded for too long, `expiry` when the session ends.
 */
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
    // When the last connect or ping was sent.
    asked: 0,
  }),
  boot(state, ctx) {
    const { length } = ctx.options.servers
    // With one server, avoid the random draw so that the scenario can be model-checked.
    state.server = length === 1 ? 0 : ctx.random.int(0, length - 1)
    connect(state, ctx)
  },
  on: {
    create: enqueueRequest,
    delete: enqueueRequest,
    setData: enqueueRequest,
    check: enqueueRequest,
    multi: enqueueRequest,
    sync: enqueueRequest,
    getData: enqueueRequest,
    exists: enqueueRequest,
    getChildren: enqueueRequest,
    connected(state, { session, timeout }, ctx) {
      if (ctx.connection !== state.connection) return
      ctx.cancel('connect')
      state.status = 'connected'
      state.session = session
      state.timeout = timeout
      resetSessionTimers(state, ctx)
      for (const pending of state.pending) send(state, pending, ctx)
    },
    expired(state, _message, ctx) {
      if (ctx.connection === state.connection) endSession(state, ctx)
    },
    reply(state, { xid, zxid, outcome }, ctx) {
      if (ctx.connection !== state.connection || state.pending[0]?.xid !== xid) return
      const { caller, request } = state.pending.shift()!
      if (isAfter(zxid, state.lastZxid)) state.lastZxid = zxid
      if (!isWrite(request) && request.watch && ('value' in outcome || request.type === 'exists')) {
        const exists = 'value' in outcome && outcome.value !== null
        const watches = state.watches[getWatchKind(request, exists)]
        watches[request.path] = addWatcher(watches[request.path], caller, zxid)
      }
      if ('refused' in outcome && outcome.refused === 'sessionExpired') state.isExpiring = true
      ctx.replyTo(
        caller,
        'value' in outcome
          ? { type: 'done', request, value: outcome.value, zxid }
          : { type: 'refused', request, why: outcome.refused, zxid },
      )
    },
    event({ watches, connection }, { change }, ctx) {
      if (ctx.connection !== connection) return
      for (const kind of triggeredWatchKinds[change.type]) {
        const watch = watches[kind][change.path]
        if (watch === undefined) continue
        delete watches[kind][change.path]
        for (const caller of listWatchers(watch)) ctx.replyTo(caller, { type: 'changed', change })
      }
    },
    pong(state, _message, ctx) {
      if (ctx.connection === state.connection) resetSessionTimers(state, ctx)
    },
    disconnected(state, _message, ctx) {
      if (ctx.connection === state.connection) handleConnectionLoss(state, ctx)
    },
  },
  timeout: {
    connect,
    ping(state, ctx) {
      state.asked = ctx.steadyNow
      ctx.send(state.connection!, { type: 'ping' })
    },
    silence: handleConnectionLoss,
    expiry: endSession,
  },
  // These timers run on the monotonic clock.
  steady: ['connect', 'ping', 'silence', 'expiry'],
})

/** The ZooKeeper client library. It keeps a session alive, failing over between servers. */
export const zookeeperClient = withParsedOptions(client, (options: ZookeeperClientOptions) => {
  const checkOptions = is.options<ZookeeperClientOptions>(sessionShape, ['servers'])
  const { servers, sessionTimeout = seconds(10) } = checkOptions(options, 'zookeeperClient()')
  return { servers, sessionTimeout }
})

export const sessionShape = {
  servers: is.nameList(),
  sessionTimeout: is.time(),
}

/** Tries the next server. */
function connect(state: ZookeeperClient, ctx: Ctx): void {
  const { servers, sessionTimeout } = ctx.options
  if (state.connection !== null) ctx.close(state.connection)
  state.server = (state.server + 1) % servers.length
  state.connection = ctx.connect(servers[state.server]!)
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
  ctx.after(Math.ceil(state.timeout / servers.length), 'connect')
}

/** How long a client waits for a response before it tries another server. */
export function getReadTimeout(timeout: Micros): Micros {
  return Math.floor((2 * timeout) / 3)
}

/** Idle time after which a client sends a ping. */
export function getPingInterval(timeout: Micros): Micros {
  const half = Math.floor(getReadTimeout(timeout) / 2)
  return Math.min(half > seconds(1) ? Math.max(half - seconds(1), seconds(1)) : half, seconds(10))
}

/**
 * Restarts the timers after a server response. Session expiry counts from when the last connect or
 * ping was sent (`asked`).
 */
function resetSessionTimers({ asked, timeout }: ZookeeperClient, ctx: Ctx): void {
  ctx.after(getReadTimeout(timeout), 'silence')
  ctx.after(getPingInterval(timeout), 'ping')
  ctx.after(Math.max(asked + timeout - ctx.steadyNow, 0), 'expiry')
}

function enqueueRequest(state: ZookeeperClient, request: ZookeeperRequest, ctx: Ctx): void {
  // Such a path is invalid anyway, and both sides would look it up in their records.
  const operations = request.type === 'multi' ? request.operations : [request]
  if (operations.some((operation) => 'path' in operation && isInheritedName(operation.path))) {
    ctx.reply({ type: 'refused', request, why: 'badArguments', zxid: null })
    return
  }
  const pending = { xid: ++state.lastXid, caller: ctx.caller, request, isSent: false }
  state.pending.push(pending)
  if (state.status === 'connected') send(state, pending, ctx)
}

function send(
  { connection }: ZookeeperClient,
  pending: ZookeeperClient['pending'][number],
  ctx: Ctx,
): void {
  pending.isSent = true
  ctx.send(connection!, { type: 'request', xid: pending.xid, request: pending.request })
}

const listWatchers = ({ caller, laterCallers = [] }: Watch) => [caller, ...laterCallers]

/** An existing watch keeps its `since`, because earlier changes must still be reported. */
function addWatcher(watch: Watch | undefined, caller: Caller, since: Zxid): Watch {
  if (watch === undefined) return { caller, since }
  if (listWatchers(watch).some((other) => equal(other, caller))) return watch
  return { ...watch, laterCallers: [...(watch.laterCallers ?? []), caller] }
}

/** Fails the in-flight requests and reconnects. The session may continue on another server. */
function handleConnectionLoss(state: ZookeeperClient, ctx: Ctx): void {
  if (state.isExpiring) endSession(state, ctx)
  else reconnect(state, ctx)
}

function reconnect(state: ZookeeperClient, ctx: Ctx): void {
  if (state.connection !== null) ctx.close(state.connection)
  state.connection = null
  state.status = 'connecting'
  ctx.cancel('ping')
  ctx.cancel('silence')
  const sent = state.pending.filter(({ isSent }) => isSent)
  state.pending = state.pending.filter(({ isSent }) => !isSent)
  for (const { caller, request } of sent)
    ctx.replyTo(caller, { type: 'refused', request, why: 'connectionLoss', zxid: null })
  ctx.after([ms(1), ms(100)], 'connect')
}

/** Abandons a session that has expired or may have, and starts a new one. */
function endSession(state: ZookeeperClient, ctx: Ctx): void {
  ctx.note('a client loses its session')
  ctx.cancel('expiry')
  const { pending, watches } = state
  state.session = null
  delete state.isExpiring
  state.pending = []
  state.watches = { data: {}, exists: {}, children: {} }
  for (const { caller, request, isSent } of pending) {
    // A write that was sent may have taken effect before the session ended, or may still do so.
    const isIndeterminate = isSent && isWrite(request) && request.type !== 'sync'
    const why = isIndeterminate ? 'connectionLoss' : 'sessionExpired'
    ctx.replyTo(caller, { type: 'refused', request, why, zxid: null })
  }
  for (const [path, watch] of Object.values(watches).flatMap((byPath) => Object.entries(byPath)))
    for (const caller of listWatchers(watch))
      ctx.replyTo(caller, { type: 'changed', change: { type: 'sessionExpired', path } })
  reconnect(state, ctx)
}
