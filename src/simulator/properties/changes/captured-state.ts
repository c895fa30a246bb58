/**
 * Remembers states and compares them with later ones, in time proportional to what has changed.
 *
 * A capture is a copy in which each tracked collection is replaced by its version. Once two
 * collections have been found equal, their later versions can differ only at the keys that either
 * has written since, so only those are compared.
 */
import { clone } from '../../data/clone.ts'
import { equal } from '../../data/equal.ts'
import { classify, type Fields, getField, isObject } from '../../data/kind.ts'
import { restorePart } from '../../storage/snapshot.ts'
import {
  type CollectionHistory,
  CollectionVersion,
} from '../../storage/tracking/collection-history.ts'
import { observeVersion } from '../../storage/tracking/tracked-collection.ts'

/** A captured array or record that holds a tracked collection at some depth. */
class CapturedContainer {
  readonly isArray: boolean
  readonly parts: ReadonlyMap<string, unknown>

  constructor(isArray: boolean, parts: ReadonlyMap<string, unknown>) {
    this.isArray = isArray
    this.parts = parts
  }
}

/** Deeper collections are copied. The limit also ends the search in a cyclic value. */
const depthMax = 5

/** Like `clone`, but only {@link restoreCapture} and {@link equalsCapture} can read the result. */
export function capture(value: unknown, depth = 0): unknown {
  if (!holdsTrackedCollection(value, depth)) return clone(value)
  return (
    observeVersion(value) ??
    new CapturedContainer(
      Array.isArray(value),
      new Map(listFields(value as object).map(([name, part]) => [name, capture(part, depth + 1)])),
    )
  )
}

/** Whether a capture refers to tracked collections. Otherwise it is a plain copy. */
export function isIncremental(captured: unknown): boolean {
  return captured instanceof CollectionVersion || captured instanceof CapturedContainer
}

/** Returns the value that was captured. */
export function restoreCapture(captured: unknown): unknown {
  if (captured instanceof CollectionVersion) return restorePart(captured)
  if (!(captured instanceof CapturedContainer)) return captured
  const fields = Object.fromEntries(
    [...captured.parts].map(([name, part]) => [name, restoreCapture(part)]),
  )
  return captured.isArray ? Object.assign([], fields) : fields
}

/** The same as `equal(restoreCapture(captured), value)`. */
export function equalsCapture(captured: unknown, value: unknown): boolean {
  if (captured instanceof CollectionVersion) return equalsVersion(captured, value)
  if (!(captured instanceof CapturedContainer)) return equal(captured, value)
  if (!isObject(value) || classify(value) !== (captured.isArray ? 'array' : 'record')) return false
  const { parts } = captured
  return (
    [...parts].every(([name, part]) => equalsCapture(part, getField(value as Fields, name))) &&
    listFields(value).every(([name, part]) => part === undefined || parts.has(name))
  )
}

function listFields(value: object): [string, unknown][] {
  if (!Array.isArray(value)) return Object.entries(value)
  const elements = Array.from(value, (part, index): [string, unknown] => [`${index}`, part])
  return [...elements, ['length', value.length]]
}

function holdsTrackedCollection(value: unknown, depth: number): boolean {
  if (!isObject(value) || depth > depthMax) return false
  if (observeVersion(value) !== null) return true
  const kind = classify(value)
  return (
    (kind === 'record' || kind === 'array') &&
    Object.values(value).some((part) => holdsTrackedCollection(part, depth + 1))
  )
}

type VersionPair = readonly [CollectionVersion, CollectionVersion]

/** For two histories, the latest versions that were found equal. */
const equalVersions = new WeakMap<CollectionHistory, WeakMap<CollectionHistory, VersionPair>>()

function equalsVersion(version: CollectionVersion, value: unknown): boolean {
  const other = observeVersion(value)
  if (other === null) return equal(restorePart(version), value)
  const pairs = equalVersions.get(version.history) ?? new WeakMap()
  const known = pairs.get(other.history)
  if (!(known && areStillEqual(known, [version, other])) && !equal(restorePart(version), value))
    return false
  equalVersions.set(version.history, pairs.set(other.history, [version, other]))
  return true
}

/** Whether the writes since two equal versions prove that two later ones are equal. */
function areStillEqual(earlier: VersionPair, [left, right]: VersionPair): boolean {
  const leftChanges = left.listChangesSince(earlier[0])
  const rightChanges = right.listChangesSince(earlier[1])
  if (leftChanges === null || rightChanges === null || left.size !== right.size) return false
  const isArray = Array.isArray(left.history.source)
  for (const [key, { before }] of [...leftChanges, ...rightChanges]) {
    if (isArray && key === 'length') continue
    // The side that has not written a key still has what both had before.
    const [a, b] = [leftChanges, rightChanges].map((changes) =>
      restorePart(changes.has(key) ? changes.get(key)!.after : before),
    )
    if (!equal(a, b)) return false
  }
  return true
}
