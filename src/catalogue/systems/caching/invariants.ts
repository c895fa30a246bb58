// Invariants that relate the messages of databases, caches and web servers to their states. They
// fail at the step that breaks a rule, which a reader may notice much later or never.

import { indexById } from '../../../protocols/problems/node-lists.ts'
import type { NodeId, NodeKind } from '../../../simulator/node/context.ts'
import {
  type ConfiguredNodeView,
  filterByKind,
  type Property,
  type WatchedNodes,
} from '../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../simulator/properties/send-property.ts'
import { type Database, type DatabaseOptions, database } from './database.ts'
import type { CachingMessage } from './messages.ts'
import type { WebServerSettings } from './web-options.ts'
import { type WebServer, webServer } from './web-server.ts'

function indexByKind<State, Options>(nodes: WatchedNodes, kind: NodeKind<State>) {
  const views = filterByKind(nodes, kind) as ConfiguredNodeView<State, Options>[]
  return indexById(views)
}

const indexDatabases = (nodes: WatchedNodes) =>
  indexByKind<Database, Required<DatabaseOptions>>(nodes, database)
const indexWebServers = (nodes: WatchedNodes) =>
  indexByKind<WebServer, WebServerSettings>(nodes, webServer)

/**
 * Every database's log is a growing prefix of one sequence, and its `versions` agree with the log.
 * It acknowledges only what it has logged, and counts only confirmations that were sent. It
 * keeps shipping until all followers have confirmed the log, also after a restart.
 */
export const databasesKeepTheirLog = createSendProperty<CachingMessage>(
  'databases keep their log',
  [database],
  (nodes) => {
    const databases = indexDatabases(nodes)
    const writtenKeys: string[] = []
    const checkedLengths = new Map<NodeId, number>()
    /** The highest log position that each cache or replica has confirmed. */
    const confirmations = new Map<NodeId, number>()
    const running = new Set<NodeId>()
    return {
      onMessage({ from, message }) {
        if (message.type !== 'caughtUp' && message.type !== 'written') return null
        const position = message.type === 'written' ? message.version : message.position
        confirmations.set(from, Math.max(confirmations.get(from) ?? 0, position))
        const log = databases.get(from)?.state.log
        if (log === undefined) return null
        return position <= log.length || `${from} acknowledged write ${position}, which it lacks`
      },
      onChange({ id, up }) {
        const { state, options } = databases.get(id)!
        const { log, versions, confirmed, isShipping } = state
        const checkedLength = checkedLengths.get(id) ?? 0
        if (log.length < checkedLength) return `${id} has lost write ${checkedLength}`
        if (!up) {
          running.delete(id)
          return true
        }
        // A restart rebuilds `versions`, so the whole log is checked again.
        for (let index = running.has(id) ? checkedLength : 0; index < log.length; index++) {
          const { key } = log[index]!
          if ((writtenKeys[index] ??= key) !== key)
            return `write ${index + 1} is to ${key} at ${id}, and to ${writtenKeys[index]} elsewhere`
          if (!(versions[key]! > index) || log[versions[key]! - 1]?.key !== key)
            return `${id} serves version ${versions[key]} of ${key} after write ${index + 1}`
        }
        running.add(id)
        checkedLengths.set(id, log.length)
        for (const follower in confirmed)
          if (confirmed[follower]! > (confirmations.get(follower) ?? 0))
            return `${id} believes that ${follower} has confirmed write ${confirmed[follower]}`
        if (isShipping) return true
        const lagging = [...options.replicas, ...options.caches].find(
          (follower) => (confirmed[follower] ?? 0) < log.length,
        )
        return lagging === undefined || `${id} has stopped shipping its log, which ${lagging} lacks`
      },
    }
  },
)

/**
 * A set carries a version that is no older than the database's when the lease was granted, so a
 * write that it misses will revoke the lease. If the key had a remote marker, the master counts.
 */
export const fillsAreFresh = createSendProperty<CachingMessage>(
  'fills are as new as their lease',
  [database, webServer],
  (nodes) => {
    const databases = indexDatabases(nodes)
    const webServers = indexWebServers(nodes)
    /** By token: the database that the fill must read, and the length of its log at the grant. */
    const leases = new Map<number, { source: NodeId; length: number }>()
    const durableLengths = new Map<NodeId, number>()
    return {
      onChange({ id, state }) {
        durableLengths.set(id, (state as Database).log.length)
        return null
      },
      onMessage({ from, to, message }) {
        if (message.type === 'lease' && webServers.has(to)) {
          const { master, database: local } = webServers.get(to)!.options
          const source = message.isMarked ? (master ?? local) : local
          leases.set(message.token, { source, length: durableLengths.get(source) ?? 0 })
        }
        if (message.type !== 'set' || !leases.has(message.token)) return null
        const { key, version, token } = message
        const { source, length } = leases.get(token)!
        leases.delete(token)
        const log = databases.get(source)?.state.log ?? []
        for (let index = version; index < length; index++)
          if (log[index]?.key === key)
            return `${from} fills ${key} with version ${version}, but ${source} had version ${index + 1} when the lease was granted`
        return true
      },
    }
  },
)

/** What a web server has sent. */
interface SentRequests {
  lastId: number
  incarnation: number
  /** The remote markers that it has set for writes that it has not sent yet. */
  readonly markers: Set<string>
  /** Per key, the database writes of this incarnation that no delete has followed. */
  readonly undeleted: Map<string, number>
}

/**
 * A web server never reuses a request id. It sets a write's remote marker before the write, and
 * deletes the key afterwards, even if the write timed out.
 */
export const webServersKeepTheOrder: Property = {
  ...createSendProperty<CachingMessage>(
    'web servers mark, write and delete in order',
    [webServer],
    (nodes) => {
      const webServers = indexWebServers(nodes)
      const sentByServer = new Map<NodeId, SentRequests>()
      for (const id of webServers.keys())
        sentByServer.set(id, {
          lastId: 0,
          incarnation: 0,
          markers: new Set(),
          undeleted: new Map(),
        })
      return {
        onSend({ from, message, incarnation }) {
          if (!('id' in message)) return null
          const sent = sentByServer.get(from)!
          if (message.id <= sent.lastId) return `${from} reuses the request id ${message.id}`
          sent.lastId = message.id
          const { markers, undeleted } = sent
          if (incarnation !== sent.incarnation) undeleted.clear()
          sent.incarnation = incarnation
          if (message.type === 'mark') markers.add(message.marker)
          if (message.type !== 'write' && message.type !== 'delete') return true
          const { key } = message
          const { state, options } = webServers.get(from)!
          const count = (undeleted.get(key) ?? 0) + (message.type === 'write' ? 1 : -1)
          undeleted.set(key, count)
          if (message.type === 'delete')
            return count >= 0 || `${from} deletes ${key} before writing it`
          if (options.master !== null && options.remoteMarkers && !markers.delete(message.marker!))
            return `${from} writes ${key} without a remote marker of its own`
          const pending = Object.values(state.writes).filter((write) => write.key === key)
          return count <= pending.length || `${from} ended a write of ${key} without deleting it`
        },
      }
    },
  ),
  optionalKinds: [webServer.kind],
}
