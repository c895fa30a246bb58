// The properties of a Chubby cell. Section numbers (§) refer to the Chubby paper. A check returns
// `true`, a violation message, or `null` if there was nothing to check. A master's `unaware`
// sessions have not yet acknowledged the failover.

import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { always } from '../../../simulator/properties/always.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import { each } from '../../../simulator/properties/each.ts'
import { eventually } from '../../../simulator/properties/eventually.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { chubby } from './chubby.ts'
import type { SessionId } from './messages.ts'
import type { ChubbyReplica } from './state.ts'

/** Each epoch has one master, which serves no reads once a later master exists (§2.2). */
export const oneMasterAtATime = alwaysWithMemory(
  'one master at a time',
  chubby,
  () => ({ latest: 0, masters: {} as Record<number, { id: NodeId; reads: number }> }),
  (memory, { master }, { id }) => {
    if (master === null) return true
    const { epoch, reads } = master
    const recordedMaster = (memory.masters[epoch] ??= { id, reads })
    if (recordedMaster.id !== id)
      return `${recordedMaster.id} and ${id} are both the master of epoch ${epoch}`
    if (epoch < memory.latest && reads > recordedMaster.reads)
      return `${id} answers a read, though ${memory.masters[memory.latest]!.id} has become the master after it`
    recordedMaster.reads = reads
    memory.latest = Math.max(memory.latest, epoch)
    return true
  },
)

/**
 * A master never shortens a lease (§2.8). A new master cannot know how much of a lease remains, so
 * it must allow for the longest one that the session was granted (§2.9).
 */
export const leasesAreNeverShortened = alwaysWithMemory(
  'a lease is never shortened',
  chubby,
  () => ({
    // By session: the granting epoch, the lease's expiry time, and its longest duration so far.
    promised: {} as Record<SessionId, { epoch: number; until: Micros; longest: Micros }>,
    /** Number of grants already checked, by epoch. */
    seen: {} as Record<number, number>,
  }),
  ({ promised, seen }, { master }, { id }) => {
    if (master === null) return true
    const { epoch, sessions, grants, granted } = master
    const uncheckedGrants = grants - (seen[epoch] ?? 0)
    if (uncheckedGrants === 0) return true
    seen[epoch] = grants
    for (const session of uncheckedGrants > 0 && uncheckedGrants < granted.length
      ? granted.slice(-uncheckedGrants)
      : Object.keys(sessions)) {
      if (sessions[session] === undefined) continue
      const { until, longest } = sessions[session]
      const promisedLease = (promised[session] ??= { epoch, until, longest })
      if (epoch < promisedLease.epoch) continue
      const shortenedBy =
        epoch === promisedLease.epoch
          ? promisedLease.until - until
          : promisedLease.longest - longest
      if (shortenedBy > 0)
        return `${id} gives ${session} ${formatTime(shortenedBy)} less than it was promised`
      promisedLease.epoch = epoch
      promisedLease.until = until
      promisedLease.longest = longest
    }
    return true
  },
)

/** A new master serves no reads until every session has acknowledged it or expired (§2.9). */
export const failoverIsAcknowledgedFirst = always(
  'failover is acknowledged first',
  chubby,
  each(
    ({ master }: ChubbyReplica, { id }) =>
      master === null ||
      master.reads === 0 ||
      master.unawareCount === 0 ||
      `${id} serves, though ${Object.keys(master.unaware).join(', ')} may still use copies from the previous master`,
  ),
)

/** Liveness: after healing, there is a master whose sessions have all acknowledged it. */
export const masterServes = eventually(
  'a master serves',
  chubby,
  (replicas) =>
    replicas.some(({ master }) => master?.unawareCount === 0) ||
    'no replica is the master, or it waits for sessions to acknowledge the failover',
)

/** The safety properties of a cell's master. `chubbyCluster` adds those in `invariants/` and of Paxos. */
export const chubbySafety: readonly Property[] = shippedList('chubbySafety', [
  oneMasterAtATime,
  leasesAreNeverShortened,
])
