import { assert } from '../kernel/errors.ts'
import { getOrCreate } from './collections.ts'
import { className, isObject, readOpaqueContents } from './kind.ts'
import { type TextStyle, TextWriter } from './text-writer.ts'
import {
  describeMisusedCollection,
  findUnsupported,
  isBuiltIn,
  notDataError,
  validate,
} from './validate.ts'

/**
 * Returns a canonical string for use as a map key: two values get the same string if and only if
 * they are `equal`. It is not a hash, and is as long as the value. Classes are identified by name,
 * and cycles by their length.
 *
 * Functions, symbols and opaque objects (whose contents cannot be read) equal only themselves. They
 * are given ids, so their string is valid only in this thread.
 *
 * @param describeLocation Returns the value's name for error messages. If given, functions, symbols
 *   and opaque objects are rejected instead of given ids. Pass it if the string can affect a run,
 *   or if two copies of the value must get the same string.
 * @throws UsageError with the path of the rejected part.
 */
export function fingerprint(value: unknown, describeLocation?: () => string): string {
  return new TextWriter(
    describeLocation ? equalityStyle : identityFallbackStyle,
    value,
    describeLocation ?? String,
  ).writeRoot()
}

/** A {@link fingerprint} that keeps the order of keys, maps and sets. */
export function orderedFingerprint(value: unknown, describeLocation: () => string): string {
  return new TextWriter(orderedStyle, value, describeLocation).writeRoot()
}

/** The text that `hmac` signs: a {@link fingerprint} that keeps the sign of zero. */
export function signatureText(value: unknown, describeLocation: () => string): string {
  return new TextWriter(signatureStyle, value, describeLocation).writeRoot()
}

/**
 * The text by which the model checker identifies a state or a message. Unlike {@link fingerprint},
 * it keeps the order of maps and sets and the sign of zero, because a handler can observe them.
 *
 * @param describeLocation Names the value in the error, such as `the state of n1`.
 * @throws UsageError with the path of a part that is not data (see `validate`).
 */
export function stateFingerprint(value: unknown, describeLocation: () => string): string {
  return new TextWriter(stateStyle, value, describeLocation).writeRoot()
}

const equalityStyle: TextStyle = {
  sortsKeys: true,
  sortsCollections: true,
  negativeZero: '0',
  accepts: (value, kind) => kind !== 'opaque' || readOpaqueContents(value) !== undefined,
  reject(part, root, describeLocation) {
    const description = isObject(part)
      ? (describeMisusedCollection(part) ?? `an instance of ${className(part)}`)
      : `a ${typeof part}`
    const found = findUnsupported(root, (other) => (other === part ? description : null))
    throw notDataError(found ?? { path: '', description }, describeLocation())
  },
}

const orderedStyle: TextStyle = { ...equalityStyle, sortsKeys: false, sortsCollections: false }

const signatureStyle: TextStyle = { ...equalityStyle, negativeZero: '-0' }

const identityFallbackStyle: TextStyle = {
  ...equalityStyle,
  reject: (part) =>
    `${isObject(part) ? className(part) : typeof part}#${getIdentityId(part as object | symbol)}`,
}

const objectIds = new WeakMap<object, number>()
const symbolIds = new Map<symbol, number>()
let idCount = 0

function getIdentityId(part: object | symbol): number {
  const ids = (typeof part === 'symbol' ? symbolIds : objectIds) as Map<object | symbol, number>
  return getOrCreate(ids, part, () => ++idCount)
}

const stateStyle: TextStyle = {
  sortsKeys: true,
  sortsCollections: false,
  negativeZero: '-0',
  accepts: isBuiltIn,
  reject(_part, root, describeLocation) {
    validate(root, describeLocation)
    assert(false, 'validate accepted a value that has no fingerprint')
  },
}
