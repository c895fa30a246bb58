import type { Micros } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { beginLife } from '../../problems/request-ids.ts'
import type { CachingMessage } from './messages.ts'
import { resolveWebServerOptions, type WebServerOptions, type WebServerSettings } from './web-options.ts'

/** A read under way. */
export interface CachedRead {
  readonly key: string
  readonly since: Micros
  /** The version of this server's last write that was over as the read began. */
  readonly ownVersion: number
  step: 'get' | 'wait' | 'warm' | 'database'
  cache: NodeId
  token: number | null
  waits: number
}

/** A write under way. */
export interface CachedWrite {
  readonly key: string
  readonly marker: string | null
  /** What is still to be done. */
  steps: ('mark' | 'write' | 'delete')[]
  version: number
}

/** A web server. Reads and writes are kept by the id of the question whose answer they wait for. */
export interface WebServer {
  boots: number
  lastId: number
  reads: Record<string, CachedRead>
  writes: Record<string, CachedWrite>
  ownVersions: Record<string, number>
  /** The last read that has returned, unless with a value that was marked as stale. */
  lastRead: { id: number; key: string; version: number; ownVersion: number; took: Micros } | null
}

type Timeout = 'arrival' | 'read' | 'write'
type Ctx = Context<CachingMessage, WebServerSettings, Timeout>

/**
 * A client of a look-aside cache: it fills what it misses, and deletes what it writes. Of each read it measures `latency`, and
 * under `database reads` 100 or 0, by whether it took a database.
 */
export const webServer: NodeFactory<WebServer, WebServerOptions> = configured(
  defineNode<WebServer, CachingMessage, WebServerSettings, Timeout>('web-server', {
    initial: () => ({ boots: 0, lastId: 0, reads: {}, writes: {}, ownVersions: {}, lastRead: null }),
    persistent: ['boots'],
    steady: ['read', 'write'],
    boot(state, ctx) {
      beginLife(state)
      ctx.after(ctx.options.arrivals, 'arrival')
    },
    on: {
      hit: ofRead((state, read, { version }, ctx) => {
        if (read.step === 'get') finish(state, read, version, ctx)
        else
          ctx.send(read.cache, { type: 'add', id: enter(state, read, 'warm', ctx), key: read.key, version })
      }),
      lease: ofRead((state, read, { token, isMarked }, ctx) => {
        const { warm } = ctx.options
        read.token = token
        if (warm === null || isMarked) readDatabase(state, read, isMarked, ctx)
        else ctx.send(warm(read.key), { type: 'peek', id: enter(state, read, 'warm', ctx), key: read.key })
      }),
      wait: ofRead((state, read, { stale, isMarked }, ctx) => {
        if (stale !== null && ctx.options.acceptsStale) {
          ctx.note('a stale value is served')
          measure(read, ctx)
        } else if (read.waits++ < ctx.options.waits) {
          ctx.note('a reader waits for a fill')
          enter(state, read, 'wait', ctx)
        } else readDatabase(state, read, isMarked, ctx)
      }),
      miss: ofRead((state, read, _miss, ctx) => readDatabase(state, read, false, ctx)),
      notAdded: ofRead((state, read, _refusal, ctx) => readDatabase(state, read, false, ctx)),
      added: ofRead((state, read, { version }, ctx) => finish(state, read, version, ctx)),
      row: ofRead((state, read, { version }, ctx) => {
        const { cache, key, token } = read
        if (token !== null) ctx.send(cache, { type: 'set', key, version, token })
        finish(state, read, version, ctx)
      }),
      written: (state, { id, version }, ctx) => endStep(state, `${id}`, version, ctx),
      done: (state, { id }, ctx) => endStep(state, `${id}`, 0, ctx),
    },
    timeout: {
      arrival,
      read: readTimedOut,
      // A write without an answer may have happened, so its key is deleted all the same.
      write: (state, ctx, id) => endStep(state, id, 0, ctx),
    },
  }),
  resolveWebServerOptions,
)

