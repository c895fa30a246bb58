// Invariants of a ZooKeeper server's tree and sessions, and of the lock recipe.

import { toLockPath } from '../../../protocols/problems/locks.ts'
import { always } from '../../../simulator/properties/always.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import { each } from '../../../simulator/properties/each.ts'
import {
  createMemoryProperty,
  filterByKind,
  type Property,
} from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { getSessionId, zookeeperLock } from './lock.ts'
import type { SessionId, Submission } from './messages.ts'
import type { ZookeeperServer } from './state.ts'
import { getParentPath, listChildren, type Tree } from './tree.ts'
import { createDeliveryProperty, formatZxid } from './zab/delivery-observer.ts'
import { isAfter } from './zab/history.ts'
import { zookeeper } from './zookeeper.ts'

/** Builds a property of the tree. It is checked once per transaction, since servers' trees agree. */
function createTreeProperty(name: string, findProblem: (tree: Tree) => string | null): Property {
  return alwaysWithMemory(
    name,
    zookeeper,
    () => ({ applied: 0 }),
    (latest, { applied, tree }, { id }) => {
      if (applied <= latest.applied) return true
      latest.applied = applied
      const problem = findProblem(tree)
      return problem === null || `${id} ${problem}`
    },
  )
}

/** An ephemeral znode exists only as long as the session that created it. */
const ephemeralsHaveSessions = createTreeProperty(
  'ephemeral znodes have sessions',
  ({ znodes, sessions }) => {
    for (const path in znodes) {
      const { owner } = znodes[path]!
      if (owner !== null && sessions[owner] === undefined)
        return `has ${path}, though its session ${owner} has ended`
    }
    return null
  },
)

/** Every znode has a persistent parent, and the indexes of children and owners match the znodes. */
const treeIsWellFormed = createTreeProperty(
  'the tree is well formed',
  ({ znodes, children, ephemerals }) => {
    for (const path in znodes) {
      const { numChildren } = znodes[path]!
      if (Object.keys(children[path] ?? {}).length !== numChildren)
        return `does not list ${numChildren} children of ${path}`
      if (path !== '/' && znodes[getParentPath(path)]?.owner !== null)
        return `has ${path} without a persistent parent`
    }
    for (const session in ephemerals)
      for (const path in ephemerals[session])
        if (znodes[path]?.owner !== session) return `would delete ${path} along with ${session}`
    return null
  },
)

/** No two sessions have the same id, even if the server that chose it has restarted. */
const sessionIdsAreUnique = createDeliveryProperty(
  'session ids are unique',
  // The log position at which each session was created.
  () => ({}) as Record<SessionId, number>,
  (positions, { transaction: { value }, place: position }, _server, { id }) => {
    if (value.type !== 'broadcast') return true
    const { type, session } = value.value as Submission
    return (
      type !== 'createSession' ||
      (positions[session] ??= position) === position ||
      `${id} creates ${session} a second time`
    )
  },
)

/**
 * A server has clients only while it has a leader, and only if it has applied all that they saw. It
 * drops a client whose session has ended or reconnected.
 */
const clientsMayBeServed = always(
  'servers keep only valid clients',
  zookeeper,
  each(({ clients, connections, lastZxid, reign: leadership }: ZookeeperServer, { id }) => {
    for (const connection in clients) {
      const { session, seen } = clients[connection]!
      if (leadership === null) return `${id} serves ${session} without a leader`
      if (connections[session] !== connection) return `${id} keeps an old connection of ${session}`
      if (isAfter(seen, lastZxid))
        return `${id} is at ${formatZxid(lastZxid)}, but serves ${session}, which has seen ${formatZxid(seen)}`
    }
    return true
  }),
)

/** A leader that kept a closed session would let its client resume it, without its znodes. */
const closedSessionsAreForgotten = alwaysWithMemory(
  'a leader forgets closed sessions',
  zookeeper,
  // For each session, a number of applied transactions that includes its creation.
  () => ({}) as Record<SessionId, number>,
  (createdBy, { sessions, tree, applied }, { id }) => {
    for (const session in sessions)
      if (tree.sessions[session] !== undefined) createdBy[session] ??= applied
      else if (applied >= (createdBy[session] ?? Infinity))
        return `${id} would let a client resume ${session}, which is closed`
    return true
  },
)

/** A lock's holder is in the session that owns its znode, so it learns when that znode may go. */
const holdersOwnTheirZnodes: Property = {
  ...createMemoryProperty('a lock holder owns its znode', [zookeeperLock.kind, zookeeper.kind], {
    memory: () => ({}),
    observer(nodes) {
      const servers = filterByKind(nodes, zookeeper)
      const clients = filterByKind(nodes, zookeeperLock)
      return (_memory, _state, node) => {
        const client = clients.find((other) => other === node)?.state
        let result: true | null = null
        for (const [name, { isHeld, guid, session }] of Object.entries(client?.places ?? {})) {
          if (!isHeld) continue
          if (session !== getSessionId(client!)) return `${node.id} holds ${name} after its session`
          const path = toLockPath(name)
          for (const { state: server } of servers)
            for (const child of listChildren(server.tree, path))
              if (
                child.startsWith(guid) &&
                server.tree.znodes[`${path}/${child}`]!.owner !== session
              )
                return `${node.id} holds ${name} through a znode that ${session} does not own`
          result = true
        }
        return result
      }
    },
  }),
  optionalKinds: [zookeeperLock.kind],
}

export const serverInvariants: readonly Property[] = shippedList('serverInvariants', [
  ephemeralsHaveSessions,
  treeIsWellFormed,
  sessionIdsAreUnique,
  clientsMayBeServed,
  closedSessionsAreForgotten,
  holdersOwnTheirZnodes,
])
