// Invariants that compare a client with the master's record of its session. They hold in a scenario
// without clients. Section numbers (§) refer to the Chubby paper.

import { alwaysStepUncopied } from '../../../../simulator/properties/always-step.ts'
import { alwaysWithMemory } from '../../../../simulator/properties/always-with-memory.ts'
import {
  createMemoryProperty,
  filterByKind,
  type NodeView,
  type Property,
} from '../../../../simulator/properties/property.ts'
import { shippedList } from '../../../../simulator/properties/shipped-list.ts'
import { chubby, getDatabase } from '../chubby.ts'
import { chubbyClient } from '../client.ts'
import type { ChubbyClient } from '../client-state.ts'
import type { Database } from '../database.ts'
import type { SessionId, Stat } from '../messages.ts'
import type { ChubbyReplica, Master } from '../state.ts'

/** Returns what is wrong with a client whose session a master has, or `null`. */
type SessionCheck = (
  client: ChubbyClient,
  session: SessionId,
  master: Master,
  database: Database,
) => string | null

/** Builds a property that checks each pair of a client and a master that has its session. */
function createSessionProperty(name: string, findProblem: SessionCheck): Property {
  const property = createMemoryProperty(name, [chubby.kind, chubbyClient.kind], {
    memory: () => ({}),
    observer(nodes) {
      const allReplicas = filterByKind(nodes, chubby)
      const allClients = filterByKind(nodes, chubbyClient)
      return (_memory, _state, node) => {
        const isReplica = allReplicas.includes(node as NodeView<ChubbyReplica>)
        let result: true | null = null
        for (const replica of allReplicas) {
          if (isReplica && replica !== node) continue
          const { state } = replica
          const { master } = state
          if (master === null) continue
          for (const client of allClients) {
            if (!isReplica && client !== node) continue
            const { session } = client.state
            if (session === null || master.sessions[session] === undefined) continue
            const problem = findProblem(client.state, session, master, getDatabase(state))
            if (problem !== null) return `${client.id} ${problem}`
            result = true
          }
        }
        return result
      }
    },
  })
  return { ...property, optionalKinds: [chubbyClient.kind] }
}

/** Whether the client follows this master, which has received its acknowledgement of the failover. */
function isServedBy({ epoch }: ChubbyClient, session: SessionId, master: Master): boolean {
  return epoch === master.epoch && !master.unaware[session]
}

/**
 * While a session lives, its master knows of every file that the client caches, and the cached
 * contents, or the cached absence, are current (§2.7).
 */
const cachedCopiesAreCurrent = createSessionProperty(
  'cached copies are current',
  (client, session, master, { files }) => {
    if (!isServedBy(client, session, master)) return null
    for (const path in client.copies) {
      if (!master.files[path]?.cachedBy.includes(session))
        return `caches ${path}, but the master would not invalidate that copy`
      const { type, outcome } = client.copies[path]!
      const file = files[path]
      if ('refused' in outcome) {
        // A read is also refused if the handle is that of an earlier file with this path.
        if (file && (type === 'open' || file.instance === client.handles[path]?.instance))
          return `caches that ${path} is missing, but it exists`
        continue
      }
      const { instance, contentGeneration, aclGeneration } = outcome.value as Stat
      if (file?.instance !== instance) return `caches ${path}, which has been deleted`
      if (file.contentGeneration !== contentGeneration)
        return `caches generation ${contentGeneration} of ${path}, but the master has ${file.contentGeneration}`
      if (file.aclGeneration !== aclGeneration) return `caches ${path} with an old ACL generation`
    }
    return null
  },
)

/**
 * A master counts a notice (a failover, invalidation or event) as acknowledged only if the client
 * has received it, and accepts nothing that the client sent in an earlier epoch (§2.9).
 */
const acknowledgementsAreGenuine = createSessionProperty(
  'acknowledged notices were received',
  ({ epoch, heard: received }, session, master) => {
    if (epoch > master.epoch) return null
    const { notices, lastNotice, keepAlive, waiting } = master.sessions[session]!
    const acknowledged = lastNotice - notices.length
    if (epoch < master.epoch)
      return master.unaware[session] && acknowledged === 0 && keepAlive === null && waiting === 0
        ? null
        : `is in epoch ${epoch}, but the master of epoch ${master.epoch} treats it as its client`
    if (received > lastNotice) return `has received notice ${received}, which was never sent`
    return acknowledged > received
      ? `has received ${received} notices, but the master counts ${acknowledged}`
      : null
  },
)

/** The master knows which files a client has open, also after a failover (§2.9). */
const handlesAreRegistered = createSessionProperty(
  'the master knows every handle',
  (client, session, master, { files }) => {
    if (!isServedBy(client, session, master)) return null
    for (const path in client.handles) {
      const { instance, request } = client.handles[path]!
      const file = files[path]
      // An ACL may have kept the client from opening the file again.
      if (file?.instance !== instance || file.acl[request.mode ?? 'write'] !== undefined) continue
      if (master.files[path]?.openedBy.includes(session)) continue
      const isChanging = Object.values(client.calls).some(
        ({ request: other }) =>
          other.path === path && (other.type === 'open' || other.type === 'close'),
      )
      if (!isChanging) return `has ${path} open, but the master does not know`
    }
    return null
  },
)

/** A client whose lease has expired has no cache and completes no calls (§2.8). */
const jeopardyBlocksClients: Property = {
  ...alwaysStepUncopied(
    'a client in jeopardy is blocked',
    chubbyClient,
    ({ session, lastNumber, calls }) => ({
      session,
      completed: lastNumber - Object.keys(calls).length,
    }),
    (before, after, { id, state: { status, copies } }) => {
      if (status === 'safe') return true
      if (Object.keys(copies).length > 0) return `${id} has cached copies without a lease`
      return (
        after.session !== before.session ||
        after.completed <= before.completed ||
        `${id} accepts the result of a call without a lease`
      )
    },
  ),
  optionalKinds: [chubbyClient.kind],
}

/** A client that has lost its session never resumes it, since its call numbers would repeat. */
const sessionsAreNotResumed: Property = {
  ...alwaysWithMemory(
    'a lost session is not resumed',
    chubbyClient,
    // Each client's current session, and all sessions that clients have had.
    () => ({
      current: {} as Record<string, SessionId | null>,
      used: {} as Record<SessionId, true>,
    }),
    ({ current, used }, { session }, { id }) => {
      if (current[id] === session) return true
      current[id] = session
      if (session === null) return true
      if (used[session]) return `${id} takes up ${session}, which has been used before`
      used[session] = true
      return true
    },
  ),
  optionalKinds: [chubbyClient.kind],
}

export const clientInvariants: readonly Property[] = shippedList('clientInvariants', [
  cachedCopiesAreCurrent,
  acknowledgementsAreGenuine,
  handlesAreRegistered,
  jeopardyBlocksClients,
  sessionsAreNotResumed,
])
