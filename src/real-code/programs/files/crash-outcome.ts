// Decides which unsynced changes of a file system survive a power failure. By default a file's
// changes reach the disk in order, and so do the changes to all directories. Disk faults weaken
// this, to what POSIX still guarantees.

import type { Random } from '../../../simulator/kernel/random.ts'
import type { DiskImage } from '../../../simulator/storage/disk.ts'
import { drawSurvivingPages, type FileWrite } from '../../../simulator/storage/page-write-back.ts'
import type { ContentChange, Inode, NameChange } from './inode.ts'
import type { PendingChange } from './unsynced-changes.ts'

/** Returns the changes, or parts of them, that survive of a file's unsynced changes. */
export function drawSurvivingContents(
  pending: readonly ContentChange[],
  disk: DiskImage,
  onTornWrite: () => void,
): ContentChange[] {
  const { random } = disk
  // A random draw decides whether the disk reordered the writes.
  if (disk.drawReordering()) return drawReordered(pending, random)
  if (!disk.faults.has('torn-write')) return pending.slice(0, random.int(0, pending.length))
  onTornWrite()
  const count = random.int(0, pending.length - 1)
  const torn = pending[count]!
  return [
    ...pending.slice(0, count),
    'size' in torn
      ? torn
      : { ...torn, bytes: torn.bytes.subarray(0, random.int(0, torn.bytes.length)) },
  ]
}

/** No write passes a truncation, so only the writes between two truncations are reordered. */
function drawReordered(pending: readonly ContentChange[], random: Random): ContentChange[] {
  const truncations = pending.flatMap((change, index) => ('size' in change ? index : []))
  const truncationCount = random.int(0, truncations.length)
  const start = (truncations[truncationCount - 1] ?? -1) + 1
  const writes = pending.slice(start, truncations[truncationCount]) as FileWrite[]
  return [...pending.slice(0, start), ...drawSurvivingPages(writes, random)]
}

/**
 * Returns the directory changes that survive.
 * @param isPerDirectory whether only the changes to one directory reach the disk in order
 */
export function drawSurvivingNames(
  pending: readonly PendingChange<NameChange>[],
  random: Random,
  isPerDirectory: boolean,
): NameChange[] {
  if (!isPerDirectory && !pending.some(({ isSynced }) => isSynced))
    return pending.slice(0, random.int(0, pending.length)).map(({ change }) => change)
  return selectNames(pending, () => random.chance(1, 2))
}

/** Returns the directory changes that are synced or that `survives` selects, and those they need. */
export function selectNames(
  pending: readonly PendingChange<NameChange>[],
  survives: () => boolean,
): NameChange[] {
  const isRequired = trackRequiredChanges([])
  return pending
    .toReversed()
    .filter(({ change, isSynced }) => isRequired(change, isSynced || survives()))
    .map(({ change }) => change)
    .reverse()
}

/**
 * Returns a predicate, to be called with directory changes from newest to oldest, that says whether
 * a change must be durable. It must if it touches one of `directories`, if `isDurable` is set, or
 * if it touches a directory that a later durable change also touches.
 */
export function trackRequiredChanges(
  directories: readonly Inode[],
): (change: NameChange, isDurable?: boolean) => boolean {
  const required = new Set(directories)
  return ({ entries }, isDurable = false) => {
    if (!isDurable && !entries.some(({ directory }) => required.has(directory))) return false
    for (const { directory } of entries) required.add(directory)
    return true
  }
}
