// JavaScript discards extra arguments, so `at(time, a, b)` would drop a fault. They cannot all be
// refused: `map`, `forEach`, `Array.from` and event emitters pass some to any callback.

import { ensure } from './checks.ts'

export const listItems = (value: unknown): unknown[] => [value, ...Object.values(Object(value))]

/** Whether a value is a callback, or holds one, as a property or a list does. */
export const hasCallback = (value: unknown): boolean =>
  listItems(value).some((it) => typeof it === 'function')

/**
 * @param arity How many arguments the function reads.
 * @throws UsageError if the next argument is one that must not be dropped.
 */
export function refuseExtraArgument(
  name: string,
  arity: number,
  args: ArrayLike<unknown>,
  isNeeded = hasCallback,
): void {
  ensure(
    // `forEach` of a set or a map passes a key, which may be anything, and then the collection.
    !isNeeded(args[arity]) || 'has' in Object(args[arity + 1]),
    `An extra argument of ${name}(…) would be ignored. Write one call for each check, fault or callback.`,
  )
}
