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
 * be compared with the times of events.
 */
export function annotateReadings(data: unknown, step: Step, analysis: Analysis): unknown {
  // Real code has no `ctx.steadyNow`.
  if (step.description !== undefined) return data
  const annotate = (value: unknown, depth: number): unknown => {
    const time = typeof value === 'number' ? findTime(value, step, analysis) : undefined
    if (time !== undefined) return new FormattedValue(`${value} (=${formatRoundedTime(time)})`)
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

/**
 * A number that a clock showed in a step gets that step's time. Another one, such as a deadline, is
 * converted only if it fits one clock, which is that of the step's node or peer and has not drifted.
 * It fits if it lies between the origin and twice the length of the run after it.
 */
function findTime(value: number, { event }: Step, { nodes, graph }: Analysis): number | undefined {
  const times = new Set(nodes.flatMap(({ clockReadings }) => clockReadings?.get(value) ?? []))
  if (times.size > 0) return times.size === 1 ? [...times][0] : undefined
  const timeMax = 2 * graph.steps.at(-1)!.event.at
  // A small or round number is more likely a duration, or a reading of `ctx.now`.
  if (value <= timeMax || value % seconds(1) === 0) return undefined
  const fitting = nodes.filter(({ clockOrigin: at }) => value >= at && value <= at + timeMax)
  const origin = fitting.find(({ id }) => id === event.node || id === event.peer)?.clockOrigin
  const isCertain = fitting.every((node) => node.clockOrigin === origin && !node.hasClockDrift)
  return origin !== undefined && isCertain ? value - origin : undefined
}
