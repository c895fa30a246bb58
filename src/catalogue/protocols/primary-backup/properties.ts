// The properties of primary–backup replication.

import { createLeaseInvariant } from '../../../protocols/problems/leases.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import { type EventuallyOptions, eventually } from '../../../simulator/properties/eventually.ts'
import { withHealthCheck } from '../../../simulator/properties/healthy-nodes.ts'
import {
  createMemoryProperty,
  filterByKind,
  type Property,
} from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { primaryBackupMaster } from './master.ts'
import { type PrimaryBackupOptions, type PrimaryBackupServer, primaryBackup } from './server.ts'

/** Whether this incarnation of the server is the primary in its latest `roles`. */
function isPrimaryOfCurrentTerm(
  { roles, reign, starts }: PrimaryBackupServer,
  id: NodeId,
): boolean {
  return roles?.primary === id && roles.reign === reign && roles.starts[id] === starts
}

/** No server has more updates in a term (`reign`) than that term's primary has applied. */
export const onlyThePrimaryWrites = alwaysWithMemory(
  'only the primary writes',
  primaryBackup,
  () => ({ appliedByReign: {} as Record<number, number> }),
  ({ appliedByReign }, server, { id }) => {
    const { reign, applied } = server
    if (isPrimaryOfCurrentTerm(server, id)) appliedByReign[reign] = applied
    const written = appliedByReign[reign] ?? 0
    return (
      applied <= written ||
      `${id} has ${applied} updates in term ${reign}, whose primary has applied only ${written}`
    )
  },
)

/**
 * The primary and the backups in the master's roles have every acknowledged update, unless they
 * have crashed since.
 */
export const backupCompleteness = createMemoryProperty(
  'backup completeness',
  [primaryBackup.kind, primaryBackupMaster.kind],
  {
    // `answered` is the highest update index acknowledged to a client. `inheritedByReign` holds the
    // number of updates that each term's primary started with.
    memory: () => ({ answered: 0, inheritedByReign: {} as Record<number, number> }),
    observer(nodes) {
      const servers = filterByKind(nodes, primaryBackup)
      const masters = filterByKind(nodes, primaryBackupMaster)
      return (memory, _state, changed) => {
        const server = servers.find(({ id }) => id === changed.id)
        if (server !== undefined && isPrimaryOfCurrentTerm(server.state, server.id)) {
          // Each update of the primary's own term stays in `waiting` until it is acknowledged.
          const { reign, applied, waiting } = server.state
          const inherited = (memory.inheritedByReign[reign] ??= applied)
          const answered = waiting[0] === undefined ? applied : waiting[0].index - 1
          if (answered > inherited) memory.answered = Math.max(memory.answered, answered)
        }
        for (const {
          state: { roles },
        } of masters)
          for (const { id, up, state } of servers) {
            const isMember = id === roles.primary || roles.backups.includes(id)
            if (
              up &&
              isMember &&
              state.starts === roles.starts[id] &&
              state.applied < memory.answered
            )
              return `${id} is a member with ${state.applied} updates, but ${memory.answered} were answered`
          }
        return true
      }
    },
  },
)

/** No primary would respond once a later one has taken over. Checked while no clock drifts. */
const leaseEndsBeforeTakeover = createLeaseInvariant<
  PrimaryBackupServer,
  PrimaryBackupOptions,
  number
>('no lease outlasts a takeover', primaryBackup, {
  getEpoch: ({ id, state }) => (isPrimaryOfCurrentTerm(state, id) ? state.reign : null),
  compare: (a, b) => a - b,
  hasLease: ({ state }, { steadyNow }) => steadyNow < state.leaseUntil,
  getDriftBound: () => 0,
})

/** The invariants of primary–backup replication. */
export const primaryBackupInvariants: readonly Property[] = shippedList('primaryBackupInvariants', [
  onlyThePrimaryWrites,
  backupCompleteness,
  leaseEndsBeforeTakeover,
])

/**
 * Liveness: every recovered server becomes a backup again, within `within` µs after faults stop.
 */
export function allServersServe(options: EventuallyOptions = {}): Property {
  return withHealthCheck((isHealthy) =>
    eventually(
      'all servers serve',
      primaryBackupMaster,
      ([master]) => {
        const { primary, backups, starts } = master!.roles
        const missing = Object.keys(starts).filter(
          (server) => isHealthy(server) && server !== primary && !backups.includes(server),
        )
        return missing.length === 0 || `${missing.join(', ')} are not backups`
      },
      options,
    ),
  )
}
