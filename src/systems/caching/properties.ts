import { createMemoryProperty, type Property } from '../../checkers/property.ts'
import { formatTime, type Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { type Database, database } from './database.ts'
import { type Memcached, memcached } from './memcached.ts'
import { type WebServer, webServer } from './web-server.ts'

/** The order of writes to each key, from the longest database log seen so far. */
interface WriteOrder {
  length: number
  latest: Record<string, number>
  /** The version that replaced `key@version`. */
  next: Record<string, number>
}

const createWriteOrder = (): WriteOrder => ({ length: 0, latest: {}, next: {} })

function recordNewWrites(writes: WriteOrder, { log }: Database): null {
  while (writes.length < log.length) {
    const { key } = log[writes.length++]!
    writes.next[`${key}@${writes.latest[key] ?? 0}`] = writes.length
    writes.latest[key] = writes.length
  }
  return null
}

/**
 * No cache stores a value after the invalidation of a later write has reached it through the log.
 */
export const noStaleSet: Property = createMemoryProperty(
  'no stale set',
  [database.kind, memcached.kind],
  {
    memory: createWriteOrder,
    observer:
      () =>
      (writes, rawState, { id }) => {
        const state = rawState as Database | Memcached
        if ('log' in state) return recordNewWrites(writes, state)
        // `lastKey` is the key most recently stored, and `position` how much of the log the cache
        // has applied.
        const { lastKey, items, position } = state
        const item = items.byKey[lastKey]
        if (item === undefined || item.isDeleted || position === 0) return null
        const next = writes.next[`${lastKey}@${item.version}`]
        return (
          next === undefined ||
          next > position ||
          `${id} has version ${item.version} of ${lastKey}, after the invalidation for version ${next}`
        )
      },
  },
)

/**
 * Until a key is filled or deleted, a cache issues at most one lease token for it per lease
 * duration (`leaseFor`).
 */
export const oneFillAtATime: Property = createMemoryProperty(
  'one fill at a time',
  [memcached.kind],
  {
    memory: () => ({}),
    observer:
      () =>
      (_memory, state, { id }) => {
        const { leases, lastKey, leaseFor } = state as Memcached
        if (leases[lastKey] === undefined) return null
        const { granted, since, at } = leases[lastKey]
        return (
          (granted - 1) * leaseFor <= at - since ||
          `${id} gave out ${granted} tokens for ${lastKey} in ${formatTime(at - since)}`
        )
      },
  },
)

/**
 * A web server never reads a version older than its own last write. Guaranteed only while its
 * caches respond.
 */
export const writersReadTheirWrites: Property = createMemoryProperty(
  'writers read their writes',
  [webServer.kind],
  {
    memory: () => ({}),
    observer:
      () =>
      (_memory, state, { id }) => {
        const { lastRead } = state as WebServer
        if (lastRead === null || lastRead.ownVersion === 0) return null
        const { key, version, ownVersion } = lastRead
        return (
          version >= ownVersion ||
          `${id} wrote version ${ownVersion} of ${key}, and then read version ${version}`
        )
      },
  },
)

/**
 * A read that starts more than `within` µs after both a write and the end of all faults (`healAt`)
 * returns that version or a newer one.
 */
export function readersSeeTheLastWrite(within: Micros): Property {
  is.time()(within, 'within of readersSeeTheLastWrite(within)')
  return {
    name: 'readers see the last write',
    type: 'always',
    kinds: [database.kind, webServer.kind],
    monitor() {
      const writes = createWriteOrder()
      const writtenAt: Micros[] = []
      const lastCheckedRead: number[] = []
      let healedAt = Number.POSITIVE_INFINITY
      let checkedCount = 0
      const checkRead = (
        reader: string,
        { key, version, took }: NonNullable<WebServer['lastRead']>,
        now: Micros,
      ) => {
        const startedAt = now - took
        if (startedAt - healedAt <= within || !(key in writes.latest)) return null
        checkedCount++
        const next = writes.next[`${key}@${version}`]
        const age = next === undefined ? 0 : startedAt - writtenAt[next - 1]!
        return age <= within
          ? null
          : `${reader} read version ${version} of ${key}, ${formatTime(age)} after version ${next} was written`
      }
      return {
        changed({ id, index, state: rawState }, now) {
          const state = rawState as Database | WebServer
          if ('log' in state) {
            while (writtenAt.length < state.log.length) writtenAt.push(now)
            return recordNewWrites(writes, state)
          }
          if (state.lastRead === null || state.lastRead.id === lastCheckedRead[index]) return null
          lastCheckedRead[index] = state.lastRead.id
          return checkRead(id, state.lastRead, now)
        },
        healed(now) {
          healedAt = now
          return null
        },
        exercised: () => checkedCount,
      }
    },
  }
}
