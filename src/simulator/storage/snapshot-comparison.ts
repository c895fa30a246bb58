import { identical } from '../data/equal.ts'
import { classify, isObject } from '../data/kind.ts'
import { describeUnreadable } from '../data/validate.ts'
import { expandVersion, hasParts, restoreSnapshot, type Snapshot } from './snapshot.ts'
import { CollectionVersion } from './tracking/collection-history.ts'
import { referencePrefix } from './tracking/mirror.ts'

/**
 * Whether the change from an earlier snapshot to the latest needs a disk write. It does not if
 * objects were only replaced by equal ones, or `undefined` fields were added or removed.
 */
export function needsWrite(latest: Snapshot, earlier: Snapshot): boolean {
  return !haveSameContents(latest, earlier)
}

function haveSameContents(latest: unknown, earlier: unknown): boolean {
  if (latest === earlier) return true
  if (!isObject(latest) || !isObject(earlier)) return Object.is(latest, earlier)
  if (latest instanceof CollectionVersion) return isSameCollection(latest, earlier)
  const a = latest as Snapshot
  const b = expandVersion(earlier)
  if (a.kind !== b.kind || Object.getPrototypeOf(a.source) !== Object.getPrototypeOf(b.source))
    return isUnchangedSubstitute(a, b)
  if (a.kind === 'entry') return identical(a.source, b.source)
  if (!hasParts(a.kind)) return identical(a.values, b.values)
  const latestFields = withoutUndefinedFields(a)
  const earlierFields = withoutUndefinedFields(b)
  return (
    latestFields.values.length === earlierFields.values.length &&
    (latestFields.names ?? []).every((name, index) => name === earlierFields.names![index]) &&
    // Not `every`, which skips the holes of a sparse array.
    latestFields.values.findIndex(
      (value, index) => !haveSameContents(value, earlierFields.values[index]),
    ) < 0
  )
}

/** Whether `latest` is the unchanged substitute for an uncopyable object after a restart. */
function isUnchangedSubstitute(latest: Snapshot, earlier: Snapshot): boolean {
  if (latest.kind !== 'record' && latest.kind !== 'instance') return false
  if (earlier.kind !== 'opaque' && earlier.kind !== 'instance') return false
  if (describeUnreadable(earlier.source, earlier.kind) === null) return false
  return identical({ ...restoreSnapshot(latest) }, restoreSnapshot(earlier))
}

function withoutUndefinedFields(snapshot: Snapshot): Pick<Snapshot, 'names' | 'values'> {
  const { kind, names, values } = snapshot
  if ((kind !== 'record' && kind !== 'instance') || !values.includes(undefined)) return snapshot
  return {
    names: names!.filter((_, index) => values[index] !== undefined),
    values: values.filter((value) => value !== undefined),
  }
}

/** Compares a collection by its recorded writes, or entry by entry if those are inconclusive. */
function isSameCollection(latest: CollectionVersion, earlier: object): boolean {
  const { history, writeCount, size } = latest
  const compareAll = () => haveSameContents(expandVersion(latest), earlier)
  const kind = classify(history.source)
  if (!(earlier instanceof CollectionVersion)) {
    const { length } = withoutUndefinedFields(earlier as Snapshot).values
    return length === (kind === 'map' ? 2 * size : size) && compareAll()
  }
  if (size !== earlier.size) return false
  if (history !== earlier.history || writeCount !== history.writes.length) return compareAll()
  const isMirrored = kind === 'map' || kind === 'set'
  const writes = history.writes.slice(earlier.writeCount)
  const seenKeys = new Set<string>()
  let mayBeReordered = false
  for (const { key, before, deletes } of writes) {
    const current = history.current[key]
    if (kind === 'array' && key === 'length') continue
    if (!seenKeys.has(key) && !haveSameContents(current, before)) {
      // An equal object may have taken the place of a deleted key.
      const isReference = isMirrored && key.startsWith(referencePrefix)
      return isReference && writes.some((write) => write.deletes) && compareAll()
    }
    seenKeys.add(key)
    if (deletes && kind !== 'array' && current !== undefined) mayBeReordered = true
  }
  if (!mayBeReordered) return true
  // The order has changed if a key was moved behind the last one, as in an LRU cache.
  const last = isMirrored ? earlier.newestKey : null
  return (last === null || seenKeys.has(last) || !(last in history.current)) && compareAll()
}
