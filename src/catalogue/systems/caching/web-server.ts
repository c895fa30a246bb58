import { startRequestIdRange } from '../../../protocols/problems/request-ids.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import type { NodeFactory } from '../../../simulator/node/definition.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { CachingMessage } from './messages.ts'
import {
  resolveWebServerOptions,
  type WebServerOptions,
  type WebServerSettings,
} from './web-options.ts'

/** A read in progress. */
export interface CachedRead {
  readonly key: string
  /** The sender of the `load` request; absent for the server's own arrivals. */
  readonly caller?: Caller
  /** Start time on the monotonic clock, in µs. */
  readonly since: Micros
  /** The version of this server's last write that had completed when the read began. */
  readonly ownVersion: number
  /** `warm` copies the value from another cluster's cache, which is already filled. */
  step: 'get' | 'wait' | 'warm' | 'database'
  cache: NodeId
  /** The cache's lease token, which permits filling the key. */
  token: number | null
  /** Number of retries so far while another client held the lease. */
  waits: number
}

/** A write in progress. */
export interface CachedWrite {
  readonly key: string
  /** The sender of the `store` request; absent for the server's own arrivals. */
  readonly caller?: Caller
  /**
   * The name of the remote marker that sends the key's reads to the master until the write is
   * replicated.
   */
  readonly marker: string | null
  /** The remaining steps. */
  steps: ('mark' | 'write' | 'delete')[]
  version: number
}

/** State of a web server. Reads and writes are keyed by the id of their outstanding request. */
export interface WebServer {
  /** Number of times the server has started; keeps request ids unique across restarts. */
  boots: number
  lastId: number
  reads: Record<string, CachedRead>
  writes: Record<string, CachedWrite>
  /** The version of this server's last completed write to each key. */
  ownVersions: Record<string, number>
  /**
   * The last completed read, excluding those that returned a value marked as stale. `took` is its
   * latency in µs.
   */
  lastRead: { id: number; key: string; version: number; ownVersion: number; took: Micros } | null
}

const validateKey = is.string()

type Request = Pick<CachedRead, 'key' | 'caller'>
type Timeout = 'arrival' | 'read' | 'write'
type Ctx = Context<CachingMessage, WebServerSettings, Timeout>

/**
 * A client of a look-aside cache: it fills on a miss and deletes on a write. For each read it
 * records the metrics `latency` and `database reads` (100 if it went to a database, else 0).
 * Nested in your own node with `part()`, it serves that node's `load` and `store` requests.
 */
export const webServer: NodeFactory<WebServer, WebServerOptions> = withParsedOptions(
  defineNode<WebServer, CachingMessage, WebServerSettings, Timeout>('web-server', {
    initial: () => ({
      boots: 0,
      lastId: 0,
      reads: {},
      writes: {},
      ownVersions: {},
      lastRead: null,
    }),
    persistent: ['boots'],
    // Timers that follow the monotonic clock.
    steady: ['arrival', 'read', 'write'],
    boot(state, ctx) {
      // Increments `boots`, and moves `lastId` past all ids of earlier incarnations.
      startRequestIdRange(state)
      if (ctx.options.arrivals !== null) ctx.after(ctx.options.arrivals, 'arrival')
    },
    on: {
      load: (state, { key }, ctx) =>
        startRead(state, { key: validateKey(key, 'load.key'), caller: ctx.caller }, ctx),
      store: (state, { key }, ctx) =>
        startWrite(state, { key: validateKey(key, 'store.key'), caller: ctx.caller }, ctx),
      hit: createReadHandler((state, read, { version }, ctx) => {
        if (read.step === 'get') finishRead(state, read, version, ctx)
        else
          ctx.send(read.cache, {
            type: 'add',
            id: beginReadStep(state, read, 'warm', ctx),
            key: read.key,
            version,
            token: read.token!,
          })
      }),
      lease: createReadHandler((state, read, { token, isMarked }, ctx) => {
        const { warm } = ctx.options
        read.token = token
        if (warm === null || isMarked) readDatabase(state, read, isMarked, ctx)
        else
          ctx.send(warm(read.key), {
            type: 'peek',
            id: beginReadStep(state, read, 'warm', ctx),
            key: read.key,
          })
      }),
      wait: createReadHandler((state, read, { stale, isMarked }, ctx) => {
        if (stale !== null && ctx.options.acceptsStale) {
          ctx.note('a stale value is served')
          endRead(read, { type: 'loaded', key: read.key, version: stale, isStale: true }, ctx)
        } else if (read.waits++ < ctx.options.waits) {
          ctx.note('a reader waits for a fill')
          beginReadStep(state, read, 'wait', ctx)
        } else readDatabase(state, read, isMarked, ctx)
      }),
      miss: createReadHandler((state, read, _miss, ctx) => readDatabase(state, read, false, ctx)),
      notAdded: createReadHandler((state, read, _refusal, ctx) =>
        readDatabase(state, read, false, ctx),
      ),
      added: createReadHandler((state, read, { version }, ctx) =>
        finishRead(state, read, version, ctx),
      ),
      row: createReadHandler((state, read, { version }, ctx) => {
        const { cache, key, token } = read
        if (token !== null) ctx.send(cache, { type: 'set', key, version, token })
        finishRead(state, read, version, ctx)
      }),
      written: (state, { id, version }, ctx) => finishWriteStep(state, `${id}`, version, ctx),
      done: (state, { id }, ctx) => finishWriteStep(state, `${id}`, 0, ctx),
    },
    timeout: {
      arrival(state, ctx) {
        const { arrivals, drawKey, writes } = ctx.options
        const key = drawKey(ctx.random)
        ctx.after(arrivals!, 'arrival')
        if (ctx.random.chance(writes)) startWrite(state, { key }, ctx)
        else startRead(state, { key }, ctx)
      },
      read(state, ctx, id) {
        const read = state.reads[id]!
        delete state.reads[id]
        const gutterServer = ctx.options.gutter?.(read.key) ?? read.cache
        if (read.step === 'wait') sendGet(state, read, ctx)
        else if (read.step === 'database') {
          ctx.note('a read fails')
          endRead(read, { type: 'timedOut', key: read.key }, ctx)
        } else if (read.step === 'get' && gutterServer !== read.cache) {
          // The Gutter pool holds fallback cache servers.
          ctx.note('Gutter stands in')
          read.cache = gutterServer
          sendGet(state, read, ctx)
        } else readDatabase(state, read, false, ctx)
      },
      // A timed-out write may have taken effect, so its key is deleted anyway.
      write: (state, ctx, id) => finishWriteStep(state, id, 0, ctx),
    },
  }),
  resolveWebServerOptions,
)

