import { toLockPath } from '../../../protocols/problems/locks.ts'
import { sameLogSameState } from '../../../protocols/problems/replicated-log.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import {
  createMemoryProperty,
  filterByKind,
  type NodeView,
  type WatchedNodes,
} from '../../../simulator/properties/property.ts'
import { type ZookeeperClient, zookeeperClient } from './client.ts'
import { zookeeperLock } from './lock.ts'
import type { Path, Stat, Submission, WatchKind } from './messages.ts'
import { createDeliveryProperty } from './zab/delivery-observer.ts'
import { isAfter, type Zxid } from './zab/history.ts'
import { zookeeper } from './zookeeper.ts'

/**
 * FIFO client order: a client's writes take effect in the order in which it sent them (Hunt et al.,
 * "ZooKeeper", 2010).
 */
export const fifoClientOrder = createDeliveryProperty(
  'FIFO client order',
  // `checked` counts the log positions already checked; `latest` is each session's last request id.
  () => ({ checked: 0, latest: {} as Record<string, number> }),
  (memory, { transaction: { value }, place: position }, _server, { id }) => {
    // All servers deliver the same sequence, so check only the first delivery of each position.
    if (position < memory.checked || value.type !== 'broadcast') return true
    memory.checked = position + 1
    const submission = value.value as Submission
    if (submission.type !== 'request') return true
    const { session, xid } = submission
    const latest = memory.latest[session] ?? 0
    memory.latest[session] = xid
    return (
      xid > latest || `${id} does request ${xid} of session ${session} after its request ${latest}`
    )
  },
)

/** The zxid of the last change that triggers each kind of watch. */
const lastChangeZxid: Readonly<Record<WatchKind, (stat: Stat) => Zxid>> = {
  data: ({ mzxid }) => mzxid,
  exists: ({ czxid }) => czxid,
  children: ({ pzxid }) => pzxid,
}

/** For each node, the paths of its `exists` watches that have outlived a connection. */
type InterruptedWatches = Record<NodeId, Path[]>

/** Updates and returns the entry of node `id`, which may embed several clients. */
function trackInterruptedWatches(
  memory: InterruptedWatches,
  id: NodeId,
  clients: readonly NodeView<ZookeeperClient>[],
): Path[] {
  const paths = clients
    .filter((client) => client.id === id)
    .flatMap(({ state: { status, watches } }) =>
      Object.keys(watches.exists).filter(
        (path) => status === 'connecting' || memory[id]?.includes(path),
      ),
    )
  // An empty entry would make equal states differ in model checking.
  if (paths.length > 0) memory[id] = paths
  else delete memory[id]
  return paths
}

/**
 * A watching client is notified of a change before it can observe it (Hunt et al. 2010; "watches
 * are ordered" in the programmer's guide). The guide makes one exception: an `exists` watch misses
 * a znode that is created and deleted while the client is disconnected.
 */
export const notificationBeforeChange = createMemoryProperty(
  'notification before change',
  [zookeeperClient.kind, zookeeper.kind],
  {
    memory: (): InterruptedWatches => ({}),
    observer(nodes: WatchedNodes) {
      const servers = filterByKind(nodes, zookeeper)
      const clients = filterByKind(nodes, zookeeperClient)
      return (memory, state, node) => {
        if ((node as (typeof nodes)[number]).kind !== zookeeperClient.kind) return null
        const { watches, lastZxid } = state as ZookeeperClient
        const interrupted = trackInterruptedWatches(memory, node.id, clients)
        let isWatching = false
        for (const kind of ['data', 'exists', 'children'] as const)
          for (const [path, { since: watchSetAt }] of Object.entries(watches[kind])) {
            isWatching = true
            const mayMissZnode = kind === 'exists' && interrupted.includes(path)
            for (const { state: server } of servers) {
              const stat = server.tree.znodes[path]?.stat
              if (stat === undefined) continue
              // A server behind the client may still hold a znode that was deleted before the
              // client reconnected.
              if (mayMissZnode && isAfter(lastZxid, server.lastZxid)) continue
              const changeZxid = lastChangeZxid[kind](stat)
              if (isAfter(changeZxid, watchSetAt) && !isAfter(changeZxid, lastZxid))
                return `${node.id} has seen transaction ${lastZxid.join('.')}, and has not been told of ${changeZxid.join('.')}, which changed ${path}`
            }
          }
        return isWatching ? true : null
      }
    },
  },
)

/** Servers that have applied the same transactions have the same tree, also after a snapshot. */
export const treesAgree = sameLogSameState(zookeeper, {
  lastApplied: ({ applied }) => applied,
  applied: ({ tree }) => tree,
})

/**
 * Of the `zookeeperLock` clients that believe they hold a lock, at most one has a live session. The
 * others have yet to learn that their sessions expired, which can take `syncLimit` ticks.
 */
export const oneLiveSessionPerLock = createMemoryProperty(
  'one live session per lock',
  [zookeeperLock.kind, zookeeper.kind],
  {
    // The live sessions after the most transactions that any server has applied so far.
    memory: () => ({ applied: 0, sessions: [] as string[] }),
    observer(nodes) {
      const servers = filterByKind(nodes, zookeeper)
      const clients = filterByKind(nodes, zookeeperLock)
      return (latest, _state, node) => {
        for (const { state: server } of servers)
          if (server.applied > latest.applied) {
            latest.applied = server.applied
            latest.sessions = Object.keys(server.tree.sessions)
          }
        if (!clients.some((client) => client === node)) return null
        const holders = new Map<string, string>()
        for (const { id, state } of clients)
          for (const [name, { isHeld, session }] of Object.entries(state.places)) {
            if (!isHeld || !latest.sessions.includes(session!)) continue
            const path = toLockPath(name)
            if (holders.has(path)) return `${holders.get(path)} and ${id} both hold ${path}`
            holders.set(path, id)
          }
        return holders.size > 0 ? true : null
      }
    },
  },
)
