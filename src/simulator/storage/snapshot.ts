/**
 * Snapshots of a node's persistent fields, which model its disk when writes take time or can fail.
 *
 * A snapshot is taken after every handler, so it is optimized for the common case that nothing has
 * changed: one traversal, no allocation and no lookup by name. It shares every unchanged part with
 * the previous snapshot. Each part remembers the object that it was taken from, which lets {@link
 * restoreSnapshot} restore shared references and cycles.
 */
import { clone } from '../data/clone.ts'
import { explainOverflow } from '../data/depth.ts'
import { identical } from '../data/equal.ts'
import { deepFreeze, isImmutable } from '../data/freeze.ts'
import { RepeatFinder } from '../data/graph.ts'
import {
  classify,
  createEmpty,
  type Fields,
  isObject,
  type Kind,
  listChildren,
  setField,
} from '../data/kind.ts'
import { unwrapProxy } from '../data/tracked-proxy.ts'
import { describeUnreadable } from '../data/validate.ts'
import { type CollectionHistory, CollectionVersion } from './tracking/collection-history.ts'
import { readPublicContents } from './unreadable.ts'

/** The keys that lead from a state to a nested value; `*` matches any key. */
export type Path = readonly string[]

/** The current versions of a node's tracked collections, which stand in for their snapshots. */
export type Versions = ReadonlyMap<object, CollectionVersion> | null

/**
 * Besides the kinds of data, an object can be an `entry`, which is frozen and so identified by
 * reference, or a `cycle`: a reference to an object that contains it or, in a dense graph, to any
 * object that the snapshot already has.
 */
type SnapshotKind = Kind | 'entry' | 'cycle'

/** An object as it was at some moment. */
export class Snapshot {
  readonly kind: SnapshotKind
  readonly source: object
  /** The names of the fields, in order; `null` if it has no fields. */
  readonly names: readonly string[] | null
  /**
   * Its parts: primitives, snapshots and versions of tracked collections.
   * A typed array, a date or an opaque (unreadable) object has a copy of its contents instead, and
   * a cycle the number of levels up to its target, or else the target's negated id.
   */
  readonly values: readonly unknown[]

  constructor(
    kind: SnapshotKind,
    source: object,
    names: readonly string[] | null,
    values: readonly unknown[],
  ) {
    this.kind = kind
    this.source = source
    this.names = names
    this.values = values
  }
}

/**
 * Takes a snapshot of the given fields of a record. Returns `earlier` if nothing has changed.
 *
 * @param entries The top-level fields that the node declares as arrays or records of immutable
 *   entries. Each entry is frozen when first seen.
 * @param logs The paths, possibly nested, of such collections that the node declares as growing
 *   long. They are treated the same.
 */
export function snapshotFields(
  record: Readonly<Fields>,
  fields: readonly string[],
  entries: readonly string[],
  earlier: Snapshot | null = null,
  logs: readonly Path[] = noPaths,
  versions: Versions = null,
): Snapshot {
  if (earlier !== null && areFieldsUnchanged(record, fields, earlier, versions)) return earlier
  const names = fields.filter((field) => field in record)
  const values = names.map((field) => {
    const before = earlier?.values[earlier.names!.indexOf(field)]
    return takeRootSnapshot(
      entries.includes(field) ? entryContainer : getChildEntryPaths(logs, field),
      record[field],
      before,
      versions,
    )
  })
  return new Snapshot('record', {}, names, values)
}

/** Takes a snapshot of an entry of a tracked collection. Returns `earlier` if it is unchanged. */
export function snapshotEntry(entry: unknown, earlier: unknown): unknown {
  return takeRootSnapshot(noPaths, entry, earlier, null)
}

/** Like {@link snapshotEntry}, but freezes the entry instead of copying its contents. */
export function snapshotFrozenEntry(entry: unknown, earlier: unknown): unknown {
  return takeRootSnapshot('entry', entry, earlier, null)
}

/** Picks the given fields of a record, skipping absent ones. The values are not copied. */
export function pickFields(record: Readonly<Fields>, fields: readonly string[]): Fields {
  const selected: Fields = {}
  for (const field of fields) if (field in record) selected[field] = record[field]
  return selected
}

/**
 * Returns the replacement for an object that cannot be copied, given a copy of its visible
 * contents.
 */
type Substitute = (source: object, visible: unknown) => unknown

/**
 * Rebuilds the fields from a snapshot. Immutable objects, such as entries, are shared rather than
 * copied.
 */
export function restoreSnapshot(
  snapshot: Snapshot,
  substitute: Substitute = (_, visible) => visible,
): Fields {
  return restoreValue(snapshot, new Map(), substitute) as Fields
}

/** Rebuilds a value from a part of a snapshot, or from a version of a tracked collection. */
export function restorePart(part: unknown): unknown {
  return isObject(part) ? restoreValue(part, new Map(), (_, visible) => visible) : part
}

