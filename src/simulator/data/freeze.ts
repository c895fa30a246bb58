import { explainOverflow } from './depth.ts'
import { classify, isObject, type Kind, listChildren } from './kind.ts'

/**
 * `Object.freeze` does not protect the contents of maps and sets, so these methods are replaced.
 */
const mutators = { map: ['set', 'delete', 'clear'], set: ['add', 'delete', 'clear'] } as const

/** Objects that {@link isImmutable} has accepted. */
const knownImmutable = new WeakSet<object>()

/**
 * Freezes a value and everything in it, so that a later change throws a `TypeError` where it is
 * made. Typed arrays and dates cannot be frozen. An object that is frozen already is left as it is.
 */
export function deepFreeze(value: unknown): void {
  try {
    freezeParts(value)
  } catch (error) {
    throw explainOverflow(error, value)
  }
}

function freezeParts(value: unknown): void {
  if (!isObject(value) || Object.isFrozen(value)) return
  const kind = classify(value)
  if (kind === 'binary' || kind === 'opaque') return
  if (kind === 'map' || kind === 'set')
    for (const name of mutators[kind])
      Object.defineProperty(value, name, { value: throwFrozenError })
  Object.freeze(value)
  for (const part of listChildren(value, kind)) freezeParts(part)
}

function throwFrozenError(): never {
  throw new TypeError('Cannot change a frozen Map or Set')
}

/**
 * Whether nothing in a value can change, so that copies may share it. A frozen class instance
 * counts as immutable whatever it refers to, because the simulator freezes the instances that
 * copies of a run are meant to share.
 */
export function isImmutable(value: object): boolean {
  if (!Object.isFrozen(value)) return false
  const visited = new Set([value])
  for (const object of visited) {
    if (knownImmutable.has(object)) continue
    const kind = classify(object)
    if (!isProtected(object, kind)) return false
    if (kind !== 'instance')
      for (const part of listChildren(object, kind)) if (isObject(part)) visited.add(part)
  }
  knownImmutable.add(value)
  return true
}

function isProtected(value: object, kind: Kind): boolean {
  if (kind === 'binary' || kind === 'date' || !Object.isFrozen(value)) return false
  return (kind !== 'map' && kind !== 'set') || (value as Set<unknown>).clear === throwFrozenError
}
