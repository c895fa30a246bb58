import { mapValues } from '../../../simulator/data/collections.ts'
import { classify, type Fields, isObject } from '../../../simulator/data/kind.ts'
import { seconds } from '../../../simulator/kernel/time.ts'
import { fitPrintBudget } from '../../../simulator/trace/print-budget.ts'
import { FormattedValue } from '../../../simulator/trace/short-json.ts'
import type { Analysis } from '../analysis.ts'
import { formatRoundedTime } from '../event-text.ts'
import type { Step } from './steps.ts'

/** Bounds the work on large and on cyclic values. */
const depthMax = 4

/**
 * Copies some data of a step for printing, and adds the simulated time to each clock reading.
 *
 * A monotonic clock starts at an arbitrary origin, so a deadline such as `leaseEnd: 35684969` cannot
 * be compared with the times of events. A number counts as a reading if it lies between the origin
 * and twice the length of the run after it; the origins are large enough to make coincidences rare.
 */
export function annotateReadings(data: unknown, step: Step, { nodes, graph }: Analysis): unknown {
  // Real code has no `ctx.steadyNow`.
  if (step.description !== undefined) return data
  const timeMax = 2 * graph.steps.at(-1)!.event.at
  const origins = [step.event.node, step.event.peer].flatMap(
    (owner) => nodes.find(({ id }) => id === owner)?.clockOrigin ?? [],
  )
  const annotate = (value: unknown, depth: number): unknown => {
    // A small or round number is more likely a duration, or a reading of `ctx.now`.
    if (typeof value === 'number' && value > timeMax && value % seconds(1) !== 0) {
      const origin = origins.find((start) => value >= start && value <= start + timeMax)
      if (origin) return new FormattedValue(`${value} (=${formatRoundedTime(value - origin)})`)
    }
    if (!isObject(value) || depth === depthMax) return value
    const descend = (child: unknown) => annotate(child, depth + 1)
    if (Array.isArray(value)) return value.map(descend)
    return classify(value) === 'record' ? mapValues(value as Fields, descend) : value
  }
  return annotate(fitPrintBudget(data), 0)
}

export function isClockReading(value: unknown, step: Step, analysis: Analysis): boolean {
  return typeof value === 'number' && annotateReadings(value, step, analysis) !== value
}
