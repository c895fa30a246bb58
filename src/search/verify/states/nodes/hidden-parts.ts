/**
 * The hidden parts of a value are those that its fingerprint omits, and that `clone` or a move to
 * another thread loses: seals, named fields of a collection, accessors, read-only, non-enumerable
 * and symbol-keyed fields, the overlap of typed arrays, and the rest of a buffer of which a typed
 * array shows a part. A search that sees one is repeated without merging layouts, and then keeps
 * them in its keys and copies.
 */
import { hashBytes } from '../../../../simulator/data/binary-hash.ts'
import { listKeysBeyondBuffer } from '../../../../simulator/data/clone.ts'
import { formatValue } from '../../../../simulator/data/format.ts'
import { classify, isRecord } from '../../../../simulator/data/kind.ts'
import { describeNonData } from '../../../../simulator/data/validate.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'

/**
 * The part of the test that is fast enough for every step. Frozen objects do not count: they are
 * common, and changes to them are refused.
 */
export function hasEvidentHiddenParts(object: { length?: number }): boolean {
  return (
    !(Object.isExtensible(object) || Object.isFrozen(object)) ||
    isPartialView(object) ||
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
  const isPlain =
    overlapped < 0 &&
    !hasEvidentHiddenParts(object) &&
    !hasReadOnlyField(object) &&
    !describeNonData(object, classify(object))
  if (isPlain) return ''
  return formatValue([
    index,
    overlapped,
    // Relative, because a position in the pool differs each time that a handler runs.
    overlapped >= 0 &&
      (object as Uint8Array).byteOffset - ((all[overlapped] as Uint8Array).byteOffset ?? 0),
    isPartialView(object) && describeSurroundings(object),
    Object.isExtensible(object),
    listKeysBeyondBuffer(object).map((key) => [key, Object.getOwnPropertyDescriptor(object, key)]),
  ])
}

type Getter = () => unknown

export function listGetters(objects: Iterable<object>): Getter[] {
  return [...objects]
    .filter(isRecord)
    .flatMap((record) =>
      Reflect.ownKeys(record).flatMap(
        (key) => Object.getOwnPropertyDescriptor(record, key)!.get ?? [],
      ),
    )
}

/**
 * All copies of a record share its getters, so a getter follows a copy only through `this`.
 * @throws UsageError if it returns without having used that.
 */
export function checkGetter(getter: Getter): void {
  if (usesReceiver(getter)) return
  throw new UsageError(
    `Expected the getter '${getter.name.replace(/^get /, '')}' in a state or a message to read the fields of its own record, through this, when it is verified. A variable that it captures is not part of the state that verify copies. Store the value in a field.`,
  )
}

function usesReceiver(getter: Getter): boolean {
  // Any use of a revoked proxy throws, before the getter can change anything through it.
  const { proxy, revoke } = Proxy.revocable({}, {})
  revoke()
  try {
    return getter.call(proxy) === proxy
  } catch {
    return true
  }
}

function hasReadOnlyField(object: object): boolean {
  return (
    !Object.isFrozen(object) &&
    classify(object) === 'record' &&
    Object.keys(object).some((key) => !Object.getOwnPropertyDescriptor(object, key)!.writable)
  )
}

function isPartialView(object: object): object is ArrayBufferView {
  return ArrayBuffer.isView(object) && object.byteLength < object.buffer.byteLength
}

/** The least size of the pool from which Node.js allocates small `Buffer`s. */
const poolBytesMin = 8192

/** In a pool, the position and the other bytes differ each time that a handler runs. */
function describeSurroundings({ buffer, byteOffset }: ArrayBufferView): unknown {
  return buffer.byteLength >= poolBytesMin || [byteOffset, hashBytes(new Uint8Array(buffer))]
}