function startWrite(state: WebServer, request: Request, ctx: Ctx): void {
  const { master, remoteMarkers, rules } = ctx.options
  const marker = master !== null && remoteMarkers ? `${ctx.self}#${++state.lastId}` : null
  const steps = rules.stepsOfWrite()
  startNextWriteStep(
    state,
    { ...request, marker, steps: marker === null ? [...steps] : ['mark', ...steps], version: 0 },
    ctx,
  )
}

function startRead(state: WebServer, request: Request, ctx: Ctx): void {
  const read: CachedRead = {
    ...request,
    since: ctx.steadyNow,
    ownVersion: getField(state.ownVersions, request.key) ?? 0,
    step: 'get',
    cache: ctx.options.caches(request.key),
    token: null,
    waits: 0,
  }
  sendGet(state, read, ctx)
}

/**
 * Handles only the first response to a read's current request, because a token must predate the row
 * that it stores.
 */
function createReadHandler<Response extends { readonly id: number }>(
  handle: (state: WebServer, read: CachedRead, response: Response, ctx: Ctx) => void,
) {
  return (state: WebServer, response: Response, ctx: Ctx) => {
    const read = state.reads[response.id]
    if (read === undefined) return
    delete state.reads[response.id]
    ctx.cancel('read', `${response.id}`)
    handle(state, read, response, ctx)
  }
}

/** Starts a step's timeout and returns the id for its request. */
function beginReadStep(
  state: WebServer,
  read: CachedRead,
  step: CachedRead['step'],
  ctx: Ctx,
): number {
  const { waitFor, databaseTimeout, cacheTimeout } = ctx.options
  const id = ++state.lastId
  read.step = step
  state.reads[id] = read
  ctx.after(
    step === 'wait' ? waitFor : step === 'database' ? databaseTimeout : cacheTimeout,
    'read',
    `${id}`,
  )
  return id
}

function sendGet(state: WebServer, read: CachedRead, ctx: Ctx): void {
  ctx.send(read.cache, { type: 'get', id: beginReadStep(state, read, 'get', ctx), key: read.key })
}

function readDatabase(state: WebServer, read: CachedRead, isMarked: boolean, ctx: Ctx): void {
  const { master, database } = ctx.options
  if (isMarked) ctx.note('a marker sends a read to the master')
  ctx.send(isMarked ? (master ?? database) : database, {
    type: 'read',
    id: beginReadStep(state, read, 'database', ctx),
    key: read.key,
  })
}

function finishRead(state: WebServer, read: CachedRead, version: number, ctx: Ctx): void {
  const { key, ownVersion, since } = read
  state.lastRead = { id: ++state.lastId, key, version, ownVersion, took: ctx.steadyNow - since }
  endRead(read, { type: 'loaded', key, version, isStale: false }, ctx)
}

/** Records the read's metrics, and replies to its caller if it has one. */
function endRead({ since, step, caller }: CachedRead, reply: CachingMessage, ctx: Ctx): void {
  if (caller !== undefined) ctx.replyTo(caller, reply)
  ctx.measure('latency', ctx.steadyNow - since, 'µs')
  ctx.measure('database reads', step === 'database' ? 100 : 0, '%')
}

function startNextWriteStep(state: WebServer, write: CachedWrite, ctx: Ctx): void {
  const { caches, master, database, cacheTimeout, databaseTimeout } = ctx.options
  const { key, marker, version, caller } = write
  const type = write.steps.shift()
  if (type === undefined) {
    setField(state.ownVersions, key, Math.max(getField(state.ownVersions, key) ?? 0, version))
    if (caller !== undefined)
      ctx.replyTo(
        caller,
        version > 0 ? { type: 'stored', key, version } : { type: 'timedOut', key },
      )
    return
  }
  const id = ++state.lastId
  state.writes[id] = write
  if (type === 'write') ctx.send(master ?? database, { type, id, key, marker })
  else
    ctx.send(caches(key), type === 'mark' ? { type, id, key, marker: marker! } : { type, id, key })
  ctx.after(type === 'write' ? databaseTimeout : cacheTimeout, 'write', `${id}`)
}

function finishWriteStep(state: WebServer, id: string, version: number, ctx: Ctx): void {
  const write = state.writes[id]
  if (write === undefined) return
  delete state.writes[id]
  ctx.cancel('write', id)
  write.version ||= version
  startNextWriteStep(state, write, ctx)
}
