import type { Key } from '../linearizability/model.ts'

/**
 * Adds `value` at the end of the queue `key`, or takes what is first in it. The dequeues of one `drain` happen in the order
 * of their places, whatever else happens between them.
 */
export type QueueInput =
  | { readonly f: 'enqueue'; readonly key?: Key; readonly value: unknown }
  | {
      readonly f: 'dequeue'
      readonly key?: Key
      readonly drain?: readonly [drain: string, place: number]
    }

/** A `dequeue` returns the value, or `null` if the queue was empty. */
export type QueueOutput = unknown
