/**
 * The hidden parts of a value are those that its fingerprint omits, and that `clone` or a move to
 * another thread loses: seals, named fields of a collection, accessors, non-enumerable and
 * symbol-keyed fields, and the overlap of typed arrays. A search that sees one is repeated without
 * merging layouts, and then keeps them in its keys and copies.
 */
import { listKeysBeyondBuffer } from '../../../simulator/data/clone.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { classify } from '../../../simulator/data/kind.ts'
import { describeNonData } from '../../../simulator/data/validate.ts'

/**
 * The part of the test that is fast enough for every step. Frozen objects do not count: they are
 * common, and changes to them are refused.
 */
export function isSealedOrExtended(object: { length?: number }): boolean {
  return (
    !(Object.isExtensible(object) || Object.isFrozen(object)) ||
    (Array.isArray(object)
      ? Reflect.ownKeys(object).at(-1) !== 'length'
      : classify(object) !== 'record' && Object.values(object).length > (object.length ?? 0))
  )
}

/** `Array.map` callback over all objects of a value; empty for an object without hidden parts. */
export function describeHiddenParts(object: object, index: number, all: object[]): string {
  // Sharing a buffer is not enough, because Node.js allocates small `Buffer`s from a pool.
  const overlapped = ArrayBuffer.isView(object)
    ? (all as Uint8Array[]).findIndex(
        (other) =>
          other !== object &&
          (other.buffer ?? other) === object.buffer &&
          (object.byteOffset - (other.byteOffset ?? 0)) >>> 0 < other.byteLength,
      )
    : -1
  if (overlapped < 0 && !isSealedOrExtended(object) && !describeNonData(object, classify(object)))
    return ''
  return formatValue([
    index,
    overlapped,
    // Relative, because a position in the pool differs each time that a handler runs.
    overlapped >= 0 &&
      (object as Uint8Array).byteOffset - ((all[overlapped] as Uint8Array).byteOffset ?? 0),
    Object.isExtensible(object),
    listKeysBeyondBuffer(object).map((key) => [key, Object.getOwnPropertyDescriptor(object, key)]),
  ])
}
