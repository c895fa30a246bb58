import { parseName } from '../../simulator/kernel/nearest.ts'

/** Returns the one of `names` that a flag names. The error suggests the nearest. */
export function parseOneOf<Name extends string>(
  flag: string,
  text: string,
  names: readonly Name[],
): Name {
  return parseName(text, names, `${flag} to be one of ${names.join(', ')}`)
}