function restoreValue(
  part: unknown,
  restored: Map<object, unknown>,
  substitute: Substitute,
): unknown {
  if (!isObject(part)) return part
  const snapshot = expandVersion(part)
  const { kind, source, names, values } = snapshot
  const existing = restored.get(source)
  if (existing !== undefined || kind === 'cycle') return existing
  if (kind === 'entry') return source
  if (kind === 'opaque') {
    const isShared = describeUnreadable(source, kind) === null
    restored.set(source, isShared ? source : substitute(source, clone(values[0])))
    return restored.get(source)
  }
  if (isImmutable(source) && isUnchanged(source, snapshot, null)) return source
  const isLeaf = kind === 'binary' || kind === 'date'
  const object = isLeaf ? clone(values[0] as object) : createEmpty(source, kind)
  restored.set(source, object)
  if (isLeaf) return object
  const parts = values.map((value) => restoreValue(value, restored, substitute))
  // The contents come first, then the fields: an instance of a subclass of Map has both.
  const count = parts.length - (names?.length ?? 0)
  for (let index = 0; index < count; index++)
    if (kind === 'map') Map.prototype.set.call(object, parts[index], parts[++index])
    else if (kind === 'set') Set.prototype.add.call(object, parts[index])
    else if (index in parts) (object as unknown[])[index] = parts[index]
  if (kind === 'array') (object as unknown[]).length = count
  for (const [index, name] of names?.entries() ?? [])
    setField(object as Fields, name, parts[count + index])
  if (describeUnreadable(object, kind) !== null)
    restored.set(source, substitute(source, readPublicContents(object)))
  return restored.get(source)
}

/**
 * Either `'entry'` for an immutable entry, or the relative paths to the containers of entries
 * within a value.
 */
export type EntryPaths = 'entry' | readonly Path[]

const noPaths: readonly Path[] = []
/** The empty path: the value itself is a container of entries. */
const entryContainer: EntryPaths = [[]]
const noValues: readonly unknown[] = Object.freeze([])

export function getChildEntryPaths(entryPaths: EntryPaths, name: string | number): EntryPaths {
  if (entryPaths === 'entry' || entryPaths.length === 0) return noPaths
  if (entryPaths.some((path) => path.length === 0)) return 'entry'
  return entryPaths
    .filter(([first]) => first === '*' || first === `${name}`)
    .map((path) => path.slice(1))
}

/** The version of each history that was expanded last. */
const expansions = new WeakMap<CollectionHistory, { writeCount: number; snapshot: Snapshot }>()

/** Expands a collection's version into a snapshot. Snapshots are returned unchanged. */
export function expandVersion(part: object): Snapshot {
  if (!(part instanceof CollectionVersion)) return part as Snapshot
  const { history, writeCount } = part
  const cached = expansions.get(history)
  if (cached?.writeCount === writeCount) return cached.snapshot
  const contents = history.getContentsAfter(writeCount)
  const { source } = history
  const kind = classify(source)
  const snapshot = Array.isArray(contents)
    ? new Snapshot('array', source, null, contents)
    : kind === 'map' || kind === 'set'
      ? new Snapshot(kind, source, [], Object.values(contents).flatMap(listMirroredParts))
      : new Snapshot('record', source, Object.keys(contents), Object.values(contents))
  expansions.set(history, { writeCount, snapshot })
  return snapshot
}

/** Given the snapshot of a mirror's `[key, value]` or `[member]`, returns those of its elements. */
function listMirroredParts(entry: unknown): readonly unknown[] {
  const { kind, source, values } = entry as Snapshot
  return kind === 'entry' ? (source as unknown[]).map(snapshotFrozenEntry) : values
}

interface Traversal {
  readonly ancestors: object[]
  readonly repeats: RepeatFinder
}

function takeRootSnapshot(
  entryPaths: EntryPaths,
  value: unknown,
  earlier: unknown,
  versions: Versions,
): unknown {
  if (!isObject(value)) return value
  try {
    const traversal = { ancestors: [], repeats: new RepeatFinder(value) }
    const snapshot = takeSnapshot(entryPaths, value, earlier, traversal, versions)
    if (!traversal.repeats.isDense) return snapshot
    // Snapshots are compared by their ids, which must not depend on the parts that were reused.
    traversal.repeats.restart()
    return takeSnapshot(entryPaths, value, undefined, traversal, versions)
  } catch (error) {
    throw explainOverflow(error, value, 'a persistent field or a saved value')
  }
}

