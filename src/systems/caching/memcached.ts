import { type Micros, seconds } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Context } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import { type CachingBug, withRules } from './bugs.ts'
import { type Item, type Items, put, remove } from './items.ts'
import type { CachingMessage } from './messages.ts'

/** How a cache server is set up; times are µs. */
export interface MemcachedOptions {
  /** How many items it holds; any number unless told. */
  readonly capacity?: number
  /** How long an item lives; for ever unless told. A Gutter server needs a short one, as nobody invalidates it. */
  readonly ttl?: Micros
  /** How long a lease keeps others from filling its key; 10 s unless told. */
  readonly leaseFor?: Micros
  /** How long a deleted value is kept for those who accept stale ones; 1 s unless told. */
  readonly staleFor?: Micros
  /** For how long after a delete it refuses values from a warm cluster; 2 s unless told. */
  readonly holdOff?: Micros
  /** How long a remote marker stays if its write never comes through the log; 10 s unless told. */
  readonly markerFor?: Micros
  /** A planted bug of caches, by its name in `cachingBugs`. */
  readonly bug?: CachingBug
}

/** A cache server; a crash takes everything. */
export interface Memcached {
  readonly leaseFor: Micros
  items: Items
  /** Of keys that are being filled: the valid token, given `at`, and how many were `granted` `since` the first. */
  leases: Record<string, { token: number; at: Micros; since: Micros; granted: number }>
  heldOffUntil: Record<string, Micros>
  /** One for each write under way, so that an earlier write's invalidation leaves that of a later one. */
  markers: Record<string, { name: string; until: Micros }[]>
  /** Up to where in the database's log it has deleted. */
  position: number
  /** The key that was last leased or stored, for properties. */
  lastKey: string
  hits: number
  misses: number
}

const checked = is.settings({
  capacity: is.integer(Number.MAX_SAFE_INTEGER),
  ttl: is.nullable(is.time()),
  leaseFor: is.time(seconds(10)),
  staleFor: is.time(seconds(1), 0),
  holdOff: is.time(seconds(2), 0),
  markerFor: is.time(seconds(10)),
  bug: is.nullable(is.oneOf(['stores-without-a-token', 'leases-to-every-miss', 'adds-without-hold-off'])),
})

const resolveMemcachedOptions = (options: MemcachedOptions) => withRules(checked(options, 'memcached'))
type Settings = ReturnType<typeof resolveMemcachedOptions>
type Ctx = Context<CachingMessage, Settings, never>

/** A cache server with leases, which evicts what was least recently used. */
export const memcached: NodeFactory<Memcached, MemcachedOptions> = configured(
  defineNode<Memcached, CachingMessage, Settings>('memcached', {
    initial: ({ leaseFor }) => ({
      leaseFor,
      items: { byKey: {}, count: 0, oldest: null, newest: null },
      leases: {},
      heldOffUntil: {},
      markers: {},
      position: 0,
      lastKey: '',
      hits: 0,
      misses: 0,
    }),
    on: {
      get: (state, { id, key }, ctx) =>
        ctx.reply(hit(state, id, key, ctx) ?? leaseOrWait(state, id, key, ctx)),
      peek: (state, { id, key }, ctx) => ctx.reply(hit(state, id, key, ctx) ?? { type: 'miss', id }),
      set(state, { key, version, token }, ctx) {
        if (ctx.options.rules.acceptsSet(state.leases[key]?.token === token)) store(state, key, version, ctx)
        else ctx.note('a set is refused')
      },
      add(state, { id, key, version }, ctx) {
        const isHeldOff = ctx.steadyNow < (state.heldOffUntil[key] ?? ctx.steadyNow)
        const isAdded =
          itemOf(state, key, ctx)?.isDeleted !== false && ctx.options.rules.acceptsAdd(isHeldOff)
        if (isAdded) store(state, key, version, ctx)
        ctx.note(isAdded ? 'a warm value is added' : 'an add is refused')
        ctx.reply(isAdded ? { type: 'added', id, version } : { type: 'notAdded', id })
      },
      delete(state, { id, key }, ctx) {
        invalidate(state, key, ctx)
        ctx.reply({ type: 'done', id })
      },
      mark(state, { id, key, marker }, ctx) {
        state.markers[key] = [
          ...markersOf(state, key, ctx),
          { name: marker, until: ctx.steadyNow + ctx.options.markerFor },
        ]
        ctx.reply({ type: 'done', id })
      },
      log(state, { after, writes }, ctx) {
        // What lies before `after` was deleted in an earlier life, of which neither item nor lease is left.
        for (const { key, marker } of writes.slice(Math.max(0, state.position - after))) {
          invalidate(state, key, ctx)
          if (key in state.markers)
            state.markers[key] = markersOf(state, key, ctx).filter(({ name }) => name !== marker)
        }
        state.position = Math.max(state.position, after + writes.length)
        ctx.reply({ type: 'caughtUp', position: state.position })
      },
    },
  }),
  resolveMemcachedOptions,
)

function itemOf({ items }: Memcached, key: string, ctx: Ctx): Item | undefined {
  const expiresAt = items.byKey[key]?.expiresAt ?? null
  if (expiresAt !== null && expiresAt <= ctx.steadyNow) remove(items, key)
  return items.byKey[key]
}

function markersOf({ markers }: Memcached, key: string, ctx: Ctx) {
  return markers[key]?.filter(({ until }) => until > ctx.steadyNow) ?? []
}

function hit(state: Memcached, id: number, key: string, ctx: Ctx): CachingMessage | null {
  const item = itemOf(state, key, ctx)
  if (item === undefined || item.isDeleted) {
    state.misses++
    return null
  }
  state.hits++
  put(state.items, key, item, ctx.options.capacity)
  return { type: 'hit', id, version: item.version }
}

function leaseOrWait(state: Memcached, id: number, key: string, ctx: Ctx): CachingMessage {
  const at = ctx.steadyNow
  const lease = state.leases[key]
  const isMarked = markersOf(state, key, ctx).length > 0
  if (!ctx.options.rules.grantsLease(lease !== undefined && at - lease.at < state.leaseFor))
    return { type: 'wait', id, stale: state.items.byKey[key]?.version ?? null, isMarked }
  // Drawn, as a counter would begin anew after a crash and make old tokens valid.
  const token = ctx.random.int(1, Number.MAX_SAFE_INTEGER)
  state.leases[key] = { token, at, since: lease?.since ?? at, granted: (lease?.granted ?? 0) + 1 }
  state.lastKey = key
  return { type: 'lease', id, token, isMarked }
}

function store(state: Memcached, key: string, version: number, ctx: Ctx): void {
  const { ttl, capacity } = ctx.options
  put(
    state.items,
    key,
    { version, expiresAt: ttl === null ? null : ctx.steadyNow + ttl, isDeleted: false },
    capacity,
  )
  delete state.leases[key]
  state.lastKey = key
}

function invalidate(state: Memcached, key: string, ctx: Ctx): void {
  delete state.leases[key]
  state.heldOffUntil[key] = ctx.steadyNow + ctx.options.holdOff
  const item = itemOf(state, key, ctx)
  if (item === undefined || item.isDeleted) return
  item.isDeleted = true
  item.expiresAt = ctx.steadyNow + ctx.options.staleFor
}
