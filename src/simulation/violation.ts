import type { Micros } from '../kernel/time.ts'

/** A property that did not hold. */
export interface Violation {
  readonly property: string
  /** The node whose change showed it; `null` when it showed at the end. */
  readonly node: string | null
  /** When, µs of virtual time. */
  readonly at: Micros
  /** After how many events. */
  readonly event: number
  /** How it did not hold. */
  readonly message: string
  /** Where a handler threw. */
  readonly stack?: string
}

/** A violation that finds out what it says when somebody reads that, and only once. */
export function withMessageLater(violation: Violation, find: () => string): Violation {
  const { property, node, at, event, stack } = violation
  let known: string | null = null
  return {
    property,
    node,
    at,
    event,
    get message() {
      known ??= find()
      return known
    },
    ...(stack !== undefined && { stack }),
  }
}
