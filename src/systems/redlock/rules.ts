import type { Micros } from '../../kernel/time.ts'

/** The rules of Redlock that planted bugs break. */
export const rules = {
  /** Keys expire by the monotonic clock. */
  clock: ({ steadyNow }: { readonly now: Micros; readonly steadyNow: Micros }): Micros => steadyNow,
  /** Only the client that set a key may delete it. */
  mayDelete: (storedValue: string, requestValue: string): boolean => storedValue === requestValue,
  /** After a restart, an instance grants nothing until all its lost keys would have expired. */
  staysAway: (longestTtl: Micros): Micros => longestTtl,
}

export type Rules = typeof rules
