/**
 * Persistence of objects that cannot be copied, such as a `WeakMap`, a `Promise`, or an instance
 * with `#private` or function-valued fields. The original object cannot be reused after a crash,
 * because it may hold writes that never reached the disk.
 */
import { type Fields, readOpaqueContents } from '../data/kind.ts'

/**
 * The result of an object's `toJSON`, or else its public fields without functions. Not a deep copy.
 */
export function readPublicContents(value: object): unknown {
  const fields = () => Object.entries(value).filter(([, field]) => typeof field !== 'function')
  return readOpaqueContents(value) ?? Object.fromEntries(fields())
}

/**
 * Returns the public `fields` of `source` as an object that calls `throwLostMember` when any other
 * member of `source` is read.
 */
export function guardLostMembers(
  source: object,
  fields: Fields,
  throwLostMember: (member: string) => never,
): object {
  const guard = {}
  for (let owner: object = source; !isRoot(owner); owner = Object.getPrototypeOf(owner))
    for (const name of Object.getOwnPropertyNames(owner)) {
      if (name in guard || Object.hasOwn(fields, name)) continue
      Object.defineProperty(guard, name, {
        get: () => throwLostMember(name),
        set(value: unknown) {
          Object.defineProperty(this, name, {
            value,
            enumerable: true,
            configurable: true,
            writable: true,
          })
        },
      })
    }
  return Object.setPrototypeOf(fields, guard)
}

function isRoot(prototype: object): boolean {
  return Object.getPrototypeOf(prototype) === null
}
