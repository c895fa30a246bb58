import { PredicateError, UnavailableStateError, UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import { clockReads } from '../../properties/guards/clock-reads.ts'
import type { NodeView, Property } from '../../properties/property.ts'
import type { TraceMonitor } from '../../properties/trace-monitor.ts'
import type { TimedPredicate } from './timed-predicate.ts'

/** A property with its state in one run. */
export interface TrackedProperty {
  readonly property: Property
  /** The property's per-run checker. */
  readonly monitor: TraceMonitor
  /** Whether a violation is expected, and so does not stop the run. */
  readonly expected: boolean
  /**
   * A bitmask of the parts of a node's state that it reads. Evaluation is skipped if none of them
   * has changed.
   */
  readonly readMask: number
  /**
   * 1 if a skipped evaluation counts towards `exercised` (checks that could have failed), otherwise
   * 0.
   */
  readonly exercisedPerSkip: 0 | 1
  /** Number of skipped evaluations that count as exercising the property. */
  skipped: number
  violated: boolean
  /** Whether it still needs to be notified of state changes. */
  isActive: boolean
  /** Whether a state change can make it inactive. */
  mayDeactivate: boolean
  /** Whether its monitor has read a node's clock. */
  readsClock: boolean
  timedPredicate: TimedPredicate | null
}

/** Whether a state change could still affect a property's result. */
export function needsUpdates({ violated, monitor }: TrackedProperty): boolean {
  return !violated && (monitor.isAttentive === undefined || monitor.isAttentive())
}

export function notifyMonitor(
  view: NodeView,
  tracked: TrackedProperty,
  now: Micros,
): string | null {
  const readCount = clockReads.count
  try {
    const message = tracked.monitor.changed!(view, now)
    if (clockReads.count !== readCount) tracked.readsClock = true
    return message
  } catch (error) {
    if (error instanceof UnavailableStateError) return null
    throw toPropertyError(tracked, error)
  }
}

/** @throws UsageError naming the property, if its monitor throws. */
export function callMonitor<Result>(
  tracked: { readonly property: Property; readsClock?: boolean },
  call: () => Result,
): Result {
  const readCount = clockReads.count
  try {
    const result = call()
    if (clockReads.count !== readCount) tracked.readsClock = true
    return result
  } catch (error) {
    throw toPropertyError(tracked, error)
  }
}

export function toPropertyError(
  { property }: Pick<TrackedProperty, 'property'>,
  error: unknown,
): UsageError {
  if (error instanceof UsageError) return error
  return new PredicateError(
    `Expected the property '${property.name}' to return a result for every state, but it threw ${String(error)}; states can be anything a handler leaves, and nodes that are down count with what a restart would begin with.`,
    { cause: error },
  )
}
