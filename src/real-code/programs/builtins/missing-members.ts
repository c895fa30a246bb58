// Completes emulated modules and classes from the real ones, so that a member which is not emulated
// is refused by its name instead of being `undefined`.

import { mapValues } from '../../../simulator/data/collections.ts'
import { unsupported } from '../emulated-process.ts'

export const SKIP_ADVICE = 'skip it when isSimulated from lightcone/probe is true'

/** Returns a copy of a real member in which every function is refused. */
export function refuseMember(name: string, member: unknown, advice: string): unknown {
  if (typeof member === 'function') {
    const refusal = unsupported(name, advice)
    refuseMissingMethods(`${name}.`, refusal, member)
    return refusal
  }
  if (typeof member !== 'object' || member === null) return member
  if (Array.isArray(member)) return [...member]
  const copy = mapValues({ ...member }, (value, key) =>
    refuseMember(`${name}.${key}`, value, advice),
  )
  refuseMissingMethods(`${name}.`, copy, Object.getPrototypeOf(member) ?? {})
  return copy
}

/**
 * Adds a refusal for each public method of `real` that `emulated` lacks.
 * @param prefix precedes the method's name in the message, as in `net.Socket#`
 */
export function refuseMissingMethods(prefix: string, emulated: object, real: object): void {
  for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(real)))
    if (typeof value === 'function' && !key.startsWith('_') && !(key in emulated))
      Object.defineProperty(emulated, key, {
        value: unsupported(prefix + key, SKIP_ADVICE),
        writable: true,
        configurable: true,
      })
}
