// Values are copied, compared and hashed by recursion, so the stack limits their depth. No depth is
// refused in advance, because that limit depends on the operation and on Node.js's options.

import { isStackOverflow, UsageError } from '../kernel/errors.ts'
import { isObject, listChildren } from './kind.ts'
import { formatObjectPath } from './validate.ts'

/** With a shallower value, the stack was nearly full for another reason. */
const depthMin = 500
/** How many steps of the deep path an error shows. */
const shownDepth = 4

/**
 * Returns a `UsageError` if a value's depth has made a walk over it fail, and otherwise `error`.
 * @param where Names the value, such as `a message`.
 */
export function explainOverflow(error: unknown, value: unknown, where = 'a value'): unknown {
  const deepPath = isStackOverflow(error) ? findDeepPath(value, [], new Set()) : null
  if (deepPath === null) return error
  const shown = deepPath.slice(0, shownDepth + 1)
  return new UsageError(
    `Expected ${where} to be nested less deeply, but the stack overflowed on its chain of objects at ${formatObjectPath(shown)}…; keep those objects in an array, and link them by ids.`,
    { code: 'invalid-value' },
  )
}

function findDeepPath(value: unknown, path: object[], visited: Set<object>): object[] | null {
  if (!isObject(value) || visited.has(value)) return null
  visited.add(value)
  if (path.push(value) > depthMin) return path
  for (const child of listChildren(value)) if (findDeepPath(child, path, visited)) return path
  path.pop()
  return null
}
