import type { Micros } from '../../kernel/time.ts'

/** A property violation. */
export interface Violation {
  readonly property: string
  /** The node whose state change revealed it; `null` if it was found at the end of the run. */
  readonly node: string | null
  /** Virtual time in µs. */
  readonly at: Micros
  /** Number of events handled up to the violation. */
  readonly event: number
  /** A description of the violation. */
  readonly message: string
  /** The stack trace, if a handler threw. */
  readonly stack?: string
}

/** Returns a violation whose message is computed on first access. */
export function withLazyMessage(violation: Violation, computeMessage: () => string): Violation {
  const { property, node, at, event, stack } = violation
  let cached: string | null = null
  return {
    property,
    node,
    at,
    event,
    get message() {
      cached ??= computeMessage()
      return cached
    },
    ...(stack !== undefined && { stack }),
  }
}
