// The properties of the look-aside cache (memcache).

import { createRecoveryProperty } from '../../../protocols/problems/recovery-property.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { createHealthCheck } from '../../../simulator/properties/healthy-nodes.ts'
import {
  type ClockInspector,
  type ConfiguredNodeView,
  createKindProperty,
  createMemoryProperty,
  filterByKind,
  type Property,
} from '../../../simulator/properties/property.ts'
import { type Database, type DatabaseOptions, database } from './database.ts'
import { type Memcached, memcached } from './memcached.ts'
import { type WebServer, webServer } from './web-server.ts'

/** The order of writes to each key, from the longest database log seen so far. */
interface WriteOrder {
  /** The key of each write. */
  keys: string[]
  latest: Record<string, number>
  /** The version that replaced `key@version`. */
  next: Record<string, number>
}

const createWriteOrder = (): WriteOrder => ({ keys: [], latest: {}, next: {} })

function recordNewWrites(writes: WriteOrder, { log }: Database): null {
  while (writes.keys.length < log.length) {
    const { key } = log[writes.keys.length]!
    const version = writes.keys.push(key)
    writes.next[`${key}@${getField(writes.latest, key) ?? 0}`] = version
    setField(writes.latest, key, version)
  }
  return null
}

/**
 * No cache stores or keeps a value after the invalidation of a later write has reached it through
 * the log.
 */
export const noStaleSet = createMemoryProperty('no stale set', [database.kind, memcached.kind], {
  memory: () => ({ writes: createWriteOrder(), checkedPositions: {} as Record<string, number> }),
  observer:
    () =>
    ({ writes, checkedPositions }, rawState, { id }) => {
      const state = rawState as Database | Memcached
      if ('log' in state) return recordNewWrites(writes, state)
      const { lastKey, items, position } = state
      const invalidatedKeys = writes.keys.slice(checkedPositions[id] ?? 0, position)
      checkedPositions[id] = position
      let result: true | null = null
      for (const key of position === 0 ? [] : [lastKey, ...invalidatedKeys]) {
        const item = getField(items.byKey, key)
        if (item === undefined || item.isDeleted) continue
        const next = writes.next[`${key}@${item.version}`]
        if (next !== undefined && next <= position)
          return `${id} has version ${item.version} of ${key}, after the invalidation for version ${next}`
        result = true
      }
      return result
    },
})

/**
 * Until a key is filled or deleted, a cache issues at most one lease token for it per lease
 * duration (`leaseFor`). The property keeps its own record of the tokens and their times.
 */
export const oneFillAtATime = createKindProperty('one fill at a time', memcached, {
  memory: (): Record<NodeId, Record<string, { token: number; at: Micros }>> => ({}),
  observer:
    () =>
    (tokens, { leases, items, heldOffUntil, lastKey, leaseFor }, node) => {
      if (!node.up) {
        delete tokens[node.id]
        return null
      }
      const issued = (tokens[node.id] ??= {})
      for (const [key, { at }] of Object.entries(issued)) {
        const isFilled = getField(items.byKey, key)?.isDeleted === false
        const isDeleted = (getField(heldOffUntil, key) ?? -1) >= at
        if (!Object.hasOwn(leases, key) && (isFilled || isDeleted)) delete issued[key]
      }
      const lease = getField(leases, lastKey)
      const previous = getField(issued, lastKey)
      if (lease === undefined || lease.token === previous?.token) return null
      const at = (node as ClockInspector).inspectClock?.()?.steadyNow ?? lease.at
      setField(issued, lastKey, { token: lease.token, at })
      return (
        previous === undefined ||
        at - previous.at >= leaseFor ||
        `${node.id} gave out 2 tokens for ${lastKey} in ${formatTime(at - previous.at)}`
      )
    },
})

/**
 * A web server never reads a version older than its own last write. Guaranteed only while its
 * caches respond.
 */
export const writersReadTheirWrites = createKindProperty('writers read their writes', webServer, {
  observer:
    () =>
    (_memory, { lastRead }, { id }) => {
      if (lastRead === null || lastRead.ownVersion === 0) return null
      const { key, version, ownVersion } = lastRead
      return (
        version >= ownVersion ||
        `${id} wrote version ${ownVersion} of ${key}, and then read version ${version}`
      )
    },
})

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
      let healedAt = Infinity
      let checkedCount = 0
      const checkRead = (
        reader: string,
        { key, version, took }: NonNullable<WebServer['lastRead']>,
        now: Micros,
      ) => {
        const startedAt = now - took
        if (startedAt - healedAt <= within || !Object.hasOwn(writes.latest, key)) return null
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
        // The number of checks that could have failed.
        exercised: () => checkedCount,
      }
    },
  }
}

/** A read returns version 0 or a version that was written to its own key. */
export const readsReturnWrittenVersions: Property = {
  ...createMemoryProperty('reads return written versions', [database.kind, webServer.kind], {
    memory: () => ({}),
    observer(nodes) {
      const databases = filterByKind(nodes, database)
      return (_memory, state, { id }) => {
        if ('log' in (state as Database | WebServer)) return null
        const { lastRead } = state as WebServer
        if (lastRead === null || lastRead.version === 0) return null
        const { key, version } = lastRead
        return (
          databases.some(({ state: { log } }) => log[version - 1]?.key === key) ||
          `${id} read version ${version} of ${key}, which is not a write to that key`
        )
      }
    },
  }),
  optionalKinds: [webServer.kind],
}

/** Every write made before faults end is confirmed by each database's caches and replicas. */
export const invalidationsArrive = createRecoveryProperty(
  'invalidations arrive',
  (nodes) => {
    const isHealthy = createHealthCheck(nodes)
    const databases = filterByKind(nodes, database).filter(({ id }) =>
      isHealthy(id),
    ) as ConfiguredNodeView<Database, Required<DatabaseOptions>>[]
    const written = Math.max(...databases.map(({ state }) => state.log.length))
    return () => {
      for (const { id, state, options } of databases)
        for (const follower of [...options.caches, ...options.replicas].filter(isHealthy)) {
          const confirmed = state.confirmed[follower] ?? 0
          if (confirmed < written)
            return `${follower} has confirmed ${confirmed} of ${written} writes to ${id}`
        }
      return true
    }
  },
  [database],
)
