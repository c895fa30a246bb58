import type { Key } from '../linearizability/model.ts'

/**
 * Appends `value` to the queue `key`, or removes its first element. Dequeues that share a `drain`
 * id happen in the order of their indices, possibly with other operations between them.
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