function arrival(state: WebServer, ctx: Ctx): void {
  const { arrivals, drawKey, writes, caches, master, remoteMarkers, rules } = ctx.options
  const key = drawKey(ctx.random)
  ctx.after(arrivals, 'arrival')
  if (ctx.random.chance(writes)) {
    const marker = master !== null && remoteMarkers ? `${ctx.self}#${++state.lastId}` : null
    const steps = rules.stepsOfWrite()
    nextStep(
      state,
      { key, marker, steps: marker === null ? [...steps] : ['mark', ...steps], version: 0 },
      ctx,
    )
  } else {
    const ownVersion = state.ownVersions[key] ?? 0
    get(
      state,
      { key, since: ctx.steadyNow, ownVersion, step: 'get', cache: caches(key), token: null, waits: 0 },
      ctx,
    )
  }
}

/** Handles the first answer to a read's current question, and no other: a token must be older than the row that it stores. */
function ofRead<Answer extends { readonly id: number }>(
  handle: (state: WebServer, read: CachedRead, answer: Answer, ctx: Ctx) => void,
) {
  return (state: WebServer, answer: Answer, ctx: Ctx) => {
    const read = state.reads[answer.id]
    if (read === undefined) return
    delete state.reads[answer.id]
    ctx.cancel('read', `${answer.id}`)
    handle(state, read, answer, ctx)
  }
}

/** Begins a step of a read; the id for its question. */
function enter(state: WebServer, read: CachedRead, step: CachedRead['step'], ctx: Ctx): number {
  const { waitFor, databaseTimeout, cacheTimeout } = ctx.options
  const id = ++state.lastId
  read.step = step
  state.reads[id] = read
  ctx.after(step === 'wait' ? waitFor : step === 'database' ? databaseTimeout : cacheTimeout, 'read', `${id}`)
  return id
}

function get(state: WebServer, read: CachedRead, ctx: Ctx): void {
  ctx.send(read.cache, { type: 'get', id: enter(state, read, 'get', ctx), key: read.key })
}

function readDatabase(state: WebServer, read: CachedRead, isMarked: boolean, ctx: Ctx): void {
  const { master, database } = ctx.options
  if (isMarked) ctx.note('a marker sends a read to the master')
  ctx.send(isMarked ? (master ?? database) : database, {
    type: 'read',
    id: enter(state, read, 'database', ctx),
    key: read.key,
  })
}

function readTimedOut(state: WebServer, ctx: Ctx, id: string): void {
  const read = state.reads[id]!
  delete state.reads[id]
  const standIn = ctx.options.gutter?.(read.key) ?? read.cache
  if (read.step === 'wait') get(state, read, ctx)
  else if (read.step === 'database') {
    ctx.note('a read fails')
    measure(read, ctx)
  } else if (read.step === 'get' && standIn !== read.cache) {
    ctx.note('Gutter stands in')
    read.cache = standIn
    get(state, read, ctx)
  } else readDatabase(state, read, false, ctx)
}

function finish(state: WebServer, read: CachedRead, version: number, ctx: Ctx): void {
  const { key, ownVersion, since } = read
  state.lastRead = { id: ++state.lastId, key, version, ownVersion, took: ctx.steadyNow - since }
  measure(read, ctx)
}

function measure({ since, step }: CachedRead, ctx: Ctx): void {
  ctx.measure('latency', ctx.steadyNow - since, 'µs')
  ctx.measure('database reads', step === 'database' ? 100 : 0, '%')
}

function nextStep(state: WebServer, write: CachedWrite, ctx: Ctx): void {
  const { caches, master, database, cacheTimeout, databaseTimeout } = ctx.options
  const { key, marker, version } = write
  const type = write.steps.shift()
  if (type === undefined) {
    state.ownVersions[key] = Math.max(state.ownVersions[key] ?? 0, version)
    return
  }
  const id = ++state.lastId
  state.writes[id] = write
  if (type === 'write') ctx.send(master ?? database, { type, id, key, marker })
  else ctx.send(caches(key), type === 'mark' ? { type, id, key, marker: marker! } : { type, id, key })
  ctx.after(type === 'write' ? databaseTimeout : cacheTimeout, 'write', `${id}`)
}

function endStep(state: WebServer, id: string, version: number, ctx: Ctx): void {
  const write = state.writes[id]
  if (write === undefined) return
  delete state.writes[id]
  ctx.cancel('write', id)
  write.version ||= version
  nextStep(state, write, ctx)
}
