// Every process evaluates its JSON modules again. V8 copies an object literal from a template that
// it builds once, which is several times faster than parsing the text.

import { isObject } from '../../../simulator/data/kind.ts'

/** Compiling a literal takes more time and memory than one `JSON.parse`. */
const lengthMax = 2_000_000

/** Unlike `JSON.parse`, V8's compiler is recursive. */
const depthMax = 32

/** In a literal, the key `__proto__` sets the prototype. An escape of a letter may hide it. */
const possiblePrototypeKey = /__proto__|\\u00[5-7]/

// Captured at load time, because a program may replace it.
const { parse } = JSON

/** Whether a text is valid JSON that may be compiled as JavaScript instead of parsed. */
export function canCompileAsLiteral(text: string): boolean {
  if (text.length > lengthMax || possiblePrototypeKey.test(text)) return false
  try {
    return isShallow(parse(text), 0)
  } catch {
    // The program gets this error when it loads the file.
    return false
  }
}

function isShallow(value: unknown, depth: number): boolean {
  if (!isObject(value)) return true
  return depth < depthMax && Object.values(value).every((item) => isShallow(item, depth + 1))
}
