import type { Key } from '../linearizability/model.ts'

/**
 * Appends `value` to the queue `key`, or removes its first element. A drain is a Jepsen operation
 * that empties the queue, split into dequeues: `drain` holds its id and the dequeue's index.
 * Dequeues of one drain happen in index order, possibly with other operations between them.
 */
export type QueueInput =
  | { readonly f: 'enqueue'; readonly key?: Key; readonly value: unknown }
  | {
      readonly f: 'dequeue'
      readonly key?: Key
      readonly drain?: readonly [drain: string, index: number]
    }

/** A `dequeue` returns the value, or `null` if the queue was empty, so do not enqueue `null`. */
export type QueueOutput = unknown