/** Takes a snapshot of a value, reusing `earlier`, the previous snapshot at the same position. */
function takeSnapshot(
  entryPaths: EntryPaths,
  given: unknown,
  earlier: unknown,
  traversal: Traversal,
  versions: Versions,
): unknown {
  if (!isObject(given)) return given
  if (isUnchanged(given, earlier, versions)) return earlier
  if (entryPaths === 'entry') {
    deepFreeze(given)
    return new Snapshot('entry', given, null, noValues)
  }
  // A handler may have stored a proxy, which must be restored as the same object as its target.
  const value = unwrapProxy(given)
  const version = versions?.get(value)
  if (version !== undefined) return version
  const { ancestors, repeats } = traversal
  const level = ancestors.indexOf(value)
  if (level >= 0) return new Snapshot('cycle', value, null, [ancestors.length - level])
  if (repeats.isRepeat(value)) return new Snapshot('cycle', value, null, [-repeats.getId(value)!])
  const kind = classify(value)
  if (kind === 'binary' || kind === 'date') return new Snapshot(kind, value, null, [clone(value)])
  if (kind === 'opaque') return new Snapshot(kind, value, null, [clone(readPublicContents(value))])
  const before = isObject(earlier) ? expandVersion(earlier) : null
  const previous = before === null || !hasParts(before.kind) ? noValues : before.values
  const values: unknown[] = []
  ancestors.push(value)
  if (kind !== 'record' && kind !== 'instance') {
    const parts = listChildren(value, kind)
    for (let index = 0; index < parts.length; index++)
      if (index in parts)
        values.push(
          takeSnapshot(
            getChildEntryPaths(entryPaths, index),
            parts[index],
            previous[index],
            traversal,
            versions,
          ),
        )
      else values.length++
  }
  const names = kind === 'array' ? null : Object.keys(value)
  let next = 0
  for (const name of names ?? []) {
    // Names mostly keep their order, so the search continues where the last one was found.
    const index = before?.names?.indexOf(name, next) ?? -1
    if (index >= 0) next = index + 1
    const previousValue =
      index < 0 ? undefined : previous[previous.length - before!.names!.length + index]
    values.push(
      takeSnapshot(
        getChildEntryPaths(entryPaths, name),
        (value as Fields)[name],
        previousValue,
        traversal,
        versions,
      ),
    )
  }
  ancestors.pop()
  return new Snapshot(kind, value, names, values)
}

export function hasParts(kind: SnapshotKind): boolean {
  return (
    kind === 'record' || kind === 'array' || kind === 'map' || kind === 'set' || kind === 'instance'
  )
}

function areFieldsUnchanged(
  record: Readonly<Fields>,
  fields: readonly string[],
  { names, values }: Snapshot,
  versions: Versions,
): boolean {
  let index = 0
  for (const field of fields) {
    const part = record[field]
    if (part === undefined && !(field in record)) continue
    if (
      index === names!.length ||
      field !== names![index] ||
      !isUnchanged(part, values[index], versions)
    )
      return false
    index++
  }
  return index === names!.length
}

/** Whether a value is the one that a snapshot was taken from, and still has the same contents. */
export function isUnchanged(value: unknown, earlier: unknown, versions: Versions): boolean {
  if (typeof value !== 'object' || value === null) return Object.is(value, earlier)
  if (!(earlier instanceof Snapshot)) return isObject(earlier) && versions?.get(value) === earlier
  if (earlier.source !== value || versions?.has(value) === true) return false
  const { kind, values } = earlier
  switch (kind) {
    case 'entry':
      return true
    case 'array':
      return (
        (value as unknown[]).length === values.length &&
        arePartsUnchanged(value as unknown[], values, versions)
      )
    case 'record':
    case 'instance':
      return areOwnFieldsUnchanged(value as Fields, earlier, 0, versions)
    case 'map':
    case 'set': {
      const parts = listChildren(value, kind)
      return (
        parts.length + earlier.names!.length === values.length &&
        arePartsUnchanged(parts, values, versions) &&
        areOwnFieldsUnchanged(value as Fields, earlier, parts.length, versions)
      )
    }
    case 'binary':
    case 'date':
      return identical(value, values[0])
    case 'opaque':
      return identical(readPublicContents(value), values[0])
    // The target may have moved, so the snapshot must be retaken.
    case 'cycle':
      return false
  }
}

function arePartsUnchanged(
  parts: readonly unknown[],
  values: readonly unknown[],
  versions: Versions,
): boolean {
  for (let index = 0; index < parts.length; index++) {
    const part = parts[index]
    if (
      !isUnchanged(part, values[index], versions) ||
      (part === undefined && index in parts !== index in values)
    )
      return false
  }
  return true
}

function areOwnFieldsUnchanged(
  fields: Fields,
  { names, values }: Snapshot,
  offset: number,
  versions: Versions,
): boolean {
  let index = 0
  for (const name in fields) {
    if (
      index === names!.length ||
      name !== names![index] ||
      !isUnchanged(fields[name], values[offset + index], versions)
    )
      return false
    index++
  }
  return index === names!.length
}
