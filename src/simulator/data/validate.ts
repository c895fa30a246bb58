import { UsageError } from '../kernel/errors.ts'
import {
  builtInName,
  classify,
  className,
  isObject,
  isTemporal,
  type Kind,
  listChildren,
} from './kind.ts'

/**
 * A part of a value that an execution mode (such as model checking, or copying a run to resume it
 * later) cannot support.
 */
export interface Unsupported {
  /** Its path, such as `queue[2].callback`; empty for the value itself. */
  readonly path: string
  /** A description, such as `a function`. */
  readonly description: string
}

/** Describes a part that is not supported, or returns `null`. `kind` is `null` for a non-object. */
type Restriction = (part: unknown, kind: Kind | null) => string | null

/** The first part of a value, depth first, that a restriction rejects; `null` if there is none. */
export function findUnsupported(value: unknown, restriction: Restriction): Unsupported | null {
  if (!containsUnsupported(value, restriction)) return null
  const visited = new Set<object>()
  const visit = (part: unknown): Unsupported | null => {
    const description = restriction(part, isObject(part) ? classify(part) : null)
    if (description !== null) return { path: '', description }
    if (!isObject(part) || visited.has(part)) return null
    visited.add(part)
    for (const [segment, inner] of listPathSegments(part)) {
      const found = visit(inner)
      if (found !== null) return { ...found, path: segment + found.path }
    }
    return null
  }
  const found = visit(value)
  return found && { ...found, path: found.path.replace(/^\./, '') }
}

/** The same search without paths, which cost more than the search itself. */
function containsUnsupported(value: unknown, restriction: Restriction): boolean {
  if (!isObject(value)) return restriction(value, null) !== null
  const objects = new Set([value])
  for (const object of objects) {
    const kind = classify(object)
    if (restriction(object, kind) !== null) return true
    for (const part of listChildren(object, kind))
      if (isObject(part)) objects.add(part)
      else if (restriction(part, null) !== null) return true
  }
  return false
}

/**
 * Checks that a value is data: primitives, records, arrays, maps, sets, dates and typed arrays.
 * Data can be copied, compared and moved between threads without loss.
 *
 * @param where Names the value in the error, such as `the state of n1`.
 * @throws UsageError with the path of the first part that is not data.
 */
export function validate(value: unknown, where: () => string): void {
  const found = findUnsupported(value, describeNonData)
  if (found !== null) throw notDataError(found, where())
}

/** The error for a part that is not data. */
export function notDataError({ path, description }: Unsupported, where: string): UsageError {
  return new UsageError(
    `Expected plain data in ${where}, got ${description}${path === '' ? '' : ` at ${path}`}; use records, arrays, maps, sets, typed arrays and primitives instead. For a class or a library's state machine, see docs/cores.md.`,
  )
}

/** `votes[id] = true` leaves an array, a map or a set empty, so all such values would look equal. */
export function describeMisusedCollection(part: object): string | null {
  if ((Array.isArray(part) ? part.length : (part as Set<unknown>).size) === 0)
    for (const key in part)
      if (isBuiltIn(part, classify(part)))
        return `an empty ${className(part)} with the property '${key}'`
  return null
}

/** A {@link Restriction} that rejects everything but data. */
export function describeNonData(part: unknown, kind: Kind | null): string | null {
  if (!isObject(part))
    return typeof part === 'function' || typeof part === 'symbol' ? `a ${typeof part}` : null
  if (!isBuiltIn(part, kind!)) return `an instance of ${className(part)}`
  if (kind !== 'record') return describeMisusedCollection(part)
  for (const key of Reflect.ownKeys(part)) {
    const { enumerable, get, set } = Object.getOwnPropertyDescriptor(part, key)!
    if (typeof key === 'symbol') return `a record with the key ${String(key)}`
    if (get ?? set) return `a record with the accessor '${key}'`
    if (!enumerable) return `a record with the non-enumerable field '${key}'`
  }
  return null
}

/**
 * A {@link Restriction} that rejects objects that cannot be copied. It accepts errors, regular
 * expressions and Temporal values, which are shared instead because programs do not modify them.
 */
export function describeUnreadable(part: unknown, kind: Kind | null): string | null {
  // A copy's arrow functions and bound methods would still act on the original.
  if (
    kind === 'instance' &&
    listChildren(part as object).some((field) => typeof field === 'function')
  )
    return `an instance of ${className(part as object)} with a function in a field`
  if (kind !== 'opaque' || ['Error', 'RegExp'].includes(builtInName(part as object))) return null
  return isTemporal(part as object) ? null : `an instance of ${className(part as object)}`
}

/** Whether an object is of a built-in data type rather than a user-defined class. */
export function isBuiltIn(value: object, kind: Kind): boolean {
  if (kind === 'instance' || kind === 'opaque') return false
  return kind === 'record' || className(value) === builtInName(value) || isBuffer(value)
}

/** Whether a value is a Node.js `Buffer`. */
export function isBuffer(value: object): boolean {
  return ArrayBuffer.isView(value) && className(value) === 'Buffer'
}

/** Formats the path through objects of which each holds the next, such as `queue[2].next`. */
export function formatObjectPath(objects: readonly object[]): string {
  return objects
    .slice(1)
    .map((child, index) => listPathSegments(objects[index]!).find(([, it]) => it === child)?.[0])
    .join('')
    .replace(/^\./, '')
}

/** Lists the children of an object, each with its path segment. */
function listPathSegments(value: object): (readonly [step: string, part: unknown])[] {
  switch (classify(value)) {
    case 'array':
      return Array.from(value as unknown[], (part, index) => [`[${index}]`, part])
    case 'record':
    case 'instance':
      return Object.entries(value).map(([name, part]) => [formatFieldSegment(name), part])
    case 'map':
      return [...(value as Map<unknown, unknown>)].flatMap(([key, part], index) => [
        [`.keys()[${index}]`, key],
        [isObject(key) ? `.values()[${index}]` : `.get(${quote(key)})`, part],
      ])
    case 'set':
      return [...(value as Set<unknown>)].map((part, index) => [`.values()[${index}]`, part])
    case 'binary':
    case 'date':
    case 'opaque':
      return []
  }
}

function formatFieldSegment(name: string): string {
  return /^[A-Za-z_$][\w$]*$/.test(name) ? `.${name}` : `[${quote(name)}]`
}

function quote(key: unknown): string {
  return typeof key === 'string' ? JSON.stringify(key) : String(key)
}
