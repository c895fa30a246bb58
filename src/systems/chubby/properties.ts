import { alwaysWithMemory } from '../../checkers/always-with-memory.ts'
import type { Property } from '../../checkers/property.ts'
import { formatTime, type Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import { chubby } from './chubby.ts'
import type { SessionId } from './messages.ts'

/** Each epoch has one master, which serves no reads once a later master exists (§2.2). */
export const oneMasterAtATime: Property = alwaysWithMemory(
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
export const leasesAreNeverShortened: Property = alwaysWithMemory(
  'a lease is never shortened',
  chubby,
  () => ({
    promised: {} as Record<SessionId, { epoch: number; until: Micros; longest: Micros }>,
    /** Number of grants already checked, by epoch. */
    seen: {} as Record<number, number>,
  }),
  ({ promised, seen }, { master }, { id }) => {
    if (master === null) return true
    // `grants` counts this master's lease grants; `granted` lists the sessions of the most recent
    // ones.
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

/** All safety properties of a Chubby cell. */
export const chubbySafety: readonly Property[] = [oneMasterAtATime, leasesAreNeverShortened]
