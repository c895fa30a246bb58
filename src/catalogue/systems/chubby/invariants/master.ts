// Invariants of a master's volatile records. Section numbers (§) refer to the Chubby paper.

import { alwaysWithMemory } from '../../../../simulator/properties/always-with-memory.ts'
import { createKindProperty, type Property } from '../../../../simulator/properties/property.ts'
import { shippedList } from '../../../../simulator/properties/shipped-list.ts'
import { chubby, getDatabase } from '../chubby.ts'
import { type Database, findLock } from '../database.ts'
import type { Path } from '../messages.ts'
import type { FileUsage, Master } from '../state.ts'

/** Builds a property of each master. `findProblem` returns what is wrong with it, or `null`. */
function createMasterProperty(
  name: string,
  findProblem: (master: Master, database: Database) => string | null,
): Property {
  return alwaysWithMemory(
    name,
    chubby,
    () => ({}),
    (_memory, state, { id }) => {
      const problem = state.master && findProblem(state.master, getDatabase(state))
      return problem === null || `${id} ${problem}`
    },
  )
}

/** A change is proposed only after every cached copy has been invalidated (§2.7). */
const changesWaitForCaches = createMasterProperty('changes wait for caches', (master) => {
  for (const path in master.files) {
    const { cachedBy, changes, underWay } = master.files[path]!
    if (cachedBy.length === 0 && changes.length > 0)
      return `delays a change of ${path}, which nobody caches`
    for (const session of cachedBy) {
      if (underWay > 0) return `changes ${path} while ${session} may cache it`
      const notices = master.sessions[session]?.notices
      if (notices === undefined) return `lists ${session}, which has ended, as caching ${path}`
      const isInvalidating = notices.some(
        (notice) => notice.type === 'invalidate' && notice.path === path,
      )
      if (changes.length > 0 && !isInvalidating)
        return `waits for ${session} to drop ${path}, but has not told it to`
      if (changes.length === 0 && isInvalidating)
        return `lets ${session} cache ${path} before it acknowledges an invalidation`
    }
  }
  return null
})

/**
 * An ephemeral file is deleted only if no session has it open. After a failover, the master knows
 * that only once clients have had time to reopen their files (§2.3, §2.9).
 */
const openFilesAreKept = createMasterProperty(
  'open ephemeral files are kept',
  (master, { files }) => {
    if (master.unawareCount > 0 && master.inherited === 0)
      return 'deletes ephemeral files before every session has acknowledged the failover'
    for (const path in master.files) {
      const usage = master.files[path]!
      if (usage.underWay === 0 && usage.changes.length === 0) continue
      const file = files[path]
      if (file === undefined || !isDiscarding(master, usage, file.instance)) continue
      if (!file.ephemeral) return `discards ${path}, which is not ephemeral`
      if (usage.openedBy.length > 0 || file.instance <= master.inherited)
        return `discards ${path}, which a session may have open`
    }
    return null
  },
)

function isDiscarding({ proposals }: Master, { changes }: FileUsage, instance: number): boolean {
  return [
    ...Object.values(proposals).map(({ change }) => change),
    ...changes.map(([change]) => change),
  ].some((change) => change.f === 'discard' && change.instance === instance)
}

/** Once all its proposals are committed, a master has done or scheduled every cleanup and grant. */
const noWorkIsForgotten = createMasterProperty('the master forgets no work', (master, database) => {
  for (const _ in master.proposals) return null
  for (const path in master.files) {
    const { underWay, openedBy } = master.files[path]!
    if (underWay !== 0) return `counts ${underWay} uncommitted changes of ${path}, but has none`
    for (const session of openedBy)
      if (master.sessions[session] === undefined) return `keeps ${path} open for ${session}`
  }
  for (const path in database.files) {
    const problem = findForgottenWork(master, database, path)
    if (problem !== null) return problem
  }
  for (const path in database.deletedLocks)
    if (lacksDelayTimer(master, database, path)) return `never ends the lock-delay of ${path}`
  return null
})

function findForgottenWork(master: Master, database: Database, path: Path): string | null {
  const { holders, mode, isDelayed, ephemeral, instance } = database.files[path]!
  for (const session of holders)
    if (master.sessions[session] === undefined) return `keeps ${path} locked for ${session}`
  if (lacksDelayTimer(master, database, path)) return `never ends the lock-delay of ${path}`
  if (mode === null && !isDelayed)
    for (const { change } of master.waiting)
      if (change.request.path === path) return `lets ${change.session} wait for the free ${path}`
  const usage = master.files[path]
  const isInUse = usage !== undefined && usage.openedBy.length + usage.changes.length > 0
  return ephemeral && instance > master.inherited && !isInUse
    ? `keeps the ephemeral ${path}, which nobody has open`
    : null
}

function lacksDelayTimer({ delayed }: Master, database: Database, path: Path): boolean {
  return findLock(database, path)!.isDelayed && delayed[path] === undefined
}

/** The number of reads, lease grants and proposals of a master. */
const countActions = ({ reads, grants, lastProposal }: Master) => reads + grants + lastProposal

/** A master's lease ends before its successor's begins, and it does nothing afterwards (§2.2). */
const deposedMastersAreSilent = createKindProperty('a deposed master is silent', chubby, {
  // `final` is, by epoch, the master's number of actions when a later master was first seen.
  memory: () => ({ latest: 0, final: {} as Record<number, number> }),
  observer(replicas) {
    return (memory, { master }, { id }) => {
      if (master === null) return null
      if (master.epoch > memory.latest) {
        memory.latest = master.epoch
        for (const { state: other } of replicas)
          if (other.master !== null && other.master.epoch < master.epoch)
            memory.final[other.master.epoch] ??= countActions(other.master)
      }
      return (
        master.epoch === memory.latest ||
        countActions(master) === memory.final[master.epoch] ||
        `${id} acts as the master of epoch ${master.epoch}, though epoch ${memory.latest} has begun`
      )
    }
  },
})

export const masterInvariants: readonly Property[] = shippedList('masterInvariants', [
  deposedMastersAreSilent,
  changesWaitForCaches,
  openFilesAreKept,
  noWorkIsForgotten,
])

/**
 * In the latest master's database, a lock has one exclusive holder or only shared ones, its holders
 * are live sessions, and its generation never decreases (§2.4 of the Chubby paper).
 */
export const locksAreConsistent = alwaysWithMemory(
  'locks are consistent',
  chubby,
  () => ({ epoch: 0, generations: {} as Record<Path, number> }),
  (memory, state, { id }) => {
    if (state.master === null || state.master.epoch < memory.epoch) return true
    memory.epoch = state.master.epoch
    const database = getDatabase(state)
    for (const path in database.files) {
      const { lockGeneration } = database.files[path]!
      const previous = memory.generations[path] ?? 0
      if (lockGeneration < previous)
        return `on ${id}, the lock generation of ${path} falls from ${previous} to ${lockGeneration}`
      if (lockGeneration > previous) memory.generations[path] = lockGeneration
      const problem = findHolderProblem(database, path)
      if (problem !== null) return `on ${id}, ${path} ${problem}`
    }
    return true
  },
)

function findHolderProblem({ files, sessions }: Database, path: Path): string | null {
  const { mode, holders } = files[path]!
  if ((mode === null) !== (holders.length === 0) || (mode === 'exclusive' && holders.length > 1))
    return `is ${mode ?? 'free'} with ${holders.length} holders`
  for (const holder of holders)
    if (!sessions[holder]?.locks[path]) return `is held by ${holder}, which would never release it`
  return null
}
