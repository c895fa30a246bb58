import type { CollectionVersion } from '../../storage/tracking/collection-history.ts'
import { observeVersion } from '../../storage/tracking/tracked-collection.ts'

/** For tracked lists, the last version that had no repetition, and its entries. */
const distinctLists = new WeakMap<object, { version: CollectionVersion; entries: Set<string> }>()

/**
 * Returns the index of the first entry that equals an earlier one; −1 if there is none. Of a
 * tracked list that has only grown, it reads only the new entries.
 */
export function findRepeatedEntry(list: readonly string[]): number {
  const version = observeVersion(list)
  const known = version === null ? undefined : distinctLists.get(list)
  const changes = known && version!.listChangesSince(known.version)
  const hasOnlyGrown = changes && [...changes.keys()].every((key) => +key >= known.entries.size)
  const entries = hasOnlyGrown ? known.entries : new Set<string>()
  if (known !== undefined) distinctLists.delete(list)
  for (let index = entries.size; index < list.length; index++)
    if (entries.add(list[index]!).size === index) return index
  if (version !== null) distinctLists.set(list, { version, entries })
  return -1
}
