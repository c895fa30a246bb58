import { alwaysWithMemory } from '../../../simulator/checkers/always-with-memory.ts'
import type { Property } from '../../../simulator/checkers/property.ts'
import { chubby, getDatabase } from '../chubby.ts'
import type { Database } from '../database.ts'
import type { Path } from '../messages.ts'

/**
 * In the latest master's database, a lock has one exclusive holder or only shared ones, its holders
 * are live sessions, and its generation never decreases (§2.4 of the Chubby paper).
 */
export const locksAreConsistent: Property = alwaysWithMemory(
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
