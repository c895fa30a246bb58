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
    const known = (memory.masters[epoch] ??= { id, reads })
    if (known.id !== id) return `${known.id} and ${id} are both the master of epoch ${epoch}`
    if (epoch < memory.latest && reads > known.reads)
      return `${id} answers a read, though ${memory.masters[memory.latest]!.id} has become the master after it`
    known.reads = reads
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
    const { epoch, sessions, grants, granted } = master
    const uncheckedGrants = grants - (seen[epoch] ?? 0)
    if (uncheckedGrants === 0) return true
    seen[epoch] = grants
    for (const session of uncheckedGrants > 0 && uncheckedGrants < granted.length
      ? granted.slice(-uncheckedGrants)
      : Object.keys(sessions)) {
      if (sessions[session] === undefined) continue
      const { until, longest } = sessions[session]
      const known = (promised[session] ??= { epoch, until, longest })
      if (epoch < known.epoch) continue
      const shortenedBy = epoch === known.epoch ? known.until - until : known.longest - longest
      if (shortenedBy > 0)
        return `${id} gives ${session} ${formatTime(shortenedBy)} less than it was promised`
      known.epoch = epoch
      known.until = until
      known.longest = longest
    }
    return true
  },
)

/** All safety properties of a Chubby cell. */
export const chubbySafety: readonly Property[] = [oneMasterAtATime, leasesAreNeverShortened]
